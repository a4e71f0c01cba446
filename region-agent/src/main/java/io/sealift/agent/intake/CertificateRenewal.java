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
  private static final Duration CHECK = Duration.ofSeconds(5);

  /** A certificate that expires within this time is sent to the coordinators at every check. */
  private static final Duration URGENT_BEFORE_EXPIRY = Duration.ofHours(1);

  private final QualifiedAgentId agent;
  private final ReloadingCertificate own;
  private final KafkaReporter reporter;
  private final InstantSource clock;
  private final Worker timer;
  private final CertificateExpiryLog warnings = new CertificateExpiryLog();
  private long checks;
  private boolean wasRenewed;

  public CertificateRenewal(
      QualifiedAgentId agent,
      ReloadingCertificate own,
      KafkaReporter reporter,
      RoleRuntime runtime) {
    this.timer = runtime.worker("certificate-renewal");
    this.agent = agent;
    this.own = own;
    this.reporter = reporter;
    this.clock = runtime;
  }

  /**
   * Starts sending the agent's certificate to the coordinators, at once and then periodically, so
   * that they can renew it before it expires.
   */
  public void start() {
    timer.repeat(Duration.ZERO, CHECK, this::check);
  }

  /**
   * Sends the agent's certificate to the coordinators again, so that they can renew it. They may
   * have missed the first message if none was running when the agent started.
   */
  public void resendSoon() {
    timer.once(this::show);
  }

  private void check() {
    Instant now = clock.instant();
    Instant end = own.expiresAt();
    boolean isTurn = checks % AgentMessage.CertificateHeld.INTERVAL.dividedBy(CHECK) == 0;
    boolean isUrgent = end.isBefore(now.plus(URGENT_BEFORE_EXPIRY));
    if (isUrgent) {
      reporter.idleState().wake();
    }
    if (isTurn || isUrgent) {
      show();
    }
    // Do not warn at the first check, because a renewal may be on its way.
    if (isTurn
        && checks > 0
        && end.isBefore(wasRenewed ? now : now.plus(CertificateExpiry.WARNING))) {
      warnings.warn(own.file().toString(), end, now);
    }
    checks++;
  }

  private void show() {
    reporter.show(
        new AgentMessage.CertificateHeld(
            agent.agentId(), agent.region(), Pem.of(List.of(own.current()))));
  }

  /**
   * Stores the new certificate if the directive renews this agent's certificate. Ignores other
   * directives.
   */
  public void onDirective(DirectiveMessage message) {
    if (message instanceof DirectiveMessage.CertificateRenewed renewed
        && renewed.region().equals(agent.region())) {
      timer.once(() -> store(renewed.certificate()));
    }
  }

  private void store(String text) {
    try {
      X509Certificate renewed = Pem.certificates("the renewal", text).get(0);
      if (new RoleCertificateFiles(Directories.of(own.file())).renew(renewed)) {
        wasRenewed = true;
        CertificateExpiryLog.renewed(own.file(), CertificateExpiry.of(renewed));
        show();
      }
    } catch (IOException e) {
      CertificateExpiryLog.notRenewed(e);
    }
  }

  @Override
  public void close() {
    timer.close();
  }
}
