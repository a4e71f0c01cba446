package io.sealift.agent.store.s3;

import io.sealift.agent.store.StoreException;
import io.sealift.model.FailureCode;
import io.sealift.model.WriteFailureCause;
import io.sealift.runtime.schedule.SystemRuntime;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A circuit breaker that tracks whether a bucket can be read and written. While it cannot, work
 * fails at once with the reason, and waits for no timeout. Safe for use by many threads.
 */
final class BucketHealth {
  private static final Logger LOGGER = LoggerFactory.getLogger(BucketHealth.class);

  /** Requests cost money, so a healthy bucket is read only once in this many checks. */
  private static final int CHECKS_PER_PROBE = 3;

  /**
   * The size of the test object. Servers store smaller objects inline with their metadata, which
   * would not test the data disks.
   */
  private static final int PROBE_BYTES = 64 << 10;

  private final BucketClient bucket;
  private final UploadFailureTracker uploads =
      new UploadFailureTracker(SystemRuntime.INSTANCE.monotonic());
  private final String probeObjectName = ConditionalWriteProbe.newTestObjectName();

  private volatile Optional<String> readProblem = Optional.empty();
  private volatile Optional<StoreException> writeProblem = Optional.empty();

  private long checkCount;
  private long handledWriteFailures;

  /** An action that sends S3 requests to test the bucket, and throws if one fails. */
  @FunctionalInterface
  interface Requests {
    void send() throws StoreException;
  }

  BucketHealth(BucketClient bucket) {
    this.bucket = bucket;
  }

  /**
   * Probes the bucket with a read, and also with a write if an earlier write has failed. Called by
   * one thread only.
   */
  void check(Requests readProbe) {
    Optional<String> previousOutage = outage();
    boolean isWriteSuspect =
        bucket.failedWrites() > handledWriteFailures || writeProblem.isPresent();
    if (++checkCount % CHECKS_PER_PROBE != 0 && previousOutage.isEmpty() && !isWriteSuspect) {
      return;
    }
    readProblem = problemOf(readProbe);
    if (readProblem.isEmpty() && isWriteSuspect) {
      handledWriteFailures = bucket.failedWrites();
      try {
        probeReadWrite();
        writeProblem = Optional.empty();
      } catch (StoreException e) {
        writeProblem = Optional.of(e);
      }
    }
    if (!outage().equals(previousOutage)) {
      // Reset the count of failed uploads when an outage starts or ends, because the outage caused
      // them.
      uploads.reset();
      outage()
          .ifPresentOrElse(
              reason ->
                  LOGGER.atWarn().addKeyValue("reason", reason).log("the bucket does not work"),
              () -> LOGGER.atInfo().log("the bucket works again"));
    }
  }

  /** Tests the bucket by writing, reading and deleting a test object. */
  synchronized void probeReadWrite() throws StoreException {
    bucket.write(probeObjectName, new byte[PROBE_BYTES]);
    boolean isStored = bucket.read(probeObjectName).isPresent();
    bucket.delete(probeObjectName);
    if (!isStored) {
      throw new StoreException(
          FailureCode.STORE_UNAVAILABLE, "%s does not return a new object".formatted(bucket));
    }
  }

  static Optional<String> problemOf(Requests requests) {
    try {
      requests.send();
      return Optional.empty();
    } catch (StoreException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  UploadFailureTracker uploads() {
    return uploads;
  }

  /**
   * Returns the bucket's problem, for display in the status. Upload failures are shown but do not
   * block work, because only a further upload can show that the bucket has recovered.
   */
  Optional<String> problem() {
    return writeRefusal().isPresent() ? Optional.empty() : outage().or(uploads::problem);
  }

  /**
   * Returns why the bucket rejects writes, if it does. This does not count as a {@link #problem},
   * because images can still be read.
   */
  Optional<WriteFailureCause> writeRefusal() {
    return readProblem.isEmpty()
        ? writeProblem.flatMap(BucketErrors::writeRefusal)
        : Optional.empty();
  }

  Optional<String> outage() {
    return readProblem.or(() ->
        writeProblem.filter(failure -> failure.code().isOutage()).map(StoreException::getMessage));
  }

  /** Whether reads work. Ignores failing writes, because a full bucket still needs deletions. */
  boolean isReadable() {
    return readProblem.isEmpty();
  }

  void requireReadable() throws StoreException {
    requireNone(readProblem);
  }

  void requireWritable() throws StoreException {
    requireNone(outage());
  }

  private static void requireNone(Optional<String> problem) throws StoreException {
    if (problem.isPresent()) {
      throw new StoreException(FailureCode.STORE_UNAVAILABLE, problem.get());
    }
  }
}
