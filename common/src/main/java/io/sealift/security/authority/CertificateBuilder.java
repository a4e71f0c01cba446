package io.sealift.security.authority;

import io.sealift.security.tls.TlsCertificate;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** Builds a certificate. New keys use the curve P-256. */
final class CertificateBuilder {
  /**
   * The {@code notBefore} of every certificate. If it came from a clock that is ahead, other
   * machines would refuse the certificate as not yet valid.
   */
  private static final Instant NOT_BEFORE = Instant.EPOCH;

  private static final int SERIAL_BITS = 120;

  private final X500Name subject;
  private final Map<ASN1ObjectIdentifier, ASN1Encodable> criticalExtensions = new LinkedHashMap<>();
  private final Map<ASN1ObjectIdentifier, ASN1Encodable> extensions = new LinkedHashMap<>();

  CertificateBuilder(String commonName) {
    this.subject = new X500Name("CN=" + commonName);
  }

  CertificateBuilder withCriticalExtension(ASN1ObjectIdentifier extension, ASN1Encodable value) {
    criticalExtensions.put(extension, value);
    return this;
  }

  CertificateBuilder withExtension(ASN1ObjectIdentifier extension, ASN1Encodable value) {
    extensions.put(extension, value);
    return this;
  }

  TlsCertificate selfSigned(Instant now, Duration validity) {
    KeyPair keyPair = newKeyPair();
    return new TlsCertificate(
        List.of(sign(keyPair.getPublic(), subject, keyPair.getPrivate(), now.plus(validity))),
        keyPair.getPrivate());
  }

  /** Signs the certificate with an authority's key. It expires no later than the authority. */
  X509Certificate signedBy(
      TlsCertificate authority, PublicKey publicKey, Instant now, Duration validity) {
    Instant authorityExpiry = authority.expiresAt();
    try {
      withExtension(
          Extension.authorityKeyIdentifier,
          new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(authority.certificate()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot name the authority", e);
    }
    X500Name issuer =
        X500Name.getInstance(authority.certificate().getSubjectX500Principal().getEncoded());
    Instant requestedExpiry = now.plus(validity);
    return sign(
        publicKey,
        issuer,
        authority.key(),
        requestedExpiry.isBefore(authorityExpiry) ? requestedExpiry : authorityExpiry);
  }

  private X509Certificate sign(
      PublicKey publicKey, X500Name issuer, PrivateKey key, Instant notAfter) {
    JcaX509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            issuer,
            new BigInteger(SERIAL_BITS, new SecureRandom()),
            Date.from(NOT_BEFORE),
            Date.from(notAfter),
            subject,
            publicKey);
    try {
      for (var extension : criticalExtensions.entrySet()) {
        builder.addExtension(extension.getKey(), true, extension.getValue());
      }
      for (var extension : extensions.entrySet()) {
        builder.addExtension(extension.getKey(), false, extension.getValue());
      }
      // RFC 5280, section 4.2.1.2. Strict clients refuse an authority without it.
      builder.addExtension(
          Extension.subjectKeyIdentifier,
          false,
          new JcaX509ExtensionUtils().createSubjectKeyIdentifier(publicKey));
      var signer = new JcaContentSignerBuilder("SHA256withECDSA").build(key);
      return new JcaX509CertificateConverter().getCertificate(builder.build(signer));

    } catch (GeneralSecurityException | OperatorCreationException | IOException e) {
      throw new IllegalStateException("cannot make a certificate", e);
    }
  }

  static KeyPair newKeyPair() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no P-256", e);
    }
  }
}
