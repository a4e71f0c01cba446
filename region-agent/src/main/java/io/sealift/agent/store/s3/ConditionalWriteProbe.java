package io.sealift.agent.store.s3;

import io.sealift.agent.store.ConditionalFileStorage;
import io.sealift.agent.store.StoreException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Tests whether a server supports conditional writes ({@code If-Match}, {@code If-None-Match}).
 * Some servers ignore them and answer 200, and others do not check and write atomically, so that
 * several concurrent writers can succeed.
 */
final class ConditionalWriteProbe {
  /**
   * The prefix of test objects, by which a sweep finds and deletes the test objects of killed
   * agents.
   */
  private static final String PREFIX = "checks/sealift-";

  /**
   * The number of racing writers. It is small, because SeaweedFS lets each loser wait for a second.
   */
  private static final int WRITERS = 3;

  private static final int MAX_TRIES = 5;
  private static final int NOT_IMPLEMENTED = 501;

  private final BucketClient bucket;
  private final String name = newTestObjectName();

  private ConditionalWriteProbe(BucketClient bucket) {
    this.bucket = bucket;
  }

  /**
   * Returns whether the server enforces conditional writes: of several concurrent conditional
   * writes to one test object, exactly one must succeed. Fails if the bucket cannot be written.
   */
  static boolean isSupported(BucketClient bucket) throws StoreException {
    ConditionalWriteProbe probe = new ConditionalWriteProbe(bucket);
    for (int tries = 1; ; tries++) {
      try {
        boolean isSupported = probe.run();
        bucket.delete(probe.name);
        return isSupported;
      } catch (StoreException e) {
        if (tries == MAX_TRIES || !(e.getCause() instanceof BucketClient.LostResponseException)) {
          throw e;
        }
        bucket.delete(probe.name);
      }
    }
  }

  private boolean run() throws StoreException {
    ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
    try {
      // Let writers race twice: to create the object (If-None-Match), then to replace it.
      for (int race = 0; race < 2; race++) {
        if (countWinners(threads, bucket.read(name).map(ConditionalFileStorage.Content::version))
            != 1) {
          return false;
        }
      }
      return true;
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof StoreException failure)) {
        throw new IllegalStateException("cannot test the bucket", e);
      }
      if (BucketClient.status(failure.getCause()) == NOT_IMPLEMENTED) {
        return false;
      }
      throw failure;
    } catch (InterruptedException e) {
      throw StoreException.interrupted(e);
    } finally {
      threads.shutdown();
    }
  }

  private int countWinners(ExecutorService threads, Optional<String> version)
      throws InterruptedException, ExecutionException {
    // Write random bytes: equal bytes would keep the ETag, and let several writers succeed.
    Callable<Boolean> writer =
        () ->
            bucket.replace(
                name, version, UUID.randomUUID().toString().getBytes(StandardCharsets.US_ASCII));
    int winners = 0;
    for (Future<Boolean> result : threads.invokeAll(Collections.nCopies(WRITERS, writer))) {
      winners += result.get() ? 1 : 0;
    }
    return winners;
  }

  static String newTestObjectName() {
    return PREFIX + UUID.randomUUID();
  }

  static boolean isTestObject(String name) {
    return name.startsWith(PREFIX);
  }
}
