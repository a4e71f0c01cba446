package io.sealift.protocol.publisher;

import io.sealift.model.digest.Hashes;
import io.sealift.security.signature.Ed25519;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks signatures with the three usual types of SSH keys: Ed25519 (RFC 8709), RSA (RFC 8332) and
 * ECDSA with P-256, P-384 or P-521 (RFC 5656).
 */
final class SshSignatureVerifiers {
  private static final String ED25519 = "ssh-ed25519";
  private static final String RSA = "ssh-rsa";
  private static final Pattern ECDSA = Pattern.compile("ecdsa-sha2-nistp(256|384|521)");
  private static final int ED25519_BYTES = 32;
  private static final int MIN_RSA_BITS = 2048;
  private static final int MAX_RSA_BITS = 8192;

  /**
   * The fixed prefix that precedes the raw key bytes in the X.509 encoding of an Ed25519 key (RFC
   * 8410).
   */
  private static final byte[] X509_PREFIX = HexFormat.of().parseHex("302a300506032b6570032100");

  /** Verifies signatures with one public SSH key. */
  interface Verifier {
    /**
     * Verifies a signature of the message with this key.
     *
     * @param algorithm the SSH name of the signature algorithm
     */
    boolean verifies(String algorithm, byte[] signature, byte[] message)
        throws GeneralSecurityException;
  }

  private SshSignatureVerifiers() {}

  /**
   * Parses a public key in SSH's wire format, and returns a verifier for its signatures.
   *
   * @throws IllegalArgumentException if it is malformed, weak, or not an Ed25519, ECDSA or RSA key
   */
  static Verifier forPublicKey(byte[] key) {
    SshWireFormat fields = new SshWireFormat(key);
    String type = fields.readString();
    Matcher curve = ECDSA.matcher(type);
    Verifier verifier;
    if (type.equals(ED25519)) {
      verifier = ed25519(fields.readField());
    } else if (type.equals(RSA)) {
      verifier = rsa(fields.readBigInteger(), fields.readBigInteger());
    } else if (curve.matches()) {
      SshWireFormat.require(fields.readString().equals("nistp" + curve.group(1)));
      verifier = ecdsa(type, Integer.parseInt(curve.group(1)), fields.readField());
    } else {
      throw new IllegalArgumentException(
          "needs a key of the type Ed25519, ECDSA or RSA, and neither a certificate nor a security"
              + " key");
    }
    fields.requireEnd();
    return verifier;
  }

  private static Verifier ed25519(byte[] point) {
    SshWireFormat.require(point.length == ED25519_BYTES);
    byte[] encoded =
        ByteBuffer.allocate(X509_PREFIX.length + point.length).put(X509_PREFIX).put(point).array();
    return (algorithm, signature, message) ->
        algorithm.equals(ED25519)
            && Ed25519.verifies(
                Ed25519.decode(Base64.getEncoder().encodeToString(encoded)), message, signature);
  }

  private static Verifier rsa(BigInteger exponent, BigInteger modulus) {
    if (modulus.bitLength() < MIN_RSA_BITS || modulus.bitLength() > MAX_RSA_BITS) {
      throw new IllegalArgumentException(
          "needs an RSA key of %d to %d bits".formatted(MIN_RSA_BITS, MAX_RSA_BITS));
    }
    SshWireFormat.require(exponent.bitLength() <= Integer.SIZE);
    // Accept only SHA-2, because the algorithm "ssh-rsa" uses SHA-1, which can be forged.
    return (algorithm, signature, message) ->
        algorithm.matches("rsa-sha2-(256|512)")
            && verifies(
                "SHA%swithRSA".formatted(algorithm.substring("rsa-sha2-".length())),
                KeyFactory.getInstance("RSA")
                    .generatePublic(new RSAPublicKeySpec(modulus, exponent)),
                signature,
                message);
  }

  private static Verifier ecdsa(String type, int bits, byte[] point) {
    int length = Math.ceilDiv(bits, Byte.SIZE);
    // An uncompressed EC point is the byte 4, followed by the x and y coordinates.
    SshWireFormat.require(point.length == 1 + 2 * length && point[0] == 4);
    ECPoint ecPoint =
        new ECPoint(
            new BigInteger(1, point, 1, length), new BigInteger(1, point, 1 + length, length));
    return (algorithm, signature, message) -> {
      ECPublicKeySpec key = new ECPublicKeySpec(ecPoint, curve(bits));
      SshWireFormat numbers = new SshWireFormat(signature);
      ByteBuffer rawSignature =
          ByteBuffer.allocate(2 * length)
              .put(toPaddedBytes(numbers.readBigInteger(), length))
              .put(toPaddedBytes(numbers.readBigInteger(), length));
      numbers.requireEnd();
      return algorithm.equals(type)
          && verifies(
              ecdsaAlgorithm(bits),
              KeyFactory.getInstance("EC").generatePublic(key),
              rawSignature.array(),
              message);
    };
  }

  private static ECParameterSpec curve(int bits) throws GeneralSecurityException {
    AlgorithmParameters curve = AlgorithmParameters.getInstance("EC");
    curve.init(new ECGenParameterSpec("secp%dr1".formatted(bits)));
    return curve.getParameterSpec(ECParameterSpec.class);
  }

  static String ecdsaAlgorithm(int bits) {
    return "SHA%dwithECDSAinP1363Format".formatted(Math.min(bits, 512));
  }

  private static byte[] toPaddedBytes(BigInteger number, int length) {
    // Reject zero, because a faulty verifier accepts zeros as the ECDSA signature of any
    // message (CVE-2022-21449).
    SshWireFormat.require(number.signum() > 0 && number.bitLength() <= length * Byte.SIZE);
    return HexFormat.of().parseHex(("%0" + 2 * length + "x").formatted(number));
  }

  private static boolean verifies(String algorithm, PublicKey key, byte[] signature, byte[] message)
      throws GeneralSecurityException {
    java.security.Signature verifier = java.security.Signature.getInstance(algorithm);
    verifier.initVerify(key);
    verifier.update(message);
    return verifier.verify(signature);
  }

  /** Returns the fingerprint as {@code ssh-keygen -l} prints it. */
  static String fingerprint(byte[] key) {
    return "SHA256:"
        + Base64.getEncoder().withoutPadding().encodeToString(Hashes.newSha256().digest(key));
  }
}
