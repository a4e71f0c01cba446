package io.sealift.coordinator.alibaba.kms;

import io.sealift.coordinator.alibaba.rpc.ResponseFields;
import io.sealift.coordinator.state.KeyAttributes;
import io.sealift.model.AccountId;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyRotation;
import io.sealift.protocol.message.KeyState;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.UUID;

/** Converts a key to the response fields of the KMS API. */
final class KeyResponseMapper {
  static final String SPEC = "Aliyun_AES_256";
  static final String USAGE = "ENCRYPT/DECRYPT";
  static final String PROTECTION_LEVEL = "SOFTWARE";

  private KeyResponseMapper() {}

  static ResponseFields metadata(KeyDescription key, KeyAttributes attributes) {
    String owner = key.owner().map(AccountId::value).orElse("");
    ResponseFields fields =
        new ResponseFields()
            .put("KeyId", key.keyId().value())
            .put("Arn", arn(key))
            .put("KeyState", state(key.state()))
            .put("KeyUsage", USAGE)
            .put("KeySpec", SPEC)
            .put("Origin", "Aliyun_KMS")
            .put("ProtectionLevel", PROTECTION_LEVEL)
            .put("Description", key.description())
            .put("Creator", owner)
            .put("CreationDate", key.createdAt())
            .put("DeletionProtection", attributes.deletionProtected() ? "Enabled" : "Disabled")
            .put("DeletionProtectionDescription", attributes.protectionDescription().orElse(""))
            .put("MaterialExpireTime", "")
            .put("PrimaryKeyVersion", versionId(key, key.version()));
    KeyRotation rotation = key.rotation().orElse(KeyRotation.NONE);
    fields.put("AutomaticRotation", rotation.nextAt().isPresent() ? "Enabled" : "Disabled");
    rotation
        .intervalSeconds()
        .ifPresent(seconds ->
            fields.put("RotationInterval", RotationInterval.format(seconds, attributes)));
    rotation.nextAt().ifPresent(at -> fields.put("NextRotationDate", at));
    if (!rotation.madeAt().isEmpty()) {
      fields.put("LastRotationDate", versionCreatedAt(key, key.version()));
    }
    return key.deletionAt().map(at -> fields.put("DeleteDate", at)).orElse(fields);
  }

  static String arn(KeyDescription key) {
    return "acs:kms:%s:%s:key/%s"
        .formatted(key.region(), key.owner().map(AccountId::value).orElse(""), key.keyId().value());
  }

  /**
   * Returns the KMS API's id for a key version: a UUID that is derived from the key id and the
   * version number, and so never changes.
   */
  static String versionId(KeyDescription key, int version) {
    String text = key.keyId() + "/" + version;
    return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
  }

  static Instant versionCreatedAt(KeyDescription key, int version) {
    return version == 1
        ? key.createdAt()
        : key.rotation().orElse(KeyRotation.NONE).madeAt().get(version - 2);
  }

  static String state(KeyState state) {
    return switch (state) {
      case ENABLED -> "Enabled";
      case DISABLED -> "Disabled";
      case PENDING_DELETION -> "PendingDeletion";
    };
  }
}
