package io.sealift.agent.kms;

import io.sealift.agent.envelope.DataKey;
import io.sealift.model.AccountId;
import io.sealift.model.KeyReference;
import io.sealift.protocol.message.WrappedKey;

/**
 * Wraps and unwraps data keys with the keys of one region, which never leave the key service.
 * {@code KeyWrapperContract} and {@code KmsContract} test these rules:
 *
 * <ul>
 *   <li>Only an enabled key wraps or unwraps. A customer key wraps only for its owner; other
 *       accounts get {@code KEY_FOREIGN}. Unwrapping does not check the account: whether a caller
 *       may read the snapshot was decided before.
 *   <li>A wrapped key opens only with the context that it was wrapped in. Otherwise the call fails
 *       with {@code KEY_NOT_FOUND}, without telling which part did not match.
 * </ul>
 *
 * Safe for use by many threads.
 */
public interface KeyWrapper {
  /** Returns a view of this wrapper that writes the given context into its audit records. */
  KeyWrapper on(KeyAuditContext auditContext);

  /** Returns the same wrapper without a cache: each call asks the key service and is audited. */
  default KeyWrapper uncached() {
    return this;
  }

  /**
   * Creates a data key and wraps it. The caller must close the pair.
   *
   * @throws KmsException with {@code KEY_NOT_FOUND}, {@code KEY_FOREIGN}, {@code KEY_DISABLED} or
   *     {@code KEY_PENDING_DELETION} if the caller cannot use the key, or {@code
   *     KEY_SERVICE_UNAVAILABLE} if a retry may help
   */
  GeneratedDataKey generateDataKey(KeyReference key, AccountId caller, EncryptionContext context)
      throws KmsException;

  /**
   * Unwraps a data key. The caller must close it.
   *
   * @throws KmsException with {@code KEY_NOT_FOUND} if the key, its version or the context does not
   *     match, {@code KEY_DISABLED}, {@code KEY_PENDING_DELETION}, or {@code
   *     KEY_SERVICE_UNAVAILABLE} if a retry may help
   */
  DataKey unwrap(WrappedKey wrapped, EncryptionContext context) throws KmsException;

  /**
   * Checks that the external master key, if any, still opens this wrapped key. Holders of a data
   * key call it before each read. It is cheap, and writes no audit record.
   *
   * @throws KmsException with {@code KEY_NOT_FOUND} if it does not, or {@code
   *     KEY_SERVICE_UNAVAILABLE} in an outage of Vault
   */
  default void confirm(WrappedKey wrapped, EncryptionContext context) throws KmsException {}
}
