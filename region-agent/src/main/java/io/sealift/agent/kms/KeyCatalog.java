package io.sealift.agent.kms;

import io.sealift.model.KeyId;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.TaskMessage;
import java.util.List;

/**
 * Manages the keys of one region, with their owners and states. {@code KmsContract} tests these
 * rules:
 *
 * <ul>
 *   <li>The region's default key and service key are created with the key ring. They have no owner.
 *       Every account can use them, and none can change them.
 *   <li>A successful change is durable, and all agents of the region see it at their next call.
 * </ul>
 *
 * Safe for use by many threads.
 */
public interface KeyCatalog {
  /** Returns a view of this catalogue that writes the given context into its audit records. */
  KeyCatalog on(KeyAuditContext auditContext);

  /**
   * Whether this version of the key exists and is enabled now. False if that is not known. Must be
   * cheap, because it is asked before each use of a cached data key.
   */
  boolean isUsable(KeyId keyId, int version);

  /**
   * Creates a customer key or changes its state, and returns its new description. Creating a key
   * that already exists for the same account changes nothing. Repeating a task changes nothing
   * either, however late it comes.
   *
   * @throws KmsException with {@code KEY_NOT_FOUND}, {@code KEY_FOREIGN} or {@code
   *     KEY_PENDING_DELETION} if the key does not allow the change, {@code QUOTA_EXCEEDED} if the
   *     key ring is full, or {@code KEY_SERVICE_UNAVAILABLE} if the ring cannot be used now
   */
  KeyDescription change(TaskMessage.ChangeKey task) throws KmsException;

  /**
   * Describes all keys, in the order of their ids.
   *
   * @throws KmsException with {@code KEY_SERVICE_UNAVAILABLE} if the key ring cannot be read
   */
  List<KeyDescription> list() throws KmsException;
}
