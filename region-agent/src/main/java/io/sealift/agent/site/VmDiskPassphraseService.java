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
public record VmDiskPassphraseService(HostAuthorizer access, Kms kms) {

  private static final String SERVICE = "service";

  /**
   * Creates a passphrase for a VM's disk, and wraps it with the chosen key.
   *
   * @throws RefusedException with {@code OUT_OF_SCOPE} for an image outside the caller's scope,
   *     {@code NO_SUCH_KEY}, {@code KEY_NOT_ENABLED}, {@code KEY_DISABLED} or {@code
   *     KEY_PENDING_DELETION} for an unusable key, or {@code UNAVAILABLE} in an outage
   */
  public DiskPassphrase create(HostAccessKey caller, NewDiskKey wanted, TraceParent trace) {
    List<KeyJson> keys = keysFor(caller, wanted.owner(), wanted.name());
    KeyReference key = resolve(keys, caller.account(), wanted.key());
    EncryptionContext context =
        EncryptionContext.ofPassphrase(
            access.region(), caller.account(), wanted.diskId(), wanted.owner(), wanted.name());
    try (GeneratedDataKey pair =
        kms(caller, trace).generateDataKey(key, caller.account(), context)) {
      DiskKey wrapped = new DiskKey(wanted.diskId(), wanted.owner(), wanted.name(), pair.wrapped());
      return passphrase(pair.dataKey(), wrapped, keys);
    } catch (KmsException e) {
      throw refused(e, RefusedException.conflict("key", String.valueOf(e.getMessage())));
    }
  }

  /**
   * Unwraps the passphrase of a VM's disk. This also works after the disk's image was deleted.
   *
   * @throws RefusedException with {@code MALFORMED_CIPHERTEXT} if the wrapped key does not belong
   *     to this disk; otherwise as {@link #create} does
   */
  public DiskPassphrase unwrap(HostAccessKey caller, DiskKey disk, TraceParent trace) {
    List<KeyJson> keys = keysFor(caller, disk.owner(), disk.name());
    // Accept a key that is not in the view: after a restore of the head office, the ring may have a
    // key that the view lacks.
    Optional<KeyJson> key = byId(keys, disk.wrappedKey().keyId().value());
    if (key.flatMap(KeyJson::owner).filter(owner -> !owner.equals(caller.account())).isPresent()) {
      throw noKey(disk.wrappedKey().keyId().value());
    }
    key.ifPresent(VmDiskPassphraseService::requireEnabled);
    EncryptionContext context =
        EncryptionContext.ofPassphrase(
            access.region(), caller.account(), disk.diskId(), disk.owner(), disk.name());
    try (DataKey plain = kms(caller, trace).unwrap(disk.wrappedKey(), context)) {
      return passphrase(plain, disk, keys);
    } catch (KmsException e) {
      throw refused(e, new RefusedException(RefusalReason.MALFORMED_CIPHERTEXT, "wrappedKey"));
    }
  }

  /**
   * Returns the descriptions of the keys in the site's view. Refuses the request unless the scope
   * of the caller's access key covers the image {@code owner/name}.
   */
  private List<KeyJson> keysFor(HostAccessKey caller, AccountId owner, String name) {
    HostAuthorizer.Rights rights = access.require(caller);
    if (!name.matches("[^/]{1,256}")) {
      throw RefusedException.invalid("name", "must be the name of an image");
    }
    if (!rights.key().covers(owner, name)) {
      throw new RefusedException(
          RefusalReason.OUT_OF_SCOPE, "", "use " + String.join(", ", rights.key().images()));
    }
    return rights.view().keys();
  }

  private static KeyReference resolve(List<KeyJson> keys, AccountId account, String given) {
    if (given.equals(SERVICE) || given.equals(KeyReference.SERVICE.value())) {
      return KeyReference.SERVICE;
    }
    if (given.equals("default")) {
      throw RefusedException.invalid("key", "must be one of your keys, or service");
    }
    List<KeyJson> own =
        keys.stream().filter(key -> key.owner().equals(Optional.of(account))).toList();
    String alias = given.startsWith("alias/") ? given : "alias/" + given;
    KeyJson key =
        byId(own, given)
            .or(() -> own.stream().filter(each -> each.aliases().contains(alias)).findFirst())
            .orElseThrow(() -> noKey(given));
    requireEnabled(key);
    return KeyReference.of(key.keyId());
  }

  private static Optional<KeyJson> byId(List<KeyJson> keys, String id) {
    return keys.stream().filter(key -> key.keyId().value().equals(id)).findFirst();
  }

  private static void requireEnabled(KeyJson key) {
    if (!key.state().is(KeyState.ENABLED)) {
      String state =
          (key.state().is(KeyState.PENDING_DELETION)
                  ? KeyState.PENDING_DELETION
                  : KeyState.DISABLED)
              .words();
      throw new RefusedException(RefusalReason.KEY_NOT_ENABLED, "key", key.name(), state);
    }
  }

  private static RefusedException noKey(String given) {
    return new RefusedException(RefusalReason.NO_SUCH_KEY, "key", "there is no key " + given);
  }

  private Kms kms(HostAccessKey caller, TraceParent trace) {
    return kms.on(
        new KeyAuditContext(
            "vm-disk",
            Optional.of(caller.account()),
            Optional.empty(),
            Optional.empty(),
            Optional.of(trace)));
  }

  private static DiskPassphrase passphrase(DataKey plain, DiskKey wrapped, List<KeyJson> keys) {
    String id = wrapped.wrappedKey().keyId().value();
    return new DiskPassphrase(
        plain.withBytes(Base64.getEncoder()::encodeToString),
        byId(keys, id).map(KeyJson::name).orElse(id),
        wrapped);
  }

  private RefusedException refused(KmsException failure, RefusedException notFound) {
    return switch (failure.code()) {
      case KEY_DISABLED -> new RefusedException(RefusalReason.KEY_DISABLED, "key");
      case KEY_PENDING_DELETION -> new RefusedException(RefusalReason.KEY_PENDING_DELETION, "key");
      case KEY_NOT_FOUND, KEY_FOREIGN -> notFound;
      default ->
          RefusedException.unavailable(
              "",
              "the keys of region %s cannot be used now; run 'sealift doctor' on its agent's machine"
                  .formatted(access.region()));
    };
  }
}
