package io.sealift.agent.kms.local;

import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.kms.EncryptionContext;
import io.sealift.agent.kms.GeneratedDataKey;
import io.sealift.agent.kms.Kms;
import io.sealift.agent.kms.KmsException;
import io.sealift.model.AccountId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.TaskId;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyRotation;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import io.sealift.protocol.message.WrappedKey;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The key service of one region, with a key ring that all its agents share. Safe for use by many
 * threads, and by many processes on one machine or on a file system with working locks.
 */
public final class LocalKms implements Kms {
  private static final int DEFAULT_DELETION_DAYS = 30;
  private static final int MIN_DELETION_DAYS = 7;
  private static final int MAX_DELETION_DAYS = 366;

  private final RegionId region;
  private final RegionKeyRing keyRing;
  private final InstantSource clock;
  private final SecureRandom random;
  private final Map<TaskId, LocalKey> unsavedWithdrawals = new ConcurrentHashMap<>();

  /**
   * Creates a key service that uses the keys in {@code keyRing}. Its calls fail while the stored
   * ring is missing, or is not the one accepted for the region.
   */
  public LocalKms(RegionKeyRing keyRing, InstantSource clock, SecureRandom random) {
    this.region = keyRing.region();
    this.keyRing = keyRing;
    this.clock = clock;
    this.random = random;
  }

  @Override
  public GeneratedDataKey generateDataKey(
      KeyReference key, AccountId caller, EncryptionContext context) throws KmsException {
    DataKey dataKey = DataKey.generate(random);
    boolean handedOver = false;
    try {
      GeneratedDataKey generated =
          new GeneratedDataKey(dataKey, wrap(key, caller, context, dataKey));
      handedOver = true;
      return generated;
    } finally {
      if (!handedOver) {
        dataKey.close();
      }
    }
  }

  /**
   * Wraps a data key with the newest version of a key.
   *
   * @throws KmsException with the same codes as {@link #generateDataKey}
   */
  public WrappedKey wrap(
      KeyReference reference, AccountId caller, EncryptionContext context, DataKey dataKey)
      throws KmsException {
    requireOwnRegion(context);
    KeyRing.Entry entry =
        keyRing
            .forSealing()
            .find(reference)
            .orElseThrow(() ->
                new KmsException(
                    FailureCode.KEY_NOT_FOUND,
                    "no key %s in region %s".formatted(reference, region)));
    LocalKey key = entry.key();
    key.requireUsableBy(caller);
    requireEnabled(key);
    keyRing.requireAllVersions(key.keyId());
    KeyWrapCipher cipher = entry.cipher(entry.currentVersion());
    byte[] contextBytes = context.canonicalBytes();
    return new WrappedKey(
        key.keyId(),
        entry.currentVersion(),
        dataKey.withBytes(bytes -> cipher.seal(bytes, contextBytes, random)));
  }

  @Override
  public DataKey unwrap(WrappedKey wrapped, EncryptionContext context) throws KmsException {
    requireOwnRegion(context);
    if (wrapped.needsVault()) {
      throw new KmsException(
          FailureCode.KEY_NOT_FOUND,
          "Vault protects %s: give the agents the region's keys.vault settings"
              .formatted(context.resource()));
    }
    KeyRing.Entry entry = keyRing.current().require(wrapped.keyId());
    requireEnabled(entry.key());
    return entry
        .open(wrapped.keyVersion(), wrapped.blob(), context.canonicalBytes())
        .map(DataKey::takeOwnershipOf)
        .orElseThrow(() ->
            new KmsException(
                FailureCode.KEY_NOT_FOUND,
                "cannot unwrap the data key of %s: not wrapped by key %s for it"
                    .formatted(context.resource(), wrapped.keyId())));
  }

  @Override
  public KeyDescription change(TaskMessage.ChangeKey task) throws KmsException {
    boolean willBeRetried = false;
    try {
      return apply(task);
    } catch (KmsException e) {
      willBeRetried = e.isUnwritable();
      throw e;
    } finally {
      if (!willBeRetried) {
        unsavedWithdrawals.remove(task.head().taskId());
      }
    }
  }

