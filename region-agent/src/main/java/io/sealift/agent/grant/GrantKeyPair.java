package io.sealift.agent.grant;

import io.sealift.agent.envelope.DataKey;
import io.sealift.security.cipher.PublicKeyCipher;
import java.util.Optional;
import org.bouncycastle.crypto.AsymmetricCipherKeyPair;
import org.bouncycastle.crypto.InvalidCipherTextException;

/**
 * An agent's X25519 key pair for receiving grants, created when the agent starts and never stored.
 * The agent registers the public key. Immutable.
 */
public final class GrantKeyPair {
  private final AsymmetricCipherKeyPair pair;

  private GrantKeyPair(AsymmetricCipherKeyPair pair) {
    this.pair = pair;
  }

  public static GrantKeyPair generate() {
    return new GrantKeyPair(PublicKeyCipher.suite().generatePrivateKey());
  }

  /** The public key, 32 bytes. */
  public byte[] publicKey() {
    return PublicKeyCipher.suite().serializePublicKey(pair.getPublic());
  }

  /**
   * Opens a grant. {@code ticket} must be the one that the grant was requested with. The caller
   * must close the data key.
   *
   * @return empty if the grant is for another agent or ticket, or was altered
   */
  public Optional<DataKey> open(SealedGrant grant, String ticket) {
    try {
      return Optional.of(
          DataKey.takeOwnershipOf(
              PublicKeyCipher.suite()
                  .setupBaseR(grant.encapsulation(), pair, HpkeSuite.info())
                  .open(HpkeSuite.associatedData(ticket), grant.ciphertext())));
    } catch (InvalidCipherTextException | IllegalStateException e) {
      return Optional.empty();
    }
  }

  @Override
  public String toString() {
    return "GrantKeyPair[redacted]";
  }
}
