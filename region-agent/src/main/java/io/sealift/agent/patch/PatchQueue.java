package io.sealift.agent.patch;

import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.runtime.schedule.Time;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The work queue of one patch: the segments for which a patch file must still be computed. Those
 * that a site waits for come first. Safe for use by many threads.
 */
final class PatchQueue {
  private final NavigableSet<Integer> pending = new TreeSet<>();
  private final Set<Integer> running = new HashSet<>();

  /** The segments that sites wait for, in the order of their first requests. */
  private final Map<Integer, CompletableFuture<Void>> requested = new LinkedHashMap<>();

  private Optional<FailureException> failure = Optional.empty();
  private boolean hasEnded;

  /**
   * Records that a site waits for this segment's patch file, and returns a future that completes
   * when the file is written. If the queue has ended, returns empty, or a failed future if it ended
   * with a failure.
   */
  synchronized Optional<CompletableFuture<Void>> request(int segment) {
    if (hasEnded) {
      return failure.map(CompletableFuture::failedFuture);
    }
    notifyAll();
    return Optional.of(requested.computeIfAbsent(segment, number -> new CompletableFuture<>()));
  }

  /**
   * Queues segments to be computed before a site requests them, so that its download need not wait.
   */
  synchronized void addAll(Collection<Integer> segments) {
    pending.addAll(segments);
  }

  /**
   * Takes the next segment to compute, which the caller must {@link #finish}.
   *
   * @param mayPrecompute whether to also consider segments that no site has requested yet
   */
  synchronized OptionalInt take(boolean mayPrecompute) {
    OptionalInt next =
        Stream.concat(
                requested.keySet().stream(), mayPrecompute ? pending.stream() : Stream.empty())
            .filter(segment -> !hasEnded && !running.contains(segment))
            .mapToInt(Integer::intValue)
            .findFirst();
    next.ifPresent(running::add);
    return next;
  }

  /** Marks the segment as done, and completes or fails the future that sites wait on. */
  void finish(int segment, Optional<FailureException> problem) {
    @Nullable CompletableFuture<Void> future;
    synchronized (this) {
      running.remove(segment);
      pending.remove(segment);
      future = requested.remove(segment);
      notifyAll();
    }
    if (future != null) {
      var _ = problem.map(future::completeExceptionally).orElseGet(() -> future.complete(null));
    }
  }

  /** Waits briefly until a segment is requested or finished. */
  synchronized void awaitChange(Time time) throws InterruptedException {
    time.waitOn(this, StopSignal.CHECK_INTERVAL);
  }

  /**
   * Ends the queue if nothing is left to do. Returns whether it has ended.
   *
   * @param dropsUnrequested true to end even if segments that no site has requested are still
   *     uncomputed
   */
  synchronized boolean endIfIdle(boolean dropsUnrequested) {
    hasEnded |= requested.isEmpty() && running.isEmpty() && (dropsUnrequested || pending.isEmpty());
    return hasEnded;
  }

  synchronized boolean isComplete() {
    return failure.isEmpty() && pending.isEmpty();
  }

  /**
   * Marks the queue as failed. Pending and future requests all receive the first failure that was
   * recorded.
   */
  void fail(FailureException cause) {
    List<CompletableFuture<Void>> futures;
    synchronized (this) {
      failure = failure.or(() -> Optional.of(cause));
      hasEnded = true;
      futures = List.copyOf(requested.values());
      requested.clear();
    }
    futures.forEach(future -> future.completeExceptionally(cause));
  }

  /** Throws the first failure that was passed to {@link #fail}, if any. */
  synchronized void requireNoFailure() throws FailureException {
    if (failure.isPresent()) {
      throw failure.get();
    }
  }
}
