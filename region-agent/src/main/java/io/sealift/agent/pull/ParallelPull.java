package io.sealift.agent.pull;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.LinkConnections;
import io.sealift.blocks.disk.Blocks;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.runtime.schedule.Interrupts;
import java.util.BitSet;

/**
 * Divides the missing blocks of a segment among connections. The attempt's own thread has one. On a high-latency link, further threads get parts of the segment at the same time, because each lost packet
 * slows a connection down.
 */
final class ParallelPull {
  /** The size of a part on a high-latency link: small enough to keep all connections busy until the end of a segment. */
  private static final int LONG_LINK_BYTES = 1 << 20;

  /** A strategy for fetching blocks: whole, or as the windows of a patch. Safe for use by many threads. */
  interface Parts {
    /** The blocks that this strategy must still try. */
    Blocks open();

    /** Returns a prefix of the blocks that costs about {@code maxBytes} of traffic, with at least one block. */
    Blocks first(Blocks blocks, long maxBytes);

    /** Returns a fetcher that uses this connection. */
    Getter over(SegmentPull pull);
  }

  /** Gets blocks that only this thread has taken. */
  @FunctionalInterface
  interface Getter {
    void get(Blocks part) throws FailureException;
  }

  private final AttemptContext context;
  private final SegmentPull pull;
  private final Parts parts;
  private final LinkConnections link;
  private final PullThreads threads;

  /** The missing blocks that a thread is pulling. */
  private final BitSet taken = new BitSet();

  private ParallelPull(AttemptContext context, SegmentPull pull, Parts parts) {
    this.context = context;
    this.pull = pull;
    this.parts = parts;
    this.link = pull.link().connections();
    this.threads = new PullThreads(link, context);
  }

  /** Fetches parts until the strategy has no block left to try. */
  static void run(AttemptContext context, SegmentPull pull, Parts parts) throws FailureException {
    if (!parts.open().isEmpty()) {
      new ParallelPull(context, pull, parts).run();
    }
  }

  private void run() throws FailureException {
    try (threads) {
      Getter own = parts.over(pull);
      for (Blocks part = awaitPart(); !part.isEmpty(); part = awaitPart()) {
        get(part, own);
      }
    }
  }

  /**
   * Takes the next blocks for the attempt's own thread. While other threads pull the last ones,
   * waits, because a failed thread gives its blocks back. Empty if no block is left.
   */
  private synchronized Blocks awaitPart() throws FailureException {
    try {
      Blocks part = takePart(ownPartBytes());
      while (part.isEmpty() && !parts.open().isEmpty()) {
        context.check();
        wait(StopSignal.CHECK_MILLIS);
        part = takePart(ownPartBytes());
      }
      return part;
    } catch (InterruptedException e) {
      throw Interrupts.agentStopping(e);
    }
  }

  /** Takes the next blocks that no thread has taken. */
  private synchronized Blocks takePart(long maxBytes) {
    Blocks part = parts.first(parts.open().without(taken), maxBytes);
    taken.or(part.toBitSet());
    if (part.isEmpty()) {
      threads.isServed();
    }
    return part;
  }

  private synchronized void giveBack(Blocks part) {
    taken.andNot(part.toBitSet());
    notifyAll();
  }

  /** The largest part for the attempt's own thread. */
  private long ownPartBytes() {
    return link.isLong() ? furtherPartBytes() : pull.rate().region().requestBytes();
  }

  /** The largest part for an additional thread. A rate-limited copy gets small parts, so that it keeps its rate and adapts quickly to a new limit. */
  private long furtherPartBytes() {
    return Math.min(
        Math.min(LONG_LINK_BYTES, pull.rate().region().requestBytes()),
        context.rateLimiter().bytesPerSecond() / 2 / link.used());
  }

  /** Starts as many threads as the link needs and as there are parts to pull. */
  private synchronized void startThreads() {
    long maxBytes = furtherPartBytes();
    for (Blocks part = takePart(maxBytes); !part.isEmpty(); part = takePart(maxBytes)) {
      Blocks first = part;
      if (!threads.start(stop -> getParts(first, stop))) {
        giveBack(part);
        return;
      }
    }
  }

  private void getParts(Blocks first, StopSignal stop) throws FailureException {
    try (SegmentPull another = pull.another(stop)) {
      Getter getter = parts.over(another);
      for (Blocks part = first; !part.isEmpty(); part = takePart(furtherPartBytes())) {
        get(part, getter);
      }
    }
  }

  private void get(Blocks part, Getter getter) throws FailureException {
    try {
      startThreads();
      getter.get(part);
    } finally {
      giveBack(part);
    }
  }
}
