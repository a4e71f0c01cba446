package io.sealift.protocol.publisher;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.NamedParameterSpec;
import java.security.spec.RSAPrivateKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A private key in OpenSSH's format (PROTOCOL.key) without a passphrase, as CI jobs have it. It
 * signs without {@code ssh-keygen}, which refuses to run for a uid that has no user entry.
 * Immutable.
 */
public final class SshPrivateKey {
  private static final Pattern ARMOR =
      Pattern.compile(
          "-----BEGIN OPENSSH PRIVATE KEY-----([^-]+)-----END OPENSSH PRIVATE KEY-----");
  private static final byte[] MAGIC = "openssh-key-v1\0".getBytes(StandardCharsets.US_ASCII);
  private static final int SEED_BYTES = 32;

  private final byte[] publicKey;
  private final PrivateKey key;
  private final String sshAlgorithm;
  private final String javaAlgorithm;

  private SshPrivateKey(byte[] publicKey, SshWireFormat fields) throws GeneralSecurityException {
    this.publicKey = publicKey;
    String type = fields.readString();
    if (type.equals("ssh-ed25519")) {
      fields.skipFields(1); // The public point.
      byte[] seed = Arrays.copyOf(fields.readField(), SEED_BYTES);
      sshAlgorithm = type;
      javaAlgorithm = "Ed25519";
      key =
          KeyFactory.getInstance("Ed25519")
              .generatePrivate(new EdECPrivateKeySpec(NamedParameterSpec.ED25519, seed));
    } else if (type.equals("ssh-rsa")) {
      BigInteger modulus = fields.readBigInteger();
      fields.skipFields(1); // The public exponent.
      sshAlgorithm = "rsa-sha2-512";
      javaAlgorithm = "SHA512withRSA";
      key =
          KeyFactory.getInstance("RSA")
              .generatePrivate(new RSAPrivateKeySpec(modulus, fields.readBigInteger()));
    } else {
      int bits = Integer.parseInt(fields.readString().replace("nistp", ""));
      fields.skipFields(1); // The public point.
      sshAlgorithm = type;
      javaAlgorithm = SshSignatureVerifiers.ecdsaAlgorithm(bits);
      key =
          KeyFactory.getInstance("EC")
              .generatePrivate(
                  new ECPrivateKeySpec(fields.readBigInteger(), SshSignatureVerifiers.curve(bits)));
    }
  }

  /**
   * Reads a key file. Empty if the key has a passphrase or another format, or is damaged, weak or
   * of an unsupported type.
   */
  public static Optional<SshPrivateKey> parse(String text) {
    Matcher armor = ARMOR.matcher(text.strip());
    try {
      SshWireFormat.require(armor.matches());
      SshWireFormat file = new SshWireFormat(Base64.getMimeDecoder().decode(armor.group(1)));
      SshWireFormat.require(Arrays.equals(file.readBytes(MAGIC.length), MAGIC));
      SshWireFormat.require(file.readString().equals("none")); // The cipher.
      file.skipFields(2); // The key derivation and its options.
      SshWireFormat.require(file.readInt() == 1); // The number of keys.
      byte[] publicKey = file.readField();
      var _ = SshSignatureVerifiers.forPublicKey(publicKey);
      SshWireFormat privateSection = new SshWireFormat(file.readField());
      int checkInt = privateSection.readInt();
      SshWireFormat.require(privateSection.readInt() == checkInt);
      return Optional.of(new SshPrivateKey(publicKey, privateSection));
    } catch (IllegalArgumentException | GeneralSecurityException e) {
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
