package io.sealift.security.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/** The PEM files of a certificate and its key. They may be replaced at any time. */
public record CertificateFiles(Path certificate, Path key) {
  /**
   * Pass this as the current time to skip the expiry check. Agents do so, because they must start
   * with a wrong clock too.
   */
  public static final Instant IGNORE_EXPIRY = Instant.MIN;

  /**
   * Reads both files.
   *
   * @throws IOException if a file cannot be read, the files do not belong together, or the
   *     certificate has expired; the message names the file
   */
  public TlsCertificate load(Instant now) throws IOException {
    List<X509Certificate> chain = Pem.certificates(certificate);
    TlsCertificate loaded = new TlsCertificate(chain, Pem.privateKey(key));
    if (!isKeyPair(chain.get(0).getPublicKey(), loaded.key())) {
      throw new IOException("%s: is not the key to %s".formatted(key, certificate));
    }
    CertificateExpiry.requireValid(certificate, loaded.expiresAt(), now);
    return loaded;
  }

  private static boolean isKeyPair(PublicKey publicKey, PrivateKey privateKey) {
    String algorithm =
        switch (privateKey.getAlgorithm()) {
          case "EC" -> "SHA256withECDSA";
          case "RSA" -> "SHA256withRSA";
          default -> "Ed25519";
        };
    try {
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(privateKey);
      signature.update((byte) 0);
      byte[] signatureBytes = signature.sign();
      signature.initVerify(publicKey);
      signature.update((byte) 0);
      return signature.verify(signatureBytes);
    } catch (GeneralSecurityException e) {
      return false; // The two keys are of different kinds.
    }
  }
}
