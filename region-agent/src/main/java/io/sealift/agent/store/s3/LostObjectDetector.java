package io.sealift.agent.store.s3;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.sealift.agent.store.StoreException;
import io.sealift.model.FailureCode;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/**
 * Distinguishes a lost or archived object from a server outage: reads of a lost object keep failing
 * while other requests succeed. Thread-safe.
 */
final class LostObjectDetector {
  /**
   * How long reads of an object must keep failing before it counts as lost. Shorter failures may be
   * due to a restarting S3 node.
   */
  static final Duration TIMEOUT = Duration.ofMinutes(15);

  private static final int MAX_FAILURES = 10_000;

  private record ObjectOffset(String name, long position) {}

  private final BucketHealth.Requests serverProbe;
  private final InstantSource clock;
  private final Cache<ObjectOffset, Instant> failingSince = newBoundedCache();
  private final Cache<String, Boolean> lostObjects = newBoundedCache();

  /** A read of one object. */
  @FunctionalInterface
  interface Read<T> {
    T get() throws StoreException;
  }

  /**
   * Creates a detector. {@code serverProbe} checks that the server works in general, by writing and
   * reading a test object.
   */
  LostObjectDetector(BucketHealth.Requests serverProbe, InstantSource clock) {
    this.serverProbe = serverProbe;
    this.clock = clock;
  }

  private static <K, V> Cache<K, V> newBoundedCache() {
    return Caffeine.newBuilder()
        .maximumSize(MAX_FAILURES)
        .expireAfterAccess(TIMEOUT)
        .executor(Runnable::run)
        .build();
  }

  /**
   * Runs the read. Fails with {@code SOURCE_CORRUPT} if it has failed for {@link #TIMEOUT} while
   * the server otherwise works. {@code name} appears in error messages.
   */
  <T> T read(String name, long position, Read<T> read) throws StoreException {
    ObjectOffset objectOffset = new ObjectOffset(name, position);
    try {
      T result = read.get();
      failingSince.invalidate(objectOffset);
      return result;
    } catch (StoreException e) {
      if (!e.code().isOutage()) {
        throw e;
      }
      if (!BucketErrors.mayConcernOneObject(e) || !isServerHealthy()) {
        failingSince.invalidate(objectOffset);
        throw e;
      }
      Instant now = clock.instant();
      boolean isLost =
          lostObjects.getIfPresent(name) != null
              || failingSince.get(objectOffset, key -> now).plus(TIMEOUT).isBefore(now);
      if (isLost) {
        lostObjects.put(name, true);
      }
      throw new StoreException(
          isLost ? FailureCode.SOURCE_CORRUPT : e.code(), name + ": " + e.getMessage(), e);
    }
  }

  private boolean isServerHealthy() {
    return BucketHealth.problemOf(serverProbe).isEmpty();
  }
}
