package io.sealift.agent.grant;

import io.sealift.agent.envelope.DataKey;
import java.util.Arrays;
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
    return new GrantKeyPair(HpkeSuite.create().generatePrivateKey());
  }

  /** The public key, 32 bytes. */
  public byte[] publicKey() {
    return HpkeSuite.create().serializePublicKey(pair.getPublic());
  }

  /**
   * Opens a grant. {@code ticket} must be the one that the grant was requested with. The caller
   * must close the data key.
   *
   * @return empty if the grant is for another agent or ticket, or was altered
   */
  public Optional<DataKey> open(SealedGrant grant, String ticket) {
    return open(grant.encapsulation(), grant.ciphertext(), HpkeSuite.info(), ticket)
        .map(DataKey::takeOwnershipOf);
  }

  /**
   * Opens the key of an upload that a web page sends through a coordinator.
   *
   * @param sealed the HPKE encapsulation of 32 bytes, and the encrypted key
   * @param path the segment's path, which is the associated data
   * @return empty if the key is for another agent or segment, or was altered
   */
  public Optional<byte[]> openTransferKey(byte[] sealed, String path) {
    if (sealed.length < HpkeSuite.KEY_LENGTH) {
      return Optional.empty();
    }
    byte[] encapsulation = Arrays.copyOf(sealed, HpkeSuite.KEY_LENGTH);
    byte[] ciphertext = Arrays.copyOfRange(sealed, HpkeSuite.KEY_LENGTH, sealed.length);
    return open(encapsulation, ciphertext, HpkeSuite.transferInfo(), path);
  }

  private Optional<byte[]> open(
      byte[] encapsulation, byte[] ciphertext, byte[] info, String subject) {
    try {
      return Optional.of(
          HpkeSuite.create()
              .setupBaseR(encapsulation, pair, info)
              .open(HpkeSuite.associatedData(subject), ciphertext));
    } catch (InvalidCipherTextException | IllegalStateException e) {
      return Optional.empty();
    }
  }

  @Override
  public String toString() {
    return "GrantKeyPair[redacted]";
  }
}
