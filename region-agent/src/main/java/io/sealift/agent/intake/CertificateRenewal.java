package io.sealift.agent.intake;

import io.sealift.model.QualifiedAgentId;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.Worker;
import io.sealift.security.authority.RoleCertificateFiles;
import io.sealift.security.tls.CertificateExpiry;
import io.sealift.security.tls.CertificateExpiryLog;
import io.sealift.security.tls.Pem;
import io.sealift.security.tls.ReloadingCertificate;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;

/**
 * Sends the agent's Kafka client certificate to the coordinators, and stores the renewed one that
 * they return. The private key is never sent. Runs on a background thread.
 */
public final class CertificateRenewal implements AutoCloseable {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

  /** A certificate that expires within this time is sent to the coordinators at every check. */
  private static final Duration URGENT_BEFORE_EXPIRY = Duration.ofHours(1);

  private final QualifiedAgentId agent;
  private final ReloadingCertificate certificate;
  private final KafkaReporter reporter;
  private final InstantSource clock;
  private final Worker timer;
  private final CertificateExpiryLog expiryLog = new CertificateExpiryLog();
  private long checkCount;
  private boolean wasRenewed;

  public CertificateRenewal(
      QualifiedAgentId agent,
      ReloadingCertificate certificate,
      KafkaReporter reporter,
      RoleRuntime runtime) {
    this.timer = runtime.worker("certificate-renewal");
    this.agent = agent;
    this.certificate = certificate;
    this.reporter = reporter;
    this.clock = runtime;
  }

  /**
   * Starts sending the agent's certificate to the coordinators, at once and then periodically, so
   * that they can renew it before it expires.
   */
  public void start() {
    timer.repeat(Duration.ZERO, CHECK_INTERVAL, this::check);
  }

  /**
   * Sends the agent's certificate to the coordinators again, so that they can renew it. They may
   * have missed the first message if none was running when the agent started.
   */
  public void resendSoon() {
    timer.execute(this::sendCertificate);
  }

  private void check() {
    Instant now = clock.instant();
    Instant expiresAt = certificate.expiresAt();
    boolean isDue =
        checkCount % AgentMessage.CertificateHeld.INTERVAL.dividedBy(CHECK_INTERVAL) == 0;
    boolean isUrgent = expiresAt.isBefore(now.plus(URGENT_BEFORE_EXPIRY));
    if (isUrgent) {
      reporter.idleState().wake();
    }
    if (isDue || isUrgent) {
      sendCertificate();
    }
    // Do not warn at the first check, because a renewal may be on its way.
    if (isDue
        && checkCount > 0
        && expiresAt.isBefore(wasRenewed ? now : now.plus(CertificateExpiry.WARNING_PERIOD))) {
      expiryLog.warn(certificate.file().toString(), expiresAt, now);
    }
    checkCount++;
  }

  private void sendCertificate() {
    reporter.sendCertificate(
        new AgentMessage.CertificateHeld(
            agent.agentId(), agent.region(), Pem.of(List.of(certificate.current()))));
  }

  /**
   * Stores the new certificate if the directive renews this agent's certificate. Ignores other
   * directives.
   */
  public void onDirective(DirectiveMessage message) {
    if (message instanceof DirectiveMessage.CertificateRenewed renewed
        && renewed.region().equals(agent.region())) {
      timer.execute(() -> store(renewed.certificate()));
    }
  }

  private void store(String pem) {
    try {
      X509Certificate renewed = Pem.certificates("the renewal", pem).get(0);
      if (new RoleCertificateFiles(Directories.parentOf(certificate.file())).renew(renewed)) {
        wasRenewed = true;
        CertificateExpiryLog.logRenewed(certificate.file(), CertificateExpiry.of(renewed));
        sendCertificate();
      }
    } catch (IOException e) {
      CertificateExpiryLog.logRenewalFailure(e);
    }
  }

  @Override
  public void close() {
    timer.close();
  }
}
