package io.sealift.agent.attempt;

import io.sealift.protocol.message.AgentMessage;

/**
 * Divides an agent's heap among its transfers. Each kind of work has its own share, so that none
 * uses the memory of another one. The limits hold for blocks of 512 KiB, which all new images have.
 *
 * @param heapBytes the largest size of the heap
 * @param configuredSlots the number of slots in the settings
 */
public record TransferMemoryBudget(long heapBytes, int configuredSlots) {
  /** The default block size: 512 KiB. */
  public static final int BLOCK_BYTES = 512 << 10;

  /**
   * The heap that one attempt needs. It has three buffers to open and check a block, two to
   * compress and seal it, and two for the older version. Each of its three ciphers may need one
   * more.
   */
  static final int ATTEMPT_BYTES = 10 * BLOCK_BYTES;

  /**
   * The average heap, in bytes, that one connection needs to buffer a patch window. The peak is
   * higher, but few connections reach it at the same time.
   */
  static final int CONNECTION_BYTES = 4 * BLOCK_BYTES;

  /**
   * The heap that one upload or download needs: as much as an attempt with two connections.
   * Received bytes are queued off-heap, so they do not count.
   */
  static final int USER_TRANSFER_BYTES = ATTEMPT_BYTES + 2 * CONNECTION_BYTES;

  /**
   * The number of attempts that may run without occupying a slot. It covers the rate-limited
   * attempts, plus one for prefetching or for a high-latency link.
   */
  private static final int EXTRA_ATTEMPTS = AgentMessage.EXTRA_RATE_LIMITED_ATTEMPTS + 1;

  private static final int MAX_TASKS_AHEAD = 8;
  private static final int MAX_USER_TRANSFERS = 48;

  /** Bytes of heap for copies from other agents. */
  long copyBytes() {
    return heapBytes / 4;
  }

  /** Bytes of heap for relaying files from an S3 store to other agents. */
  public long relayBytes() {
    return heapBytes * 3 / 32;
  }

  /** Bytes of heap for users' uploads and downloads. */
  long userTransferBytes() {
    return heapBytes * 3 / 16;
  }

  /** Bytes of heap for indexing the pages of base versions while creating patches. */
  public long pageIndexBytes() {
    return heapBytes * 3 / 16;
  }

  /** Bytes of heap for the patch windows that are being made or applied. */
  public long patchWindowBytes() {
    return heapBytes * 5 / 32;
  }

  /** The most bytes that interrupted downloads keep, while no other work needs that heap. */
  public long partialReadBytes() {
    return heapBytes / 16;
  }

  /** Returns the maximum number of concurrent user uploads and downloads. */
  public int maxUserTransfers() {
    return (int)
        Math.max(1, Math.min(MAX_USER_TRANSFERS, userTransferBytes() / USER_TRANSFER_BYTES));
  }

  /**
   * Returns how many random-access reads from image servers may run at once. They have a separate
   * limit, so that a VM does not wait for a slow export.
   */
  public int maxReads() {
    return Math.clamp(heapBytes / 16 / ATTEMPT_BYTES, 1, MAX_USER_TRANSFERS);
  }

  /**
   * Returns the configured number of slots, or fewer if the heap is too small for them. The formula
   * allows for the serial garbage collector, which reports about 3 % less heap than {@code -Xmx}.
   */
  public int slots() {
    long attempts = copyBytes() * 15 / 16 / (ATTEMPT_BYTES + CONNECTION_BYTES);
    return (int) Math.max(1, Math.min(configuredSlots, attempts - EXTRA_ATTEMPTS));
  }

  /**
   * Returns how many tasks an agent may hold beyond its slots, from 1 to {@value #MAX_TASKS_AHEAD}.
   * More than one needs heap that neither the slots nor the connections of a high-latency link use.
   */
  public int tasksAhead() {
    int attemptBytes = ATTEMPT_BYTES + CONNECTION_BYTES;
    long spareBytes =
        copyBytes()
            - (long) (slots() + EXTRA_ATTEMPTS) * attemptBytes
            - (long) LinkConnectionScaler.MAX_CONNECTIONS * CONNECTION_BYTES;
    return (int) Math.min(MAX_TASKS_AHEAD, 1 + Math.max(0, spareBytes) / attemptBytes);
  }

  /** The most attempts that run at once. */
  public int maxAttempts() {
    return slots() + AgentMessage.EXTRA_RATE_LIMITED_ATTEMPTS + tasksAhead();
  }

  /** How many connections high-latency links may open in addition to each attempt's first one. */
  public int maxExtraConnections() {
    long remainingBytes = copyBytes() - (long) maxAttempts() * (ATTEMPT_BYTES + CONNECTION_BYTES);
    return (int)
        Math.max(
            0, Math.min(LinkConnectionScaler.MAX_CONNECTIONS, remainingBytes / CONNECTION_BYTES));
  }
}
