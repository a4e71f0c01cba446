package io.sealift.agent.kms;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.sealift.agent.envelope.DataKey;
import io.sealift.model.AccountId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.WrappedKey;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Decorates a key service, and encrypts each wrapped data key a second time with an {@link
 * ExternalMasterKey}. Keys that were wrapped before the master key was configured can still be
 * unwrapped.
 *
 * <p>The result of removing the second encryption is cached for a minute. That result is still
 * wrapped, so disabling a key in the decorated service takes effect at once. Safe for use by many
 * threads.
 */
public final class DoubleWrappingKms implements Kms {
  private static final Duration CACHE_TTL = Duration.ofMinutes(1);
  private static final int MAX_BLOBS = 100_000;

  private record CacheKey(String blob, EncryptionContext context) {}

  /**
   * A cache entry for a doubly wrapped key, after the outer layer ({@link ExternalMasterKey}) has
   * been decrypted. The entry's lock lets concurrent threads share one decryption request.
   */
  private final class CachedWrappedKey {
    private String blob = "";
    private Instant expiresAt = Instant.MIN;

    synchronized void set(String innerBlob) {
      blob = innerBlob;
      expiresAt = clock.instant().plus(CACHE_TTL);
    }

    synchronized String get(CacheKey key) throws KmsException {
      // Bypass the cache while Vault is unavailable, so that all keys fail together. Otherwise a
      // copy could get its own key but not the older version's, and would transfer whole blocks.
      if (masterKey.isUnavailable() || !clock.instant().isBefore(expiresAt)) {
        set(openOuterLayer(key.blob(), key.context().canonicalBytes()));
      }
      return blob;
    }
  }

  private final Kms delegate;
  private final ExternalMasterKey masterKey;
  private final InstantSource clock;
  private final LoadingCache<CacheKey, CachedWrappedKey> blobCache;

  /** Decorates {@code delegate}. The clock must be monotonic. */
  public DoubleWrappingKms(Kms delegate, ExternalMasterKey masterKey, InstantSource clock) {
    this.delegate = delegate;
    this.masterKey = masterKey;
    this.clock = clock;
    this.blobCache =
        Caffeine.newBuilder()
            .ticker(() -> TimeUnit.MILLISECONDS.toNanos(clock.millis()))
            .maximumSize(MAX_BLOBS)
            .expireAfterAccess(CACHE_TTL)
            .executor(Runnable::run)
            .build(key -> new CachedWrappedKey());
  }

  @Override
  public GeneratedDataKey generateDataKey(
      KeyReference key, AccountId caller, EncryptionContext context) throws KmsException {
    try (GeneratedDataKey dataKey = delegate.generateDataKey(key, caller, context)) {
      WrappedKey wrappedTwice = wrapAgain(dataKey.wrapped(), context);
      return new GeneratedDataKey(dataKey.dataKey().copy().orElseThrow(), wrappedTwice);
    }
  }

  private WrappedKey wrapAgain(WrappedKey wrappedOnce, EncryptionContext context)
      throws KmsException {
    String blob = sealOuterLayer(wrappedOnce.blob(), context.canonicalBytes());
    blobCache.get(new CacheKey(blob, context)).set(wrappedOnce.blob());
    return new WrappedKey(wrappedOnce.keyId(), wrappedOnce.keyVersion(), blob);
  }

  @Override
  public DataKey unwrap(WrappedKey wrapped, EncryptionContext context) throws KmsException {
    return delegate.unwrap(
        new WrappedKey(wrapped.keyId(), wrapped.keyVersion(), innerBlob(wrapped, context)),
        context);
  }

  @Override
  public void confirm(WrappedKey wrapped, EncryptionContext context) throws KmsException {
    innerBlob(wrapped, context);
  }

  private String innerBlob(WrappedKey wrapped, EncryptionContext context) throws KmsException {
    CacheKey key = new CacheKey(wrapped.blob(), context);
    return blobCache.get(key).get(key);
  }

  private String sealOuterLayer(String blob, byte[] context) throws KmsException {
    String text = masterKey.seal(Base64.getDecoder().decode(blob), context);
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII));
  }

  /**
   * Decrypts a wrapped key with the {@link ExternalMasterKey}. A blob that was not encrypted with
   * it, or is malformed, is returned unchanged.
   */
  private String openOuterLayer(String blob, byte[] context) throws KmsException {
    byte[] text;
    try {
      text = Base64.getDecoder().decode(blob);
    } catch (IllegalArgumentException e) {
      return blob;
    }
    return ExternalMasterKey.isCiphertext(text)
        ? Base64.getEncoder()
            .encodeToString(masterKey.open(new String(text, StandardCharsets.US_ASCII), context))
        : blob;
  }

  @Override
  public boolean isUsable(KeyId keyId, int version) {
    return delegate.isUsable(keyId, version);
  }

  @Override
  public KeyDescription change(TaskMessage.ChangeKey task) throws KmsException {
    return delegate.change(task);
  }

  @Override
  public List<KeyDescription> list() throws KmsException {
    return delegate.list();
  }
}
