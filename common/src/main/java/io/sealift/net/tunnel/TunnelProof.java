package io.sealift.net.tunnel;

import io.sealift.security.signature.AccessKey;
import io.sealift.security.signature.Hmacs;
import io.sealift.security.tls.Pem;
import io.sealift.security.tls.TlsCertificate;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * A caller's signature of the challenge and the target.
 *
 * @param signer a site's certificate in PEM, or the id of an access key
 * @param signature in base64: ECDSA with SHA-256 for a site, and HMAC-SHA256 for an access key
 */
public record TunnelProof(String signer, String signature) {
  private static final String ECDSA = "SHA256withECDSA";

  static TunnelProof of(AccessKey key, String challenge, TunnelTarget target) {
    byte[] mac =
        Hmacs.hmacSha256(
            key.secret().getBytes(StandardCharsets.UTF_8), target.textToSign(challenge));
    return new TunnelProof(key.id(), Base64.getEncoder().encodeToString(mac));
  }

  static TunnelProof of(Path file, String challenge, TunnelTarget target) throws IOException {
    try {
      Signature signer = Signature.getInstance(ECDSA);
      signer.initSign(Pem.privateKey(file));
      signer.update(target.textToSign(challenge).getBytes(StandardCharsets.UTF_8));
      return new TunnelProof(
          Pem.of(Pem.certificates(file).subList(0, 1)),
          Base64.getEncoder().encodeToString(signer.sign()));
    } catch (GeneralSecurityException e) {
      throw new IOException(file + " has no key of 'sealift join'", e);
    }
  }

  public boolean hasCertificate() {
    return signer.startsWith("-----BEGIN");
  }

  /** Whether an access key with this secret has signed. Takes constant time. */
  public boolean isSignedWith(String secret, String challenge, TunnelTarget target) {
    return MessageDigest.isEqual(
        of(new AccessKey(signer, secret), challenge, target)
            .signature
            .getBytes(StandardCharsets.UTF_8),
        signature.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Returns the signer's certificate, if one of the authorities has issued it, and its key has
   * signed. The caller must check its dates and its name.
   */
  public Optional<X509Certificate> certificate(
      List<X509Certificate> authorities, String challenge, TunnelTarget target) {
    try {
      X509Certificate certificate = Pem.certificates("the caller's certificate", signer).get(0);
      if (!TlsCertificate.isSignedBy(certificate, authorities)) {
        return Optional.empty();
      }
      Signature verifier = Signature.getInstance(ECDSA);
      verifier.initVerify(certificate.getPublicKey());
      verifier.update(target.textToSign(challenge).getBytes(StandardCharsets.UTF_8));
      return verifier.verify(Base64.getDecoder().decode(signature))
          ? Optional.of(certificate)
          : Optional.empty();
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
