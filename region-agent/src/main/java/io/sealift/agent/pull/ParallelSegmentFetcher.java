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
  private static final int LONG_LINK_BYTES = 1 << 20;

  /**
   * A strategy for fetching blocks: whole, or as the windows of a patch. Safe for use by many
   * threads.
   */
  interface FetchStrategy {
    /** Returns the missing blocks that this strategy should still try to fetch. */
    BlockSet open();

    /**
     * Returns a prefix of the blocks that costs about {@code maxBytes} of traffic, with at least
     * one block.
     */
    BlockSet first(BlockSet blocks, long maxBytes);

    /**
     * Returns a fetcher that downloads its blocks through {@code pull}, one thread's connection to
     * the source.
     */
    PartFetcher over(SegmentDownloader pull);
  }

  /**
   * Fetches one part of a segment: a set of blocks that is assigned to the calling thread alone.
   */
  @FunctionalInterface
  interface PartFetcher {
    void get(BlockSet part) throws FailureException;
  }

  private final AttemptContext context;
  private final SegmentDownloader pull;
  private final FetchStrategy parts;
  private final LinkConnectionScaler link;
  private final SegmentFetchThreads threads;

  /** The missing blocks that a thread is pulling. */
  private final BitSet taken = new BitSet();

  private ParallelSegmentFetcher(
      AttemptContext context, SegmentDownloader pull, FetchStrategy parts) {
    this.context = context;
    this.pull = pull;
    this.parts = parts;
    this.link = pull.link().connections();
    this.threads = new SegmentFetchThreads(link, context);
  }

  /**
   * Fetches the segment in parallel parts, until the {@link FetchStrategy} has no blocks left to
   * fetch.
   */
  static void run(AttemptContext context, SegmentDownloader pull, FetchStrategy parts)
      throws FailureException {
    if (!parts.open().isEmpty()) {
      new ParallelSegmentFetcher(context, pull, parts).run();
    }
  }

  private void run() throws FailureException {
    try (threads) {
      PartFetcher own = parts.over(pull);
      for (BlockSet part = awaitPart(); !part.isEmpty(); part = awaitPart()) {
        get(part, own);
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
      BlockSet part = takePart(ownPartBytes());
      while (part.isEmpty() && !parts.open().isEmpty()) {
        context.check();
        context.runtime().waitOn(this, StopSignal.CHECK);
        part = takePart(ownPartBytes());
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
  private synchronized BlockSet takePart(long maxBytes) {
    BlockSet part = parts.first(parts.open().without(taken), maxBytes);
    taken.or(part.toBitSet());
    if (part.isEmpty()) {
      threads.isServed();
    }
    return part;
  }

  private synchronized void giveBack(BlockSet part) {
    taken.andNot(part.toBitSet());
    notifyAll();
  }

  /** Returns how many bytes the attempt's main thread may fetch in one request. */
  private long ownPartBytes() {
    return link.hasHighLatency() ? furtherPartBytes() : pull.rate().region().requestBytes();
  }

  /**
   * Returns how many bytes an additional thread may fetch as one part. A rate-limited copy gets
   * small parts, so that it keeps its rate and adapts quickly to a new limit.
   */
  private long furtherPartBytes() {
    return Math.min(
        Math.min(LONG_LINK_BYTES, pull.rate().region().requestBytes()),
        context.rateLimiter().bytesPerSecond() / 2 / link.used());
  }

  /**
   * Starts helper threads until the link has enough connections, or no unassigned blocks remain.
   */
  private synchronized void startThreads() {
    long maxBytes = furtherPartBytes();
    for (BlockSet part = takePart(maxBytes); !part.isEmpty(); part = takePart(maxBytes)) {
      BlockSet first = part;
      if (!threads.start(stop -> getParts(first, stop))) {
        giveBack(part);
        return;
      }
    }
  }

  private void getParts(BlockSet first, StopSignal stop) throws FailureException {
    try (SegmentDownloader another = pull.another(stop)) {
      PartFetcher getter = parts.over(another);
      for (BlockSet part = first; !part.isEmpty(); part = takePart(furtherPartBytes())) {
        get(part, getter);
      }
    }
  }

  private void get(BlockSet part, PartFetcher getter) throws FailureException {
    try {
      startThreads();
      getter.get(part);
    } finally {
      giveBack(part);
    }
  }
}
