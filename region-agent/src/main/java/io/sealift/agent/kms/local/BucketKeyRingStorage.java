package io.sealift.agent.kms.local;

import io.sealift.agent.kms.KmsException;
import io.sealift.agent.store.ConditionalFileStorage;
import io.sealift.agent.store.ConditionalFileStorage.Content;
import io.sealift.agent.store.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The files of a key ring below {@code keys/} in the region's bucket. Reads are cached.
 * Thread-safe.
 */
final class BucketKeyRingStorage implements KeyRingStorage {
  static final String PREFIX = ConditionalFileStorage.KEYS_PREFIX;
  private static final Duration CACHE_TTL = Duration.ofSeconds(30);

  /**
   * How long reads fail fast after a failure, so that waiting threads do not each repeat the
   * request.
   */
  private static final Duration FAIL_FAST_PERIOD = Duration.ofSeconds(1);

  private record CachedRead(Optional<Content> content, Instant expiresAt) {}

  private final ConditionalFileStorage files;
  private final InstantSource clock;
  private final Map<String, CachedRead> cache = new HashMap<>();
  private String outageMessage = "";
  private Instant failFastUntil = Instant.MIN;

  BucketKeyRingStorage(ConditionalFileStorage files, InstantSource clock) {
    this.files = files;
    this.clock = clock;
  }

  @Override
  public synchronized Optional<Content> read(String name) throws KmsException {
    cache.remove(name);
    if (clock.instant().isBefore(failFastUntil)) {
      throw KmsException.outage(outageMessage);
    }
    try {
      Optional<Content> content = files.read(PREFIX + name);
      cache.put(name, new CachedRead(content, clock.instant().plus(CACHE_TTL)));
      return content;
    } catch (StoreException e) {
      throw failed(e);
    }
  }

  @Override
  public synchronized Optional<Content> readCached(String name) throws KmsException {
    CachedRead cached = cache.get(name);
    return cached != null && clock.instant().isBefore(cached.expiresAt())
        ? cached.content()
        : read(name);
  }

  @Override
  public synchronized boolean replace(String name, Optional<Content> expected, byte[] bytes)
      throws KmsException {
    cache.remove(name);
    try {
      return files.replace(PREFIX + name, expected.map(Content::version), bytes);
    } catch (StoreException e) {
      // Do not call failed(): it makes reads fail too, and they might still work.
      throw KmsException.unwritable(String.valueOf(e.getMessage()));
    }
  }

  private KmsException failed(StoreException cause) {
    outageMessage = String.valueOf(cause.getMessage());
    failFastUntil = clock.instant().plus(FAIL_FAST_PERIOD);
    return KmsException.outage(outageMessage);
  }

  @Override
  public String toString() {
    return files + "/keys";
  }
}
