package io.sealift.agent.kms;

import io.sealift.agent.envelope.DataKey;
import io.sealift.copy.AccountId;
import io.sealift.copy.KeyId;
import io.sealift.copy.KeyReference;
import io.sealift.protocol.KeyDescription;
import io.sealift.protocol.KeyUse;
import io.sealift.protocol.TaskMessage;
import io.sealift.protocol.WrappedKey;
import java.util.List;

/**
 * The key service of one region. Its keys (KEK) never leave it; callers receive only data keys.
 *
 * <p>{@code KmsContract} tests these rules:
 *
 * <ul>
 *   <li>Only an enabled key wraps or unwraps. A customer key wraps only for its owner; other
 *       accounts get {@code KEY_FOREIGN}. Unwrapping does not check the account: whether a caller
 *       may read the snapshot was decided before.
 *   <li>The region's default key and service key are created with the key ring. They have no owner.
 *       Every account can use them, and none can change them.
 *   <li>A wrapped key opens only with the context that it was wrapped in. Otherwise the call fails
 *       with {@code KEY_NOT_FOUND}, without telling which part did not match.
 *   <li>A successful change is durable, and all agents of the region see it at their next call.
 * </ul>
 *
 * Safe for use by many threads.
 */
public interface Kms {
  /**
   * Returns the same key service for this work. Implementations that keep no records ignore the
   * work.
   */
  default Kms on(KeyWork work) {
    return this;
  }

  /** Creates a data key and wraps it. The caller must close the pair. */
  DataKeyPair generateDataKey(KeyReference key, AccountId caller, EncryptionContext context)
      throws KmsException;

  WrappedKey wrap(KeyReference key, AccountId caller, EncryptionContext context, DataKey dataKey)
      throws KmsException;

  /** Unwraps a data key. The caller must close it. */
  DataKey unwrap(WrappedKey wrapped, EncryptionContext context) throws KmsException;

  /**
   * Creates a customer key or changes its state, and returns its new description. Creating a key
   * that already exists for the same account changes nothing. Repeating a task changes nothing
   * either, however late it comes.
   */
  KeyDescription change(TaskMessage.ChangeKey task) throws KmsException;

  /**
   * Encrypts a caller's own bytes, at most 6 KiB, with the newest version of one of the caller's
   * keys.
   */
  KeyUse.Sealed seal(KeyId keyId, AccountId caller, byte[] plain, String context)
      throws KmsException;

  /** Decrypts the result of {@link #seal} for the same caller and context. */
  byte[] open(KeyUse.Sealed sealed, AccountId caller, String context) throws KmsException;

  /** Describes all keys, in the order of their ids. */
  List<KeyDescription> list() throws KmsException;
}