  private KeyDescription apply(TaskMessage.ChangeKey task) throws KmsException {
    KeyId keyId = task.keyId();
    if (task.action() == KeyAction.CREATE) {
      return create(task);
    }
    requireDescription(task.description());
    requireInterval(task.rotationSeconds());
    Instant now = clock.instant();
    Instant deletionAt = now.plus(waitingPeriod(task.deletionDays()));
    KeyRing updatedRing =
        keyRing.change(ring -> {
          KeyRing.Entry entry = ring.require(keyId);
          LocalKey key = entry.key();
          key.requireOwnedBy(task.account());
          if (key.hasApplied(task.head().taskId())) {
            return ring;
          }
          LocalKey updatedKey =
              switch (task.action()) {
                case CREATE -> key;
                case ENABLE -> key.enabled();
                case DISABLE -> key.disabled();
                case SCHEDULE_DELETION -> key.pendingDeletion(deletionAt);
                case CANCEL_DELETION -> key.notPendingDeletion(task.enable());
                case ROTATE -> key.rotated(now);
                case SET_ROTATION -> key.withRotationInterval(task.rotationSeconds(), now);
                case DESCRIBE -> key.withCheckedDescription(task.description());
              };
          if (task.action().withdraws()) {
            unsavedWithdrawals.put(task.head().taskId(), updatedKey);
          }
          return ring.with(
              entry.withKey(updatedKey.changedBy(task.head().taskId()), keyRing.newMaterial()));
        });

    return updatedRing.require(keyId).key().describe(region);
  }

  @Override
  public boolean isUsable(KeyId keyId, int version) {
    try {
      KeyRing.Entry entry = keyRing.readCached().require(keyId);
      requireEnabled(entry.key());
      return entry.hasVersion(version);
    } catch (KmsException e) {
      return false;
    }
  }

  @Override
  public List<KeyDescription> list() throws KmsException {
    return keyRing.current().keys().stream().map(entry -> entry.key().describe(region)).toList();
  }

  /**
   * Throws if the key is disabled or scheduled for deletion, even if that state is not saved in the
   * key ring yet. A restart does not lose an unsaved change, because its task is retried until it
   * is saved.
   */
  private void requireEnabled(LocalKey key) throws KmsException {
    key.requireEnabled();
    unsavedWithdrawals.keySet().removeIf(key::hasApplied);
    for (LocalKey withdrawn : unsavedWithdrawals.values()) {
      if (withdrawn.keyId().equals(key.keyId())) {
        withdrawn.requireEnabled();
      }
    }
  }

  private static void requireDescription(String description) {
    if (description.length() > KeyDescription.MAX_DESCRIPTION_LENGTH) {
      throw new IllegalArgumentException("key description must have at most 8192 characters");
    }
  }

  private static void requireInterval(Optional<Long> seconds) {
    if (seconds.isPresent()
        && (seconds.get() < KeyRotation.MIN_INTERVAL_SECONDS
            || seconds.get() > KeyRotation.MAX_INTERVAL_SECONDS)) {
      throw new IllegalArgumentException(
          "rotation interval must be 7 to 730 days, not %d s".formatted(seconds.get()));
    }
  }

  private KeyDescription create(TaskMessage.ChangeKey task) throws KmsException {
    KeyId keyId = task.keyId();
    AccountId account = task.account();
    requireDescription(task.description());
    requireInterval(task.rotationSeconds());
    Instant now = clock.instant();
    KeyRing updatedRing =
        keyRing.change(ring -> {
          if (ring.destroyed().contains(keyId)) {
            throw new KmsException(
                FailureCode.KEY_NOT_FOUND, "key %s was deleted".formatted(keyId));
          }
          Optional<KeyRing.Entry> existing = ring.find(keyId);
          if (existing.isPresent()) {
            existing.get().key().requireOwnedBy(account);
            return ring;
          }
          return ring.with(
              new KeyRing.Entry(
                  LocalKey.ofCustomer(keyId, account, task.description(), now)
                      .withRotationInterval(task.rotationSeconds(), now),
                  List.of(keyRing.newMaterial())));
        });
    return updatedRing.require(keyId).key().describe(region);
  }

  private static Duration waitingPeriod(Optional<Integer> days) {
    int waitingDays = days.orElse(DEFAULT_DELETION_DAYS);
    if (waitingDays < MIN_DELETION_DAYS || waitingDays > MAX_DELETION_DAYS) {
      throw new IllegalArgumentException("waiting period must be 7 to 366 days: " + waitingDays);
    }
    return Duration.ofDays(waitingDays);
  }

  private void requireOwnRegion(EncryptionContext context) throws KmsException {
    if (!context.region().equals(region)) {
      throw new KmsException(
          FailureCode.KEY_NOT_FOUND,
          "keys of region %s cannot be used for region %s".formatted(region, context.region()));
    }
  }
}
