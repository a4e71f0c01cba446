package io.sealift.protocol.publisher;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;

/**
 * A signature of {@code ssh-keygen -Y sign} (OpenSSH's PROTOCOL.sshsig), with the signed text. An
 * instance is not necessarily valid: use {@link #verify} to check it.
 *
 * @param signer the fingerprint of its key, as in {@link PublisherKey}
 * @param text the signed text of a {@link PublisherStatement}
 * @param value the signature as one line of base64
 */
public record PublisherSignature(String signer, String text, String value) {
  /**
   * The SSH signature namespace. It prevents a signature of a Git commit or a file from being
   * accepted as an image signature.
   */
  public static final String NAMESPACE = "sealift";

  /** The longest signature or key line. It is enough for RSA with 8192 bits. */
  public static final int MAX_CHARACTERS = 3_200;

  private static final String BEGIN = "-----BEGIN SSH SIGNATURE-----";
  private static final String END = "-----END SSH SIGNATURE-----";
  private static final byte[] MAGIC = ascii("SSHSIG");
  private static final byte[] VERSION = {0, 0, 0, 1};
  private static final int LINE_CHARACTERS = 70;

  /** Returns the bytes that are signed for a statement. */
  public static byte[] message(PublisherStatement statement) {
    return ascii(statement.text() + "\n");
  }

  /**
   * Checks a signature. Anybody can make one, so the caller must still decide whether it trusts the
   * signer.
   *
   * @param signatureText the signature as {@code ssh-keygen} writes it, or only its base64 body
   * @return empty if it is not a signature of this statement
   * @throws IllegalArgumentException if the signature is malformed, or its key is unusable. Callers
   *     prefix the message with a name for the signature
   */
  public static Optional<PublisherSignature> verify(
      PublisherStatement statement, String signatureText) {
    SshWireFormat.require(signatureText.length() <= MAX_CHARACTERS);
    byte[] blob = decode(signatureText.replace(BEGIN, "").replace(END, "").replaceAll("\\s", ""));
    SshWireFormat fields = new SshWireFormat(blob);
    SshWireFormat.require(Arrays.equals(fields.readBytes(MAGIC.length), MAGIC));
    SshWireFormat.require(Arrays.equals(fields.readBytes(VERSION.length), VERSION));
    byte[] key = fields.readField();
    SshSignatureVerifiers.Verifier verifier = SshSignatureVerifiers.forPublicKey(key);
    boolean hasImageNamespace = fields.readString().equals(NAMESPACE);
    // Require an empty reserved field, because the signature does not cover its content.
    SshWireFormat.require(fields.readField().length == 0);
    String hashAlgorithm = fields.readString();
    SshWireFormat.require(hashAlgorithm.matches("sha(256|512)"));
    SshWireFormat signature = new SshWireFormat(fields.readField());
    fields.requireEnd();
    String algorithm = signature.readString();
    byte[] rawSignature = signature.readField();
    signature.requireEnd();
    try {
      return hasImageNamespace
              && verifier.verifies(
                  algorithm, rawSignature, signedData(hashAlgorithm, message(statement)))
          ? Optional.of(
              new PublisherSignature(
                  SshSignatureVerifiers.fingerprint(key),
                  statement.text(),
                  Base64.getEncoder().encodeToString(blob)))
          : Optional.empty();
    } catch (GeneralSecurityException e) {
      return Optional.empty();
    }
  }

  /** Returns the bytes that a private key must sign for {@link #assemble}. */
  static byte[] dataToSign(PublisherStatement statement) throws GeneralSecurityException {
    return signedData("sha512", message(statement));
  }

  /** Puts a raw signature into OpenSSH's format. Empty if it does not verify. */
  static Optional<PublisherSignature> assemble(
      PublisherStatement statement, byte[] publicKey, String algorithm, byte[] rawSignature) {
    byte[] signature = SshWireFormat.join(ascii(algorithm), rawSignature);
    byte[] fields =
        SshWireFormat.join(publicKey, ascii(NAMESPACE), new byte[0], ascii("sha512"), signature);
    ByteBuffer blob = ByteBuffer.allocate(MAGIC.length + VERSION.length + fields.length);
    blob.put(MAGIC).put(VERSION).put(fields);
    return tryVerify(statement, Base64.getEncoder().encodeToString(blob.array()));
  }

  private static byte[] signedData(String hashAlgorithm, byte[] message)
      throws GeneralSecurityException {
    byte[] digest = MessageDigest.getInstance(hashAlgorithm.replace("sha", "SHA-")).digest(message);
    byte[] fields = SshWireFormat.join(ascii(NAMESPACE), new byte[0], ascii(hashAlgorithm), digest);
    return ByteBuffer.allocate(MAGIC.length + fields.length).put(MAGIC).put(fields).array();
  }

  /**
   * Verifies a signature of the statement. Returns empty if the signature is wrong or malformed.
   */
  public static Optional<PublisherSignature> tryVerify(
      PublisherStatement statement, String signatureText) {
    try {
      return verify(statement, signatureText);
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Whether the signed text equals this statement. Does not verify the signature. */
  public boolean matches(PublisherStatement statement) {
    return text.equals(statement.text());
  }

  /** Returns the form that {@code ssh-keygen -Y verify} reads. */
  public String armored() {
    return "%s\n%s\n%s"
        .formatted(BEGIN, value.replaceAll("(.{%d})(?=.)".formatted(LINE_CHARACTERS), "$1\n"), END);
  }

  static byte[] decode(String base64) {
    try {
      return Base64.getDecoder().decode(base64);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("is not in the format of OpenSSH", e);
    }
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
