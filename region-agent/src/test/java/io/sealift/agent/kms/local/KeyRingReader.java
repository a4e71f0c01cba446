package io.sealift.agent.kms.local;

import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.kms.EncryptionContext;
import io.sealift.agent.kms.GeneratedDataKey;
import io.sealift.agent.kms.KeyAuditContext;
import io.sealift.agent.kms.KeyWrapper;
import io.sealift.agent.kms.KmsException;
import io.sealift.model.AccountId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.WrappedKey;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Map;
import java.util.stream.Collectors;

/** Unwraps data keys with a ring's file, even if its keys are disabled. It never writes. */
public record KeyRingReader(KeyRingLocator locator) implements KeyWrapper {
  @Override
  public KeyWrapper on(KeyAuditContext auditContext) {
    return this;
  }

  @Override
  public GeneratedDataKey generateDataKey(
      KeyReference key, AccountId caller, EncryptionContext context) {
    throw new UnsupportedOperationException();
  }

  @Override
  public DataKey unwrap(WrappedKey wrapped, EncryptionContext context) throws KmsException {
    String blob = wrapped.blob();
    if (wrapped.needsVault()) {
      String sealed = new String(Base64.getDecoder().decode(blob), StandardCharsets.US_ASCII);
      blob =
          Base64.getEncoder()
              .encodeToString(
                  locator.masterKey().orElseThrow().open(sealed, context.canonicalBytes()));
    }
    return new PersistentKeyRing(locator, new SecureRandom())
        .read()
        .require(wrapped.keyId())
        .open(wrapped.keyVersion(), blob, context.canonicalBytes())
        .map(DataKey::takeOwnershipOf)
        .orElseThrow(
            () -> new KmsException(FailureCode.KEY_NOT_FOUND, "another key has wrapped it"));
  }

  /** Returns the state of each key in the ring's file. */
  public Map<KeyId, KeyState> states() throws KmsException {
    return new PersistentKeyRing(locator, new SecureRandom())
        .read().keys().stream()
            .map(KeyRing.Entry::key)
            .collect(Collectors.toMap(LocalKey::keyId, LocalKey::state));
  }
}
