package io.sealift.agent.certificate;

import io.sealift.model.AgentId;
import io.sealift.security.authority.CertificateAuthority;
import io.sealift.security.tls.LeafCertificateChecker;
import io.sealift.security.tls.TlsCertificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** Creates and checks the certificates that agents present to each other as clients. */
public final class ClientCertificates {
  private static final int KEY_BITS = 256;
  private static final Duration VALIDITY = Duration.ofDays(3650);

  private ClientCertificates() {}

  /**
   * Creates the in-memory TLS certificate that an agent uses as both client and server. Other
   * agents pin its SHA-256 hash from the agent's registration, so its issuer and names do not
   * matter.
   */
  public static TlsCertificate create(AgentId agentId, InstantSource clock) {
    return CertificateAuthority.selfSigned(agentId.value(), clock.instant(), VALIDITY);
  }

  /**
   * Accepts every certificate with a P-256 key, because all agents use such keys. The handshake
   * proves that the client holds the key. The caller then looks up the certificate's digest among
   * the registered agents. Other kinds of keys are refused: they could be made large to keep the
   * agent busy.
   */
  public static TrustManager trustAnyAgentKey() {
    return new LeafCertificateChecker(certificate -> {
      if (!(certificate.getPublicKey() instanceof ECPublicKey key)
          || key.getParams().getOrder().bitLength() != KEY_BITS) {
        throw new CertificateException("not an agent's certificate: its key is not a P-256 key");
      }
    });
  }

  /** SHA-256 of the client's certificate in this session, in hexadecimal digits. */
  public static Optional<String> sha256(@Nullable SSLSession session) {
    try {
      return session != null
              && session.getPeerCertificates()[0] instanceof X509Certificate certificate
          ? Optional.of(LeafCertificateChecker.sha256(certificate))
          : Optional.empty();
    } catch (SSLPeerUnverifiedException e) {
      return Optional.empty();
    }
  }
}
