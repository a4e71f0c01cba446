package io.sealift.agent.kms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.envelope.DataKey;
import io.sealift.model.AccountId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.WrappedKey;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** The promises of every wrapper, also without a catalogue. Its region is {@link #REGION}. */
public abstract class KeyWrapperContract {
  protected static final RegionId REGION = new RegionId("region-a");
  protected static final AccountId OWNER = new AccountId("owner");
  protected static final AccountId STRANGER = new AccountId("stranger");
  protected static final EncryptionContext CONTEXT =
      new EncryptionContext(REGION, new SnapshotId("s-1"), new SealId("c-1"));

  /** A wrapper with the region's own two keys. */
  protected abstract KeyWrapper wrapper();

  @Test
  void theStorageKeyAndTheServiceKeyAreTwoKeys() throws KmsException {
    KeyWrapper kms = wrapper();

    KeyId storage = wrapOnce(kms, KeyReference.DEFAULT, OWNER).keyId();
    KeyId service = wrapOnce(kms, KeyReference.SERVICE, OWNER).keyId();

    assertThat(storage).isNotEqualTo(service);
  }

  @Test
  void noTwoDataKeysAreAlikeAndNoBlobShowsOne() throws KmsException {
    KeyWrapper kms = wrapper();
    try (GeneratedDataKey dataKey = kms.generateDataKey(KeyReference.DEFAULT, OWNER, CONTEXT);
        GeneratedDataKey other = kms.generateDataKey(KeyReference.DEFAULT, OWNER, CONTEXT)) {

      assertThat(bytesOf(other.dataKey())).isNotEqualTo(bytesOf(dataKey.dataKey()));
      assertThat(HexFormat.of().formatHex(Base64.getDecoder().decode(dataKey.wrapped().blob())))
          .doesNotContain(HexFormat.of().formatHex(bytesOf(dataKey.dataKey())));
    }
  }

  @Test
  void aWrappedKeyOpensOnlyInItsContext() throws KmsException {
    KeyWrapper kms = wrapper();
    WrappedKey wrapped = wrapOnce(kms, KeyReference.DEFAULT, OWNER);
    kms.unwrap(wrapped, CONTEXT).close();

    for (EncryptionContext other :
        List.of(
            new EncryptionContext(REGION, new SnapshotId("s-2"), new SealId("c-1")),
            new EncryptionContext(REGION, new SnapshotId("s-1"), new SealId("c-2")),
            EncryptionContext.ofPassphrase(
                REGION,
                new AccountId("acme"),
                new UUID(0, 1),
                new AccountId("acme"),
                CONTEXT.text()),
            new EncryptionContext(
                new RegionId("region-b"), new SnapshotId("s-1"), new SealId("c-1")))) {
      assertRefused(FailureCode.KEY_NOT_FOUND, () -> kms.unwrap(wrapped, other));
    }
  }

  @Test
  void anotherRegionsContextIsNotWrapped() {
    EncryptionContext foreign =
        new EncryptionContext(new RegionId("region-b"), new SnapshotId("s-1"), new SealId("c-1"));

    assertRefused(
        FailureCode.KEY_NOT_FOUND,
        () -> wrapper().generateDataKey(KeyReference.DEFAULT, OWNER, foreign));
  }

  @Test
  void aWrappedKeyWithAnyByteAlteredDoesNotOpen() throws KmsException {
    KeyWrapper kms = wrapper();
    WrappedKey wrapped = wrapOnce(kms, KeyReference.DEFAULT, OWNER);
    byte[] blob = Base64.getDecoder().decode(wrapped.blob());

    for (int at = 0; at < blob.length; at++) {
      byte[] altered = blob.clone();
      altered[at] ^= 1;
      String text = Base64.getEncoder().encodeToString(altered);
      assertRefused(
          FailureCode.KEY_NOT_FOUND,
          () -> kms.unwrap(new WrappedKey(wrapped.keyId(), wrapped.keyVersion(), text), CONTEXT));
    }
    for (String text : List.of("AA==", "!", wrapped.blob().substring(4), wrapped.blob() + "AAAA")) {
      assertRefused(
          FailureCode.KEY_NOT_FOUND,
          () -> kms.unwrap(new WrappedKey(wrapped.keyId(), wrapped.keyVersion(), text), CONTEXT));
    }
  }

  protected static WrappedKey wrapOnce(KeyWrapper kms, KeyReference key, AccountId caller)
      throws KmsException {
    try (GeneratedDataKey dataKey = kms.generateDataKey(key, caller, CONTEXT)) {
      return dataKey.wrapped();
    }
  }

  protected static byte[] bytesOf(DataKey dataKey) {
    return dataKey.withBytes(byte[]::clone);
  }

  protected static void assertRefused(FailureCode code, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            KmsException.class, refusal -> assertThat(refusal.code()).isEqualTo(code));
  }
}
