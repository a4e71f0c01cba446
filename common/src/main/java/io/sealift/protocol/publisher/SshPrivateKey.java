package io.sealift.protocol.publisher;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.crypto.util.OpenSSHPrivateKeyUtil;
import org.bouncycastle.crypto.util.PrivateKeyInfoFactory;

/**
 * A private key in OpenSSH's format (PROTOCOL.key) without a passphrase, as CI jobs have it. It
 * signs without {@code ssh-keygen}, which refuses to run for a uid that has no user entry.
 * Immutable.
 */
public final class SshPrivateKey {
  private static final Pattern ARMOR =
      Pattern.compile(
          "-----BEGIN OPENSSH PRIVATE KEY-----([^-]+)-----END OPENSSH PRIVATE KEY-----");
  private static final String MAGIC = "openssh-key-v1\0";

  private final byte[] publicKey;
  private final PrivateKey key;
  private final String sshAlgorithm;
  private final String javaAlgorithm;

  private SshPrivateKey(byte[] publicKey, byte[] file)
      throws GeneralSecurityException, IOException {
    this.publicKey = publicKey;
    String type = new SshWireFormat(publicKey).readString();
    sshAlgorithm = type.equals("ssh-rsa") ? "rsa-sha2-512" : type;
    javaAlgorithm =
        switch (type) {
          case "ssh-ed25519" -> "Ed25519";
          case "ssh-rsa" -> "SHA512withRSA";
          default ->
              SshSignatureVerifiers.ecdsaAlgorithm(
                  Integer.parseInt(type.replace("ecdsa-sha2-nistp", "")));
        };
    PrivateKeyInfo info =
        PrivateKeyInfoFactory.createPrivateKeyInfo(OpenSSHPrivateKeyUtil.parsePrivateKeyBlob(file));
    key =
        KeyFactory.getInstance(info.getPrivateKeyAlgorithm().getAlgorithm().getId())
            .generatePrivate(new PKCS8EncodedKeySpec(info.getEncoded()));
  }

  /**
   * Reads a key file. Empty if the key has a passphrase or another format, or is damaged, weak or
   * of an unsupported type.
   */
  @SuppressWarnings("checkstyle:IllegalCatch") // BouncyCastle has many exceptions for damaged keys.
  public static Optional<SshPrivateKey> parse(String text) {
    Matcher armor = ARMOR.matcher(text.strip());
    try {
      SshWireFormat.require(armor.matches());
      byte[] file = Base64.getMimeDecoder().decode(armor.group(1));
      SshWireFormat header = new SshWireFormat(file);
      var _ = header.readBytes(MAGIC.length());
      header.skipFields(3); // The cipher, the key derivation and its options.
      var _ = header.readInt(); // The number of keys.
      byte[] publicKey = header.readField();
      var _ = SshSignatureVerifiers.forPublicKey(publicKey);
      return Optional.of(new SshPrivateKey(publicKey, file));
    } catch (RuntimeException | GeneralSecurityException | IOException e) {
      return Optional.empty();
    }
  }

  /** Returns the fingerprint as {@code ssh-keygen -l} prints it. */
  public String fingerprint() {
    return SshSignatureVerifiers.fingerprint(publicKey);
  }

  /** Signs a statement. Empty if the key is damaged, so that its signature does not verify. */
  public Optional<PublisherSignature> sign(PublisherStatement statement) {
    try {
      java.security.Signature signer = java.security.Signature.getInstance(javaAlgorithm);
      signer.initSign(key);
      signer.update(PublisherSignature.dataToSign(statement));
      byte[] signature = signer.sign();
      if (sshAlgorithm.startsWith("ecdsa")) {
        int half = signature.length / 2;
        signature =
            SshWireFormat.join(
                new BigInteger(1, signature, 0, half).toByteArray(),
                new BigInteger(1, signature, half, half).toByteArray());
      }
      return PublisherSignature.assemble(statement, publicKey, sshAlgorithm, signature);
    } catch (GeneralSecurityException e) {
      return Optional.empty();
    }
  }
}
