package io.sealift.agent.pull;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.LinkConnectionScaler;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.runtime.schedule.InterruptibleWaits;
import java.util.BitSet;

/**
 * Fetches a segment's missing blocks over one or more connections. On a high-latency link, where
 * packet loss slows a single connection down, helper threads fetch parts in parallel with the
 * attempt's main thread.
 */
final class ParallelSegmentFetcher {
  /**
   * The most bytes that a thread claims at a time on a high-latency link: few enough that all
   * connections have work until the segment is nearly complete.
   */
  private static final int HIGH_LATENCY_PART_BYTES = 1 << 20;

  /**
   * A strategy for fetching blocks: whole, or as the windows of a patch. Safe for use by many
   * threads.
   */
  interface FetchStrategy {
    /** Returns the missing blocks that this strategy should still try to fetch. */
    BlockSet remainingBlocks();

    /**
     * Returns a prefix of the blocks that costs about {@code maxBytes} of traffic, with at least
     * one block.
     */
    BlockSet firstPart(BlockSet blocks, long maxBytes);

    /**
     * Returns a fetcher that downloads its blocks through {@code downloader}, one thread's
     * connection to the source.
     */
    PartFetcher newFetcher(SegmentDownloader downloader);
  }

  /**
   * Fetches one part of a segment: a set of blocks that is assigned to the calling thread alone.
   */
  @FunctionalInterface
  interface PartFetcher {
    void fetch(BlockSet part) throws FailureException;
  }

  private final AttemptContext context;
  private final SegmentDownloader downloader;
  private final FetchStrategy strategy;
  private final LinkConnectionScaler connectionScaler;
  private final SegmentFetchThreads threads;

  /** The missing blocks that a thread is pulling. */
  private final BitSet claimedBlocks = new BitSet();

  private ParallelSegmentFetcher(
      AttemptContext context, SegmentDownloader downloader, FetchStrategy strategy) {
    this.context = context;
    this.downloader = downloader;
    this.strategy = strategy;
    this.connectionScaler = downloader.link().connections();
    this.threads = new SegmentFetchThreads(connectionScaler, context);
  }

  /**
   * Fetches the segment in parallel parts, until the {@link FetchStrategy} has no blocks left to
   * fetch.
   */
  static void run(AttemptContext context, SegmentDownloader downloader, FetchStrategy strategy)
      throws FailureException {
    if (!strategy.remainingBlocks().isEmpty()) {
      new ParallelSegmentFetcher(context, downloader, strategy).run();
    }
  }

  private void run() throws FailureException {
    try (threads) {
      PartFetcher fetcher = strategy.newFetcher(downloader);
      for (BlockSet part = awaitPart(); !part.isEmpty(); part = awaitPart()) {
        fetch(part, fetcher);
      }
    }
  }

  /**
   * Claims the next blocks for the attempt's main thread, or returns an empty set if none are left.
   * Waits while helper threads hold all remaining blocks, because a helper that fails hands its
   * blocks back.
   */
  private synchronized BlockSet awaitPart() throws FailureException {
    try {
      BlockSet part = claimPart(mainPartBytes());
      while (part.isEmpty() && !strategy.remainingBlocks().isEmpty()) {
        context.check();
        context.runtime().waitOn(this, StopSignal.CHECK_INTERVAL);
        part = claimPart(mainPartBytes());
      }
      return part;
    } catch (InterruptedException e) {
      throw InterruptibleWaits.agentStopping(e);
    }
  }

  /**
   * Assigns about {@code maxBytes} of the missing blocks to the calling thread, and returns them.
   * Empty if all missing blocks are already assigned.
   */
  private synchronized BlockSet claimPart(long maxBytes) {
    BlockSet part = strategy.firstPart(strategy.remainingBlocks().without(claimedBlocks), maxBytes);
    claimedBlocks.or(part.toBitSet());
    if (part.isEmpty()) {
      threads.markSaturated();
    }
    return part;
  }

  private synchronized void releasePart(BlockSet part) {
    claimedBlocks.andNot(part.toBitSet());
    notifyAll();
  }

  /** Returns how many bytes the attempt's main thread may fetch in one request. */
  private long mainPartBytes() {
    return connectionScaler.hasHighLatency()
        ? helperPartBytes()
        : downloader.rateLimiter().regionLimiter().requestBytes();
  }

  /**
   * Returns how many bytes an additional thread may fetch as one part. A rate-limited copy gets
   * small parts, so that it keeps its rate and adapts quickly to a new limit.
   */
  private long helperPartBytes() {
    return Math.min(
        Math.min(HIGH_LATENCY_PART_BYTES, downloader.rateLimiter().regionLimiter().requestBytes()),
        context.rateLimiter().bytesPerSecond() / 2 / connectionScaler.openConnections());
  }

  /**
   * Starts helper threads until the link has enough connections, or no unassigned blocks remain.
   */
  private synchronized void startThreads() {
    long maxBytes = helperPartBytes();
    for (BlockSet part = claimPart(maxBytes); !part.isEmpty(); part = claimPart(maxBytes)) {
      BlockSet firstPart = part;
      if (!threads.start(stop -> fetchParts(firstPart, stop))) {
        releasePart(part);
        return;
      }
    }
  }

  private void fetchParts(BlockSet firstPart, StopSignal stop) throws FailureException {
    try (SegmentDownloader helperDownloader = downloader.fork(stop)) {
      PartFetcher fetcher = strategy.newFetcher(helperDownloader);
      for (BlockSet part = firstPart; !part.isEmpty(); part = claimPart(helperPartBytes())) {
        fetch(part, fetcher);
      }
    }
  }

  private void fetch(BlockSet part, PartFetcher fetcher) throws FailureException {
    try {
      startThreads();
      fetcher.fetch(part);
    } finally {
      releasePart(part);
    }
  }
}
