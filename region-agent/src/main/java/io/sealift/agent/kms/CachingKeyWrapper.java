package io.sealift.agent.kms;

import io.sealift.agent.envelope.DataKey;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.KeyReference;
import io.sealift.protocol.message.WrappedKey;
import io.sealift.runtime.schedule.Time;

/**
 * Unwraps a data key once for each job, however many segments need it. Outside a job, the key is
 * cached per account and purpose. So the audit log has a record for each job, account and purpose
 * that used the key.
 *
 * <p>Before each use, the {@link KeyCatalog} is asked whether the wrapping key is still enabled. So
 * a disabled or deleted key stops all agents at their next segment, as it would without a cache.
 * Safe for use by many threads.
 */
public final class CachingKeyWrapper implements KeyWrapper {
  private record CacheKey(WrappedKey wrapped, EncryptionContext context, String user) {}

  private final KeyWrapper wrapper;
  private final KeyCatalog catalog;
  private final DataKeyCache<CacheKey> cache;
  private final String user;

  public CachingKeyWrapper(KeyWrapper wrapper, KeyCatalog catalog, Time clock) {
    this(wrapper, catalog, DataKeyCache.whileUsed(clock), "");
  }

  private CachingKeyWrapper(
      KeyWrapper wrapper, KeyCatalog catalog, DataKeyCache<CacheKey> cache, String user) {
    this.wrapper = wrapper;
    this.catalog = catalog;
    this.cache = cache;
    this.user = user;
  }

  /**
   * Returns the data key cache, which is shared with all wrappers returned by {@link #on}. The
   * creator of the original wrapper must close the cache.
   */
  public DataKeyCache<?> cache() {
    return cache;
  }

  @Override
  public KeyWrapper on(KeyAuditContext work) {
    String other = work.job().map(CopyJobId::value).orElse(work.purpose() + " " + work.account());
    return new CachingKeyWrapper(wrapper.on(work), catalog, cache, other);
  }

  @Override
  public KeyWrapper uncached() {
    return wrapper;
  }

  @Override
  public GeneratedDataKey generateDataKey(
      KeyReference key, AccountId caller, EncryptionContext context) throws KmsException {
    return wrapper.generateDataKey(key, caller, context);
  }

  @Override
  public DataKey unwrap(WrappedKey wrapped, EncryptionContext context) throws KmsException {
    CacheKey name = new CacheKey(wrapped, context, user);
    DataKeyCache.KeyLoader<KmsException> source = () -> wrapper.unwrap(wrapped, context);
    // If the key is not usable, bypass the cache and let the key service refuse the call, so that
    // the reason is exact and is in the audit log.
    return catalog.isUsable(wrapped.keyId(), wrapped.keyVersion()) && isConfirmed(wrapped, context)
        ? cache.get(name, source)
        : cache.renew(name, source);
  }

  @Override
  public void confirm(WrappedKey wrapped, EncryptionContext context) throws KmsException {
    wrapper.confirm(wrapped, context);
  }

  private boolean isConfirmed(WrappedKey wrapped, EncryptionContext context) {
    try {
      confirm(wrapped, context);
      return true;
    } catch (KmsException e) {
      return false;
    }
  }
}
