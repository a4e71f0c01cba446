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
  private record CacheKey(WrappedKey wrapped, EncryptionContext context, String cacheScope) {}

  private final KeyWrapper delegate;
  private final KeyCatalog catalog;
  private final DataKeyCache<CacheKey> cache;
  private final String cacheScope;

  public CachingKeyWrapper(KeyWrapper delegate, KeyCatalog catalog, Time clock) {
    this(delegate, catalog, DataKeyCache.expiringAfterAccess(clock), "");
  }

  private CachingKeyWrapper(
      KeyWrapper delegate, KeyCatalog catalog, DataKeyCache<CacheKey> cache, String cacheScope) {
    this.delegate = delegate;
    this.catalog = catalog;
    this.cache = cache;
    this.cacheScope = cacheScope;
  }

  /**
   * Returns the data key cache, which is shared with all wrappers returned by {@link #on}. The
   * creator of the original wrapper must close the cache.
   */
  public DataKeyCache<?> cache() {
    return cache;
  }

  @Override
  public KeyWrapper on(KeyAuditContext auditContext) {
    String scope =
        auditContext
            .job()
            .map(CopyJobId::value)
            .orElse(auditContext.purpose() + " " + auditContext.account());
    return new CachingKeyWrapper(delegate.on(auditContext), catalog, cache, scope);
  }

  @Override
  public KeyWrapper uncached() {
    return delegate;
  }

  @Override
  public GeneratedDataKey generateDataKey(
      KeyReference key, AccountId caller, EncryptionContext context) throws KmsException {
    return delegate.generateDataKey(key, caller, context);
  }

  @Override
  public DataKey unwrap(WrappedKey wrapped, EncryptionContext context) throws KmsException {
    CacheKey key = new CacheKey(wrapped, context, cacheScope);
    DataKeyCache.KeyLoader<KmsException> loader = () -> delegate.unwrap(wrapped, context);
    // If the key is not usable, bypass the cache and let the key service refuse the call, so that
    // the reason is exact and is in the audit log.
    return catalog.isUsable(wrapped.keyId(), wrapped.keyVersion()) && isConfirmed(wrapped, context)
        ? cache.get(key, loader)
        : cache.reload(key, loader);
  }

  @Override
  public void confirm(WrappedKey wrapped, EncryptionContext context) throws KmsException {
    delegate.confirm(wrapped, context);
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
