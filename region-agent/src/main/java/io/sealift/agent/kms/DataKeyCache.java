package io.sealift.agent.kms;

import com.github.benmanes.caffeine.cache.AsyncCache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Expiry;
import io.sealift.agent.envelope.DataKey;
import io.sealift.model.FailureException;
import io.sealift.runtime.schedule.Time;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Keeps data keys for five minutes, so that not every segment or request needs a key service. Each
 * caller gets a copy and must close it. The cache wipes its own copy when it drops the key. Safe
 * for use by many threads.
 *
 * @param <N> the name of a key
 */
public final class DataKeyCache<N> implements AutoCloseable {
  private static final Duration TTL = Duration.ofMinutes(5);
  private static final int MAX_KEYS = 10_000;

  /** How long to wait for another thread that loads the same key, because that load may hang. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(5);

  /**
   * Loads a data key for the cache. Each call must return its own copy, because the cache wipes the
   * key on eviction.
   */
  @FunctionalInterface
  public interface KeyLoader<E extends FailureException> {
    DataKey get() throws E;
  }

  // Holds futures, so that no lock is held while a key is loaded. Package-private, so that tests
  // can check that keys are wiped.
  final AsyncCache<N, DataKey> keys;

  private final Time clock;

  /** Creates a cache in which a key expires five minutes after it was loaded. */
  public DataKeyCache(Time clock) {
    this(clock, Expiry.writing((name, key) -> TTL));
  }

  private DataKeyCache(Time clock, Expiry<N, DataKey> expiry) {
    this.clock = clock;
    this.keys =
        Caffeine.newBuilder()
            .ticker(clock::nanoTime)
            .maximumSize(MAX_KEYS)
            .expireAfter(expiry)
            .executor(Runnable::run)
            .removalListener((name, key, cause) -> Objects.requireNonNull(key).close())
            .buildAsync();
  }

  /** Creates a cache in which a key expires five minutes after its last use. */
  static <N> DataKeyCache<N> expiringAfterAccess(Time clock) {
    return new DataKeyCache<>(clock, Expiry.accessing((name, key) -> TTL));
  }

  /**
   * Returns the cached key, or loads it from {@code loader}. If another thread is already loading
   * that key, waits up to five seconds for its result, to avoid a duplicate audit record.
   *
   * @throws E if the source fails; the failure is not cached
   */
  public <E extends FailureException> DataKey get(N name, KeyLoader<E> loader) throws E {
    CompletableFuture<DataKey> future = new CompletableFuture<>();
    @Nullable CompletableFuture<DataKey> existingFuture = keys.asMap().putIfAbsent(name, future);
    if (existingFuture != null) {
      Optional<DataKey> cachedKey =
          await(existingFuture.thenApply(key -> Optional.ofNullable(key).flatMap(DataKey::copy)));
      return cachedKey.isPresent() ? cachedKey.get() : reload(name, loader);
    }
    try {
      DataKey key = loader.get();
      future.complete(key.copy().orElseThrow());
      return key;
    } finally {
      // If loading failed, completing the future with null removes it from the cache.
      future.complete(null);
    }
  }

  /**
   * Loads the key again from {@code loader}, and caches it. The previously cached key is wiped
   * first.
   *
   * @throws E if the source fails; the old key is then no longer cached
   */
  public <E extends FailureException> DataKey reload(N name, KeyLoader<E> loader) throws E {
    keys.synchronous().invalidate(name);
    DataKey key = loader.get();
    keys.put(name, CompletableFuture.completedFuture(key.copy().orElseThrow()));
    return key;
  }

  /** Wipes expired keys. Must be called regularly, so that no key stays in memory much longer. */
  public void evictExpired() {
    keys.synchronous().cleanUp();
  }

  @Override
  public void close() {
    keys.synchronous().invalidateAll();
  }

  private Optional<DataKey> await(CompletableFuture<Optional<DataKey>> copy) {
    try {
      var _ = clock.awaitDone(copy, MAX_WAIT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    copy.complete(Optional.empty()); // A key that arrives later is not copied.
    return copy.join();
  }
}
