package io.sealift.coordinator.certificate;

import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.security.tls.CertificateExpiry;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The certificates that agents have presented. Only two are kept for each region, so that a hostile
 * region can neither exhaust memory nor flood the certificate authority with renewals. Thread-safe.
 */
final class AgentCertificates {
  private static final Duration SILENCE = AgentMessage.RESTING_REPEAT.multipliedBy(2);

  record PresentedCertificate(
      QualifiedAgentId agent, X509Certificate certificate, Instant heardAt) {}

  private final Map<RegionId, PresentedCertificate> earliest = new TreeMap<>();
  private final Map<RegionId, PresentedCertificate> waiting = new HashMap<>();

  synchronized void heard(PresentedCertificate held) {
    earliest.merge(held.agent().region(), held, AgentCertificates::moreUrgent);
    waiting.merge(held.agent().region(), held, AgentCertificates::moreUrgent);
  }

  private static PresentedCertificate moreUrgent(
      PresentedCertificate old, PresentedCertificate fresh) {
    boolean isOutdated =
        old.agent().equals(fresh.agent()) || old.heardAt().plus(SILENCE).isBefore(fresh.heardAt());
    return isOutdated
            || CertificateExpiry.of(fresh.certificate())
                .isBefore(CertificateExpiry.of(old.certificate()))
        ? fresh
        : old;
  }

  /** Returns the earliest-expiring agent certificate of each region, including offline regions. */
  synchronized List<PresentedCertificate> earliest() {
    return List.copyOf(earliest.values());
  }

  /**
   * Removes and returns the candidates for renewal: for each region, the first certificate to
   * expire among those presented since the last call.
   */
  synchronized List<PresentedCertificate> takeWaiting() {
    List<PresentedCertificate> taken = List.copyOf(waiting.values());
    waiting.clear();
    return taken;
  }
}
