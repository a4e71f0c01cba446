package io.sealift.client.remote;

import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotId;
import io.sealift.schedule.Backoff;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A coordinator's recent permission to read an image, and the snapshots to read. Each read needs
 * it, also a read from the cache. Reads renew it, so an idle image costs no request. Safe for use
 * by many threads.
 */
final class ReadLease implements AutoCloseable {
  /**
   * Counts from the moment of the request, not of the answer. So reads end within 10 seconds after
   * a right was withdrawn.
   */
  static final Duration VALID = Duration.ofSeconds(9);

  static final Duration RENEWED_AFTER = Duration.ofSeconds(2);

  /** How long a refusal is cached. */
  static final Duration REFUSED = Duration.ofSeconds(2);

  @FunctionalInterface
  interface Grantor {
    /**
     * Returns the snapshot to read for each disk.
     *
     * @throws FailureException if reading is not allowed
     * @throws IOException if there is no answer
     */
    List<SnapshotId> ask() throws FailureException, IOException, InterruptedException;
  }

  private record Answer(
      List<SnapshotId> snapshots, Optional<FailureException> refusal, long endNanos) {}

  private final Grantor grantor;
  private final LongSupplier nanoTime;
  private final ExecutorService asking =
      Executors.newSingleThreadExecutor(task -> new Thread(task, "read-lease"));
  private Answer last;
  private boolean isAsking;
  private boolean closed;

  ReadLease(Grantor grantor, LongSupplier nanoTime) {
    this.grantor = grantor;
    this.nanoTime = nanoTime;
    this.last = expired();
  }

  /**
   * Returns the snapshot of each disk. Waits for a coordinator without a limit, and throws its
   * refusal.
   */
  synchronized List<SnapshotId> await() throws FailureException, InterruptedException {
    while (leftNanos() <= 0) {
      if (closed) {
        throw new InterruptedException("the image was closed");
      }
      renew();
      wait();
    }
    if (last.refusal().isPresent()) {
      throw new FailureException(
          last.refusal().get().code(), String.valueOf(last.refusal().get().getMessage()));
    }
    if (leftNanos() < VALID.toNanos() - RENEWED_AFTER.toNanos()) {
      renew();
    }
    return last.snapshots();
  }

  /** Makes reads wait for a new answer, because an agent has failed or refused. */
  synchronized void doubt() {
    last = expired();
  }

  private Answer expired() {
    return new Answer(List.of(), Optional.empty(), nanoTime.getAsLong());
  }

  private long leftNanos() {
    return last.endNanos() - nanoTime.getAsLong();
  }

  private void renew() {
    if (!isAsking && !closed) {
      isAsking = true;
      asking.execute(this::ask);
    }
  }

  private void ask() {
    Optional<Answer> answer = Optional.empty();
    try {
      answer = answer();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      answered(answer);
    }
  }

  private Optional<Answer> answer() throws InterruptedException {
    long asked = nanoTime.getAsLong();
    try {
      return Optional.of(new Answer(grantor.ask(), Optional.empty(), asked + VALID.toNanos()));
    } catch (FailureException e) {
      // A request that an outage has delayed may be refused only because it is too old.
      long end = Math.min(asked + VALID.toNanos(), nanoTime.getAsLong() + REFUSED.toNanos());
      return Optional.of(new Answer(List.of(), Optional.of(e), end));
    } catch (IOException e) {
      TimeUnit.NANOSECONDS.sleep(Backoff.REQUEST.longest().toNanos());
      return Optional.empty();
    }
  }

  private synchronized void answered(Optional<Answer> answer) {
    last = answer.orElse(last);
    isAsking = false;
    notifyAll();
  }

  @Override
  public synchronized void close() {
    closed = true;
    asking.shutdownNow();
    notifyAll();
  }
}
