package io.sealift.security.signature;

import io.sealift.model.digest.Hashes;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.EdECPrivateKey;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.NamedParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;

/**
 * Ed25519 signatures (RFC 8032), with keys as base64 text. BouncyCastle signs and verifies, because
 * it is several times as fast as the JDK. Both give the same bytes.
 */
public final class Ed25519 {
  private static final String ALGORITHM = "Ed25519";

  private static final String OID = "1.3.101.112";
  private static final int KEY_ID_LENGTH = 32;
  private static final int SIGNATURE_LENGTH = 64;

  private Ed25519() {}

  public static KeyPair newKeyPair() {
    try {
      return KeyPairGenerator.getInstance(ALGORITHM).generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no Ed25519", e);
    }
  }

  /** Returns the key pair that has these 32 bytes as its private key. */
  static KeyPair keyPairOf(byte[] secret) {
    byte[] point = new byte[org.bouncycastle.math.ec.rfc8032.Ed25519.PUBLIC_KEY_SIZE];
    org.bouncycastle.math.ec.rfc8032.Ed25519.generatePublicKey(secret, 0, point, 0);
    AlgorithmIdentifier algorithm = new AlgorithmIdentifier(new ASN1ObjectIdentifier(OID));
    try {
      KeyFactory keyFactory = KeyFactory.getInstance(ALGORITHM);
      return new KeyPair(
          keyFactory.generatePublic(
              new X509EncodedKeySpec(new SubjectPublicKeyInfo(algorithm, point).getEncoded())),
          keyFactory.generatePrivate(new EdECPrivateKeySpec(NamedParameterSpec.ED25519, secret)));
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("this JDK has no Ed25519", e);
    }
  }

  /** Returns the public key in X.509 encoding, as base64. */
  public static String encode(PublicKey key) {
    return Base64.getEncoder().encodeToString(key.getEncoded());
  }

  /**
   * Reads the result of {@link #encode}.
   *
   * @throws IllegalArgumentException if the text is not an Ed25519 public key
   */
  public static PublicKey decode(String text) {
    try {
      byte[] encoded = Base64.getDecoder().decode(text);
      return KeyFactory.getInstance(ALGORITHM).generatePublic(new X509EncodedKeySpec(encoded));
    } catch (InvalidKeySpecException e) {
      throw new IllegalArgumentException("not an Ed25519 public key", e);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no Ed25519", e);
    }
  }

  /** Returns the key's id: the first hexadecimal digits of its SHA-256. */
  public static String keyIdOf(PublicKey key) {
    return Hashes.sha256Hex(key.getEncoded()).substring(0, KEY_ID_LENGTH);
  }

  public static byte[] sign(PrivateKey key, byte[] message) {
    byte[] secret = ((EdECPrivateKey) key).getBytes().orElseThrow();
    try {
      byte[] signature = new byte[SIGNATURE_LENGTH];
      org.bouncycastle.math.ec.rfc8032.Ed25519.sign(
          secret, 0, message, 0, message.length, signature, 0);
      return signature;
    } finally {
      Arrays.fill(secret, (byte) 0);
    }
  }

  /** Whether the signature is correct for this key and message. False for a malformed signature. */
  public static boolean verifies(PublicKey key, byte[] message, byte[] signature) {
    byte[] point = SubjectPublicKeyInfo.getInstance(key.getEncoded()).getPublicKeyData().getBytes();
    return signature.length == SIGNATURE_LENGTH
        && org.bouncycastle.math.ec.rfc8032.Ed25519.verify(
            signature, 0, point, 0, message, 0, message.length);
  }
}
