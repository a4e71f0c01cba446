package io.sealift.cli.disk;

import io.sealift.agent.attempt.LinkSpeeds;
import io.sealift.protocol.Transfer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides whether the blocks of an import or export are compressed. That pays if the link to the
 * agent is slower than the work. Safe for use by many threads.
 */
final class AgentLink {
  /** A shorter time says more about a busy processor than about the link. */
  private static final long MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** A download also waits for an agent that has just started, and is still slow. */
  private static final long MIN_DOWNLOAD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** After this time, the link is measured again. */
  private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** A file of this size is indexed in a few seconds. */
  private static final long SMALL_FILE_BYTES = 2L << 30;

  /** Indexing is about this many times as fast as a link of 100 Mbit/s. */
  private static final int INDEX_SPEEDUP = 50;

  private final Transfer transfer;
  private final LongSupplier nanoTime;
  private final Set<String> wrongPages = ConcurrentHashMap.newKeySet();
  private boolean isSlow;
  private long sentBytes;
  private long sentNanos;
  private long sinceNanos;

  AgentLink(Transfer transfer, LongSupplier nanoTime) {
    this.transfer = transfer;
    this.nanoTime = nanoTime;
    this.sinceNanos = nanoTime.getAsLong();
  }

  /** Whether blocks are compared with an older version. */
  boolean comparesBlocks() {
    return transfer != Transfer.FULL;
  }

  /** Whether the agent is asked for pages of this segment. */
  boolean comparesPages(String segment) {
    return comparesBlocks() && !wrongPages.contains(segment);
  }

  /** Records that different pages of this segment and of the older version look equal. */
  void foundWrongPages(String segment) {
    wrongPages.add(segment);
  }

  /**
   * Whether to index an older file with this much data. Few changes arrive sooner than a large file
   * is read, so this waits until receiving has taken about as long.
   */
  boolean isIndexWorthwhile(long dataBytes, long receivedBytes) {
    return transfer == Transfer.COMPACT
        || dataBytes <= SMALL_FILE_BYTES + receivedBytes * INDEX_SPEEDUP;
  }

  /** Returns the time for measurements of this link. */
  long nanoTime() {
    return nanoTime.getAsLong();
  }

  /** Whether to compress the next block. */
  synchronized boolean isSlow() {
    if (nanoTime.getAsLong() - sinceNanos > KEPT_NANOS) {
      isSlow = false;
      sentBytes = 0;
      sentNanos = 0;
      sinceNanos = nanoTime.getAsLong();
    }
    return transfer == Transfer.COMPACT || (transfer == Transfer.AUTO && isSlow);
  }

  /** Records how long one connection took to accept a block that was not compressed. */
  void sent(long bytes, long nanos) {
    measured(bytes, nanos, MIN_NANOS);
  }

  /** Records how long a block that was not compressed took from its first byte to its last one. */
  void received(long bytes, long nanos) {
    measured(bytes, nanos, MIN_DOWNLOAD_NANOS);
  }

  private synchronized void measured(long bytes, long nanos, long minNanos) {
    sentBytes += bytes;
    sentNanos += nanos;
    isSlow |=
        sentNanos > minNanos
            && sentBytes * (double) TimeUnit.SECONDS.toNanos(1) / sentNanos < LinkSpeeds.FAST;
  }
}
