package io.sealift.coordinator.account;

import io.sealift.coordinator.state.Account;
import io.sealift.model.IdSource;
import io.sealift.security.signature.AccessKey;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/**
 * Creates access keys. The caller sees a new secret once; the journal stores it only in sealed
 * form. Safe for use by many threads.
 */
public record AccessKeyFactory(SecretSealer sealer, IdSource ids) {
  /** A new access key. {@code sealedSecret} is its secret, encrypted for storage in the journal. */
  public record GeneratedKey(AccessKey key, String sealedSecret) {}

  public GeneratedKey createFor(String account) {
    return seal(AccessKey.random(ids, account));
  }

  /** Creates an access key with a given secret, which a joining machine has generated itself. */
  public GeneratedKey create(String secret) {
    return seal(new AccessKey(AccessKey.random(ids).id(), secret));
  }

  /** Whether the stored key has this secret. Compares in constant time. */
  public boolean hasSecret(Account.StoredAccessKey key, String secret) {
    return sealer
        .unseal(key.id(), key.sealedSecret())
        .filter(storedSecret ->
            MessageDigest.isEqual(
                storedSecret.getBytes(StandardCharsets.UTF_8),
                secret.getBytes(StandardCharsets.UTF_8)))
        .isPresent();
  }

  private GeneratedKey seal(AccessKey key) {
    return new GeneratedKey(key, sealer.seal(key.id(), key.secret()));
  }
}
