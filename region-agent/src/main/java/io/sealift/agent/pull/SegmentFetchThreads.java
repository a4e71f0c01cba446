package io.sealift.agent.pull;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.LinkConnectionScaler;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.runtime.telemetry.TraceScope;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Helper threads that fetch parts of one segment in parallel with the attempt's main thread. Each
 * has its own connection, because one cannot fill a high-latency link. If a helper fails, the main
 * thread fetches its remaining blocks. Thread-safe.
 */
final class SegmentFetchThreads implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(SegmentFetchThreads.class);

  /** After this number of failures, no more threads are started. */
  private static final int MAX_FAILURES = LinkConnectionScaler.MAX_CONNECTIONS;

  /** The body of one additional thread, which fetches parts of the segment until none is left. */
  @FunctionalInterface
  interface Work {
    void run(StopSignal stop) throws FailureException;
  }

  private final LinkConnectionScaler connectionScaler;
  private final AttemptContext context;
  private final List<CompletableFuture<Void>> threads = new ArrayList<>();
  private int failures;
  private boolean ended;

  /**
   * Starts no thread yet, but tells {@code connectionScaler} to count the connection of the
   * attempt's main thread until {@link #close}.
   */
  SegmentFetchThreads(LinkConnectionScaler connectionScaler, AttemptContext context) {
    this.connectionScaler = connectionScaler;
    this.context = context;
    connectionScaler.begin(context.head().jobId(), context.attempt(), context.runtime().nanoTime());
  }

  /**
   * Starts one more helper thread if the link needs another connection. Returns whether a thread
   * was started.
   */
  synchronized boolean start(Work work) {
    if (ended
        || failures >= MAX_FAILURES
        || !connectionScaler.tryAddConnection(context.attempt())) {
      return false;
    }
    String name = "%s-pull-%d".formatted(context.attempt(), threads.size() + 1);
    threads.add(
        CompletableFuture.runAsync(
            () -> TraceScope.run(context.trace(), () -> run(work)),
            task -> context.runtime().start(name, task)));
    return true;
  }

  /**
   * Tells the link that this attempt needs no more connections, because all remaining blocks are
   * assigned to threads, or too many helper threads have failed.
   */
  void markSaturated() {
    connectionScaler.markSaturated(context.attempt());
  }

  private void run(Work work) {
    try {
      work.run(this::check);
    } catch (FailureException e) {
      countFailure();
      LOGGER
          .atDebug()
          .addKeyValue("reason", e.getMessage())
          .log("a further connection ended early");
    } finally {
      connectionScaler.removeConnection();
    }
  }

  private synchronized void countFailure() {
    failures++;
    if (failures == MAX_FAILURES) {
      markSaturated();
    }
  }

  private void check() throws FailureException {
    context.check();
    if (hasEnded()) {
      throw new FailureException(FailureCode.CANCELLED, "the attempt has ended");
    }
  }

  private synchronized boolean hasEnded() {
    return ended;
  }

  /** Stops all threads and waits for them, because they use the attempt's file and keys. */
  @Override
  public void close() {
    List<CompletableFuture<Void>> startedThreads;
    synchronized (this) {
      ended = true;
      startedThreads = List.copyOf(threads);
    }
    connectionScaler.end(context.attempt());
    // An interrupt must not end this wait, because the threads still use the attempt's buffers.
    startedThreads.forEach(context.runtime()::join);
  }
}
