package io.sealift.security.authority;

import io.sealift.runtime.config.IpLiterals;
import io.sealift.security.tls.CertificateExpiry;
import io.sealift.security.tls.TlsCertificate;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;

/**
 * A cluster's own certificate authority. It issues Kafka client certificates for coordinators and
 * agents, and server certificates for Kafka and the API.
 */
public record CertificateAuthority(TlsCertificate self) {
  /**
   * Creates a new authority. The certificates that it signs expire no later than the authority
   * itself.
   */
  public static TlsCertificate create(String commonName, Instant now, Duration validity) {
    return new CertificateBuilder(commonName)
        .withCriticalExtension(Extension.basicConstraints, new BasicConstraints(0))
        .withCriticalExtension(
            Extension.keyUsage, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign))
        .selfSigned(now, validity);
  }

  /**
   * Creates a key pair, and signs a certificate for it that is valid for both TLS servers and TLS
   * clients.
   *
   * @param commonName the role's name
   * @param hosts names and IP addresses of the role
   */
  public TlsCertificate issue(
      String commonName, Collection<String> hosts, Instant now, Duration validity) {
    KeyPair keyPair = CertificateBuilder.newKeyPair();
    return new TlsCertificate(
        List.of(sign(commonName, hosts, keyPair.getPublic(), now, validity)), keyPair.getPrivate());
  }

  /** Creates a key pair, and signs a certificate for it that no TLS server can use. */
  public TlsCertificate issueForClient(String commonName, Instant now, Duration validity) {
    KeyPair keyPair = CertificateBuilder.newKeyPair();
    X509Certificate certificate =
        leafBuilder(commonName, KeyPurposeId.id_kp_clientAuth)
            .signedBy(self, keyPair.getPublic(), now, validity);
    return new TlsCertificate(List.of(certificate), keyPair.getPrivate());
  }

  /** Creates a key, and a certificate that no authority has signed. */
  public static TlsCertificate selfSigned(String commonName, Instant now, Duration validity) {
    return new CertificateBuilder(commonName).selfSigned(now, validity);
  }

  /**
   * Renews a certificate, keeping its names and key, once less than two thirds of {@code lifetime}
   * remain. The new certificate never expires before the old one, even if the clock is behind.
   *
   * @return empty if renewal is not due, or if the authority expires no later than the old
   *     certificate
   */
  Optional<X509Certificate> renewIfDue(X509Certificate certificate, Instant now, Duration lifetime)
      throws IOException {
    Instant expiresAt = CertificateExpiry.of(certificate);
    boolean isDue = expiresAt.isBefore(now.plus(lifetime.multipliedBy(2).dividedBy(3)));
    return isDue && expiresAt.isBefore(self.expiresAt())
        ? Optional.of(
            sign(
                TlsCertificate.commonNameOf(certificate),
                TlsCertificate.hostsOf(certificate),
                certificate.getPublicKey(),
                now,
                lifetime))
        : Optional.empty();
  }

  /**
   * Issues a server and client certificate for an existing public key, so that the private key
   * never leaves its machine.
   */
  public X509Certificate sign(
      String commonName,
      Collection<String> hosts,
      PublicKey publicKey,
      Instant now,
      Duration validity) {
    CertificateBuilder builder =
        leafBuilder(commonName, KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth);
    GeneralName[] names =
        hosts.stream().map(CertificateAuthority::toGeneralName).toArray(GeneralName[]::new);
    if (names.length > 0) {
      builder.withExtension(Extension.subjectAlternativeName, new GeneralNames(names));
    }
    return builder.signedBy(self, publicKey, now, validity);
  }

  private static CertificateBuilder leafBuilder(String commonName, KeyPurposeId... purposes) {
    return new CertificateBuilder(commonName)
        .withCriticalExtension(Extension.basicConstraints, new BasicConstraints(false))
        .withCriticalExtension(Extension.keyUsage, new KeyUsage(KeyUsage.digitalSignature))
        .withExtension(Extension.extendedKeyUsage, new ExtendedKeyUsage(purposes));
  }

  /** Reads a key in X.509 encoding and base64. Empty unless it is a P-256 key. */
  public static Optional<PublicKey> publicKey(String text) {
    try {
      PublicKey key =
          KeyFactory.getInstance("EC")
              .generatePublic(new X509EncodedKeySpec(Base64.getDecoder().decode(text)));
      boolean isP256 =
          SECObjectIdentifiers.secp256r1.equals(
              SubjectPublicKeyInfo.getInstance(key.getEncoded()).getAlgorithm().getParameters());
      return isP256 ? Optional.of(key) : Optional.empty();
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static GeneralName toGeneralName(String host) {
    return IpLiterals.parse(host)
        .map(address -> new GeneralName(GeneralName.iPAddress, address.getHostAddress()))
        .orElseGet(() -> new GeneralName(GeneralName.dNSName, host));
  }
}
