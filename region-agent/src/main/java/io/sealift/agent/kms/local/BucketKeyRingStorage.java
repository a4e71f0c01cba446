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
  static final String PREFIX = ConditionalFileStorage.KEYS;
  private static final Duration KEPT = Duration.ofSeconds(30);

  /**
   * How long reads fail fast after a failure, so that waiting threads do not each repeat the
   * request.
   */
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private record CachedRead(Optional<Content> content, Instant until) {}

  private final ConditionalFileStorage files;
  private final InstantSource clock;
  private final Map<String, CachedRead> reads = new HashMap<>();
  private String outage = "";
  private Instant pausedUntil = Instant.MIN;

  BucketKeyRingStorage(ConditionalFileStorage files, InstantSource clock) {
    this.files = files;
    this.clock = clock;
  }

  @Override
  public synchronized Optional<Content> read(String name) throws KmsException {
    reads.remove(name);
    if (clock.instant().isBefore(pausedUntil)) {
      throw KmsException.outage(outage);
    }
    try {
      Optional<Content> content = files.read(PREFIX + name);
      reads.put(name, new CachedRead(content, clock.instant().plus(KEPT)));
      return content;
    } catch (StoreException e) {
      throw failed(e);
    }
  }

  @Override
  public synchronized Optional<Content> recent(String name) throws KmsException {
    CachedRead last = reads.get(name);
    return last != null && clock.instant().isBefore(last.until()) ? last.content() : read(name);
  }

  @Override
  public synchronized boolean replace(String name, Optional<Content> expected, byte[] bytes)
      throws KmsException {
    reads.remove(name);
    try {
      return files.replace(PREFIX + name, expected.map(Content::version), bytes);
    } catch (StoreException e) {
      // Do not call failed(): it makes reads fail too, and they might still work.
      throw KmsException.unwritable(String.valueOf(e.getMessage()));
    }
  }

  private KmsException failed(StoreException cause) {
    outage = String.valueOf(cause.getMessage());
    pausedUntil = clock.instant().plus(PAUSE);
    return KmsException.outage(outage);
  }

  @Override
  public String toString() {
    return files + "/keys";
  }
}
