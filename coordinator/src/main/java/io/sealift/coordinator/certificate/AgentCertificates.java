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
  private static final Duration SILENCE_TIMEOUT =
      AgentMessage.RESTING_REPEAT_INTERVAL.multipliedBy(2);

  record PresentedCertificate(
      QualifiedAgentId agent, X509Certificate certificate, Instant receivedAt) {}

  private final Map<RegionId, PresentedCertificate> earliestByRegion = new TreeMap<>();
  private final Map<RegionId, PresentedCertificate> renewalCandidates = new HashMap<>();

  synchronized void record(PresentedCertificate presented) {
    earliestByRegion.merge(presented.agent().region(), presented, AgentCertificates::moreUrgent);
    renewalCandidates.merge(presented.agent().region(), presented, AgentCertificates::moreUrgent);
  }

  private static PresentedCertificate moreUrgent(
      PresentedCertificate existing, PresentedCertificate incoming) {
    boolean isOutdated =
        existing.agent().equals(incoming.agent())
            || existing.receivedAt().plus(SILENCE_TIMEOUT).isBefore(incoming.receivedAt());
    return isOutdated
            || CertificateExpiry.of(incoming.certificate())
                .isBefore(CertificateExpiry.of(existing.certificate()))
        ? incoming
        : existing;
  }

  /** Returns the earliest-expiring agent certificate of each region, including offline regions. */
  synchronized List<PresentedCertificate> earliestExpiringPerRegion() {
    return List.copyOf(earliestByRegion.values());
  }

  /**
   * Removes and returns the candidates for renewal: for each region, the first certificate to
   * expire among those presented since the last call.
   */
  synchronized List<PresentedCertificate> takeRenewalCandidates() {
    List<PresentedCertificate> candidates = List.copyOf(renewalCandidates.values());
    renewalCandidates.clear();
    return candidates;
  }
}
