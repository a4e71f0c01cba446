package io.sealift.agent.store.s3;

import io.sealift.agent.store.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.exception.SdkServiceException;

/**
 * Copies objects with {@code CopyObject}. That only saves work, so a server that lacks it, forbids
 * it or needs longer than a request's timeout fails no job. Thread-safe.
 */
final class ObjectCopier {
  private static final Logger LOGGER = LoggerFactory.getLogger(ObjectCopier.class);

  /** How long such a server is not asked again, because each try can take a minute. */
  static final Duration PAUSE = Duration.ofMinutes(15);

  private final BucketClient bucket;
  private final BucketHealth.Requests serverProbe;
  private final InstantSource clock;
  private volatile Instant pausedUntil = Instant.MIN;

  /** Creates a copier. {@code serverProbe} checks that the server takes ordinary writes. */
  ObjectCopier(BucketClient bucket, BucketHealth.Requests serverProbe, InstantSource clock) {
    this.bucket = bucket;
    this.serverProbe = serverProbe;
    this.clock = clock;
  }

  /**
   * Copies an object, unless the copy exists. Returns false if the original is gone, or if the
   * server does not copy.
   *
   * @throws StoreException if the server is full, throttles, or has an outage
   */
  boolean copy(String from, String to) throws StoreException {
    if (clock.instant().isBefore(pausedUntil)) {
      return false;
    }
    if (bucket.hasBytes(to)) {
      return true;
    }
    try {
      bucket.copy(from, to);
      return true;
    } catch (StoreException e) {
      if (!e.code().isOutage()
          || (e.getCause() instanceof SdkServiceException error && error.isThrottlingException())) {
        throw e;
      }
      // Servers answer a missing original with different errors.
      if (bucket.hasBytes(from)) {
        serverProbe.send();
        pausedUntil = clock.instant().plus(PAUSE);
        LOGGER
            .atWarn()
            .addKeyValue("reason", e.getMessage())
            .log("the S3 server does not copy objects, so the agent uploads unchanged blocks too");
      }
      return false;
    }
  }
}
