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
  private static final Duration KEPT = Duration.ofMinutes(1);
  private static final int MAX_BLOBS = 100_000;

  private record CacheKey(String blob, EncryptionContext context) {}

  /**
   * A cache entry for a doubly wrapped key, after the outer layer ({@link ExternalMasterKey}) has
   * been decrypted. The entry's lock lets concurrent threads share one decryption request.
   */
  private final class CachedWrappedKey {
    private String blob = "";
    private Instant until = Instant.MIN;

    synchronized void keep(String opened) {
      blob = opened;
      until = clock.instant().plus(KEPT);
    }

    synchronized String get(CacheKey name) throws KmsException {
      // Bypass the cache while Vault is unavailable, so that all keys fail together. Otherwise a
      // copy could get its own key but not the older version's, and would transfer whole blocks.
      if (outer.isUnavailable() || !clock.instant().isBefore(until)) {
        keep(opened(name.blob(), name.context().canonicalBytes()));
      }
      return blob;
    }
  }

  private final Kms inner;
  private final ExternalMasterKey outer;
  private final InstantSource clock;
  private final LoadingCache<CacheKey, CachedWrappedKey> blobs;

  /** Decorates {@code inner}. The clock must be monotonic. */
  public DoubleWrappingKms(Kms inner, ExternalMasterKey outer, InstantSource clock) {
    this.inner = inner;
    this.outer = outer;
    this.clock = clock;
    this.blobs =
        Caffeine.newBuilder()
            .ticker(() -> TimeUnit.MILLISECONDS.toNanos(clock.millis()))
            .maximumSize(MAX_BLOBS)
            .expireAfterAccess(KEPT)
            .executor(Runnable::run)
            .build(name -> new CachedWrappedKey());
  }

  @Override
  public GeneratedDataKey generateDataKey(
      KeyReference key, AccountId caller, EncryptionContext context) throws KmsException {
    try (GeneratedDataKey pair = inner.generateDataKey(key, caller, context)) {
      WrappedKey twice = wrappedAgain(pair.wrapped(), context);
      return new GeneratedDataKey(pair.dataKey().copy().orElseThrow(), twice);
    }
  }

  private WrappedKey wrappedAgain(WrappedKey once, EncryptionContext context) throws KmsException {
    String blob = sealed(once.blob(), context.canonicalBytes());
    blobs.get(new CacheKey(blob, context)).keep(once.blob());
    return new WrappedKey(once.keyId(), once.keyVersion(), blob);
  }

  @Override
  public DataKey unwrap(WrappedKey wrapped, EncryptionContext context) throws KmsException {
    return inner.unwrap(
        new WrappedKey(wrapped.keyId(), wrapped.keyVersion(), innerBlob(wrapped, context)),
        context);
  }

  @Override
  public void confirm(WrappedKey wrapped, EncryptionContext context) throws KmsException {
    innerBlob(wrapped, context);
  }

  private String innerBlob(WrappedKey wrapped, EncryptionContext context) throws KmsException {
    CacheKey name = new CacheKey(wrapped.blob(), context);
    return blobs.get(name).get(name);
  }

  private String sealed(String blob, byte[] context) throws KmsException {
    String text = outer.seal(Base64.getDecoder().decode(blob), context);
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII));
  }

  /**
   * Decrypts a wrapped key with the {@link ExternalMasterKey}. A blob that was not encrypted with
   * it, or is malformed, is returned unchanged.
   */
  private String opened(String blob, byte[] context) throws KmsException {
    byte[] text;
    try {
      text = Base64.getDecoder().decode(blob);
    } catch (IllegalArgumentException e) {
      return blob;
    }
    return ExternalMasterKey.hasSealed(text)
        ? Base64.getEncoder()
            .encodeToString(outer.open(new String(text, StandardCharsets.US_ASCII), context))
        : blob;
  }

  @Override
  public boolean isUsable(KeyId keyId, int version) {
    return inner.isUsable(keyId, version);
  }

  @Override
  public KeyDescription change(TaskMessage.ChangeKey task) throws KmsException {
    return inner.change(task);
  }

  @Override
  public List<KeyDescription> list() throws KmsException {
    return inner.list();
  }
}
