package io.sealift.agent.certificate;

import io.sealift.authority.CertificateAuthority;
import io.sealift.copy.AgentId;
import io.sealift.tls.CertificateTrust;
import io.sealift.tls.TlsCertificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import javax.net.ssl.KeyManagerFactory;

/**
 * A self-signed certificate, created when the agent starts and never stored. Other agents know its
 * SHA-256 from the agent's registration, so its issuer and its names do not matter.
 */
public final class ServerCertificate {
  private static final Duration VALID = Duration.ofDays(3650);

  private final TlsCertificate self;

  private ServerCertificate(TlsCertificate self) {
    this.self = self;
  }

  public static ServerCertificate create(AgentId agentId, Clock clock) {
    return new ServerCertificate(
        CertificateAuthority.selfSigned(agentId.value(), clock.instant(), VALID));
  }

  public Instant expiresAt() {
    return self.expiresAt();
  }

  /**
   * SHA-256 of the certificate, in 64 hexadecimal digits. Other agents accept only this
   * certificate.
   */
  public String sha256() {
    return CertificateTrust.sha256(self.certificate());
  }

  public KeyManagerFactory keyManagers() {
    return self.keyManagers();
  }
}
