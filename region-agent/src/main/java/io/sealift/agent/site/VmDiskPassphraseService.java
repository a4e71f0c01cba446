package io.sealift.agent.site;

import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.kms.EncryptionContext;
import io.sealift.agent.kms.GeneratedDataKey;
import io.sealift.agent.kms.KeyAuditContext;
import io.sealift.agent.kms.Kms;
import io.sealift.agent.kms.KmsException;
import io.sealift.model.AccountId;
import io.sealift.model.KeyReference;
import io.sealift.model.TraceParent;
import io.sealift.protocol.api.KeyJson;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.view.HostAccessKey;
import io.sealift.protocol.view.HostApi.DiskKey;
import io.sealift.protocol.view.HostApi.DiskPassphrase;
import io.sealift.protocol.view.HostApi.NewDiskKey;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * Creates and unwraps the passphrases of VM disks. The wrapping key must be enabled in both the
 * site's view and the key ring, because either may be out of date. Thread-safe.
 */
public record VmDiskPassphraseService(HostAuthorizer authorizer, Kms kms) {

  private static final String SERVICE = "service";

  /**
   * Creates a passphrase for a VM's disk, and wraps it with the chosen key.
   *
   * @throws RefusedException with {@code OUT_OF_SCOPE} for an image outside the caller's scope,
   *     {@code NO_SUCH_KEY}, {@code KEY_NOT_ENABLED}, {@code KEY_DISABLED} or {@code
   *     KEY_PENDING_DELETION} for an unusable key, or {@code UNAVAILABLE} in an outage
   */
  public DiskPassphrase create(HostAccessKey accessKey, NewDiskKey request, TraceParent trace) {
    List<KeyJson> keys = keysFor(accessKey, request.owner(), request.name());
    KeyReference key = resolve(keys, accessKey.account(), request.key());
    EncryptionContext context =
        EncryptionContext.ofPassphrase(
            authorizer.region(),
            accessKey.account(),
            request.diskId(),
            request.owner(),
            request.name());
    try (GeneratedDataKey dataKey =
        auditedKms(accessKey, trace).generateDataKey(key, accessKey.account(), context)) {
      DiskKey wrapped =
          new DiskKey(request.diskId(), request.owner(), request.name(), dataKey.wrapped());
      return passphrase(dataKey.dataKey(), wrapped, keys);
    } catch (KmsException e) {
      throw toRefusal(e, RefusedException.conflict("key", String.valueOf(e.getMessage())));
    }
  }

  /**
   * Unwraps the passphrase of a VM's disk. This also works after the disk's image was deleted.
   *
   * @throws RefusedException with {@code MALFORMED_CIPHERTEXT} if the wrapped key does not belong
   *     to this disk; otherwise as {@link #create} does
   */
  public DiskPassphrase unwrap(HostAccessKey accessKey, DiskKey disk, TraceParent trace) {
    List<KeyJson> keys = keysFor(accessKey, disk.owner(), disk.name());
    // Accept a key that is not in the view: after a restore of the head office, the ring may have a
    // key that the view lacks.
    Optional<KeyJson> key = byId(keys, disk.wrappedKey().keyId().value());
    if (key.flatMap(KeyJson::owner)
        .filter(owner -> !owner.equals(accessKey.account()))
        .isPresent()) {
      throw noSuchKey(disk.wrappedKey().keyId().value());
    }
    key.ifPresent(VmDiskPassphraseService::requireEnabled);
    EncryptionContext context =
        EncryptionContext.ofPassphrase(
            authorizer.region(), accessKey.account(), disk.diskId(), disk.owner(), disk.name());
    try (DataKey plaintextKey = auditedKms(accessKey, trace).unwrap(disk.wrappedKey(), context)) {
      return passphrase(plaintextKey, disk, keys);
    } catch (KmsException e) {
      throw toRefusal(e, new RefusedException(RefusalReason.MALFORMED_CIPHERTEXT, "wrappedKey"));
    }
  }

  /**
   * Returns the descriptions of the keys in the site's view. Refuses the request unless the scope
   * of the caller's access key covers the image {@code owner/name}.
   */
  private List<KeyJson> keysFor(HostAccessKey accessKey, AccountId owner, String name) {
    HostAuthorizer.Rights rights = authorizer.requireRights(accessKey);
    if (!name.matches("[^/]{1,256}")) {
      throw RefusedException.invalid("name", "must be the name of an image");
    }
    if (!rights.key().covers(owner, name)) {
      throw new RefusedException(
          RefusalReason.OUT_OF_SCOPE, "", "use " + String.join(", ", rights.key().images()));
    }
    return rights.view().keys();
  }

  private static KeyReference resolve(List<KeyJson> keys, AccountId account, String keyName) {
    if (keyName.equals(SERVICE) || keyName.equals(KeyReference.SERVICE.value())) {
      return KeyReference.SERVICE;
    }
    if (keyName.equals("default")) {
      throw RefusedException.invalid("key", "must be one of your keys, or service");
    }
    List<KeyJson> accountKeys =
        keys.stream().filter(key -> key.owner().equals(Optional.of(account))).toList();
    String alias = keyName.startsWith("alias/") ? keyName : "alias/" + keyName;
    KeyJson key =
        byId(accountKeys, keyName)
            .or(() ->
                accountKeys.stream()
                    .filter(candidate -> candidate.aliases().contains(alias))
                    .findFirst())
            .orElseThrow(() -> noSuchKey(keyName));
    requireEnabled(key);
    return KeyReference.of(key.keyId());
  }

  private static Optional<KeyJson> byId(List<KeyJson> keys, String id) {
    return keys.stream().filter(key -> key.keyId().value().equals(id)).findFirst();
  }

  private static void requireEnabled(KeyJson key) {
    if (key.state() != KeyState.ENABLED) {
      String state =
          (key.state() == KeyState.PENDING_DELETION ? KeyState.PENDING_DELETION : KeyState.DISABLED)
              .description();
      throw new RefusedException(RefusalReason.KEY_NOT_ENABLED, "key", key.name(), state);
    }
  }

  private static RefusedException noSuchKey(String keyName) {
    return new RefusedException(RefusalReason.NO_SUCH_KEY, "key", "there is no key " + keyName);
  }

  private Kms auditedKms(HostAccessKey accessKey, TraceParent trace) {
    return kms.on(
        new KeyAuditContext(
            "vm-disk",
            Optional.of(accessKey.account()),
            Optional.empty(),
            Optional.empty(),
            Optional.of(trace)));
  }

  private static DiskPassphrase passphrase(
      DataKey plaintextKey, DiskKey wrapped, List<KeyJson> keys) {
    String id = wrapped.wrappedKey().keyId().value();
    return new DiskPassphrase(
        plaintextKey.withBytes(Base64.getEncoder()::encodeToString),
        byId(keys, id).map(KeyJson::name).orElse(id),
        wrapped);
  }

  private RefusedException toRefusal(KmsException failure, RefusedException notFound) {
    return switch (failure.code()) {
      case KEY_DISABLED -> new RefusedException(RefusalReason.KEY_DISABLED, "key");
      case KEY_PENDING_DELETION -> new RefusedException(RefusalReason.KEY_PENDING_DELETION, "key");
      case KEY_NOT_FOUND, KEY_FOREIGN -> notFound;
      default ->
          RefusedException.unavailable(
              "",
              "the keys of region %s cannot be used now; run 'sealift doctor' on its agent's machine"
                  .formatted(authorizer.region()));
    };
  }
}
