package io.sealift.coordinator.certificate;

import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.coordinator.certificate.CertificateInUse.Holder;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.Region;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.BrokerCertificateMonitor;
import io.sealift.net.kafka.KafkaRole;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.Principals;
import io.sealift.net.kafka.SiteTokenBucket;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.api.AccountApi.KafkaCredentials;
import io.sealift.protocol.api.CertificateJson;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.Worker;
import io.sealift.runtime.telemetry.CertificateGauges;
import io.sealift.security.authority.CertificateDirectory;
import io.sealift.security.tls.CertificateExpiry;
import io.sealift.security.tls.CertificateExpiryLog;
import io.sealift.security.tls.Pem;
import io.sealift.security.tls.ReloadingCertificate;
import io.sealift.security.tls.TlsCertificate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Tracks the expiry of the certificates of brokers, agents and this coordinator, and renews them if
 * this coordinator has the authority's key. Duplicate renewals by several coordinators are
 * harmless. Thread-safe; runs a background thread.
 */
public final class ClusterCertificates implements AutoCloseable {
  private static final Duration MIN_CHECK_INTERVAL = Duration.ofSeconds(2);
  private static final Duration MAX_CHECK_INTERVAL = Duration.ofMinutes(1);
  private static final int CHECKS_PER_LIFETIME = 30;
  private static final int RENEWAL_BYTES = 1 << 10;

  /**
   * The lifetime of a Kafka producer's certificate. It is practically unlimited, because producers
   * cannot renew certificates. Their access ends with their access key instead.
   */
  private static final Duration PRODUCER_LIFETIME = Duration.ofDays(36_500);

  /** Sends a message to all agents. */
  @FunctionalInterface
  public interface Sender {
    void send(DirectiveMessage message) throws IOException, InterruptedException;
  }

  private final Optional<CertificateAuthoritySettings> authority;
  private final KafkaSettings kafka;
  private final ClusterStateReplica replica;
  private final InstantSource clock;
  private final AgentCertificates agentCertificates = new AgentCertificates();
  private final Map<Holder, Supplier<X509Certificate>> ownCertificates = new ConcurrentHashMap<>();
  private final Worker timer;
  private final SiteTokenBucket renewalLimiter = SiteTokenBucket.ofChanges();
  private final SiteTokenBucket errorLogLimiter = SiteTokenBucket.ofFaults();
  private final CertificateExpiryLog expiryLog = new CertificateExpiryLog();
  private volatile Optional<BrokerCertificateMonitor> brokerMonitor = Optional.empty();

  private volatile Supplier<Optional<String>> apiFilesProblem = Optional::empty;

  public ClusterCertificates(
      Optional<CertificateAuthoritySettings> authority,
      KafkaSettings kafka,
      ClusterStateReplica replica,
      RoleRuntime runtime) {
    this.authority = authority;
    this.kafka = kafka;
    this.replica = replica;
    this.clock = runtime;
    this.timer = runtime.worker("certificates");
  }

  public Optional<CertificateAuthoritySettings> authority() {
    return authority;
  }

  /**
   * Returns the settings of the certificate authority.
   *
   * @throws RefusedException with {@code CONFLICT} if this coordinator has no authority
   */
  public CertificateAuthoritySettings requireAuthority() {
    return authority.orElseThrow(() ->
        RefusedException.conflict(
            "authority",
            "this coordinator signs no certificates, because authority.directory is not set"));
  }

  /** Kafka's address for sites and producers, and the names of the topics. */
  public KafkaSettings kafka() {
    return kafka;
  }

  /**
   * Returns what an account's producer needs to connect to Kafka.
   *
   * @param grantCommand present if Kafka's users are not Sealift's own; then no certificate is
   *     issued
   */
  public KafkaCredentials forProducer(
      KafkaRole.AccountProducer role, String accessKeyId, Optional<String> grantCommand) {
    Topics topics = kafka.topics();
    var credentials =
        new KafkaCredentials(
            kafka.bootstrapServers(),
            List.of(role.eventTopic(topics), topics.unauthenticated()),
            "",
            "",
            "",
            topics.copyRequests(),
            topics.accountGroupPrefix(role.account()),
            grantCommand);
    if (grantCommand.isPresent()) {
      return credentials;
    }
    Instant now = clock.instant();
    CertificateDirectory directory = requireAuthority().openDirectory(now);
    try {
      TlsCertificate issued =
          directory
              .authority()
              .issueForClient(Principals.producer(accessKeyId), now, PRODUCER_LIFETIME);
      return credentials.withCertificate(
          Pem.of(directory.authorities()), Pem.of(issued.chain()), Pem.of(issued.key()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Starts to monitor the expiry of the brokers' certificates and of this coordinator's Kafka
   * client certificate. First renews them if this coordinator has the authority's key.
   *
   * @throws IOException if the coordinator's certificate has expired, or the authority cannot be
   *     read
   */
  public void watchKafka(KafkaSettings settings, MeterRegistry meters) throws IOException {
    startRenewals();
    ReloadingCertificate.open(settings.clientCertificate(), clock.instant())
        .ifPresent(clientCertificate -> {
          CertificateGauges.register(meters, "kafka-client", clock, clientCertificate::expiresAt);
          watch(Holder.KAFKA_CLIENT, clientCertificate::current);
        });
    brokerMonitor = Optional.of(BrokerCertificateMonitor.start(settings, meters, clock));
  }

  public void watchApiFiles(Supplier<Optional<String>> problem) {
    apiFilesProblem = problem;
  }

  /** Returns why the API's configured TLS certificate files are unusable, or empty if they work. */
  public Optional<String> apiProblem() {
    return apiFilesProblem.get();
  }

  /** Adds a certificate that this coordinator presents to those that are monitored for expiry. */
  public void watch(Holder holder, Supplier<X509Certificate> certificate) {
    ownCertificates.put(holder, certificate);
  }

  /**
   * Renews the certificates in the authority's directory that are due, now and then periodically.
   * This must not wait for Kafka, which cannot start with an expired certificate.
   */
  private void startRenewals() throws IOException {
    if (authority.isPresent()) {
      CertificateAuthoritySettings authoritySettings = authority.get();
      var _ = authoritySettings.openDirectory(clock.instant()).authority();
      renewFiles(authoritySettings);
      Duration checkInterval =
          Collections.min(
              List.of(
                  MAX_CHECK_INTERVAL, authoritySettings.lifetime().dividedBy(CHECKS_PER_LIFETIME)));
      timer.repeat(checkInterval, checkInterval, () -> renewFiles(authoritySettings));
    }
  }

  /** Starts the background tasks that renew the agents' certificates and log expiry warnings. */
  public void start(Sender sender) {
    authority.ifPresent(authority ->
        timer.repeat(MIN_CHECK_INTERVAL, MIN_CHECK_INTERVAL, () -> renewAgents(authority, sender)));
    timer.repeat(MAX_CHECK_INTERVAL.dividedBy(2), MAX_CHECK_INTERVAL, this::logExpiryWarnings);
  }

  /**
   * Records the certificate that an agent reports, for expiry warnings and renewal. Ignores other
   * messages.
   */
  public void onAgentMessage(AgentMessage message) {
    if (message instanceof AgentMessage.CertificateHeld held) {
      QualifiedAgentId agent = new QualifiedAgentId(held.region(), held.agentId());
      try {
        agentCertificates.record(
            new AgentCertificates.PresentedCertificate(
                agent,
                Pem.certificates(holderName(agent), held.certificate()).get(0),
                clock.instant()));
      } catch (IOException e) {
        if (errorLogLimiter.tryAcquire(held.region().value(), 1, clock.millis())) {
          CertificateExpiryLog.logRenewalFailure(e);
        }
      }
    }
  }

  /**
   * Whether the reporting agent's region exists, and the certificate's common name is that region's
   * current Kafka user.
   */
  private boolean belongsToRegion(AgentCertificates.PresentedCertificate presented) {
    return replica
        .read(state -> Region.active(state, presented.agent().region()))
        .filter(region ->
            region.principal().equals(TlsCertificate.commonNameOf(presented.certificate())))
        .isPresent();
  }

  void renewAgents(CertificateAuthoritySettings authority, Sender sender)
      throws InterruptedException {
    for (AgentCertificates.PresentedCertificate presented :
        agentCertificates.takeRenewalCandidates()) {
      try {
        Optional<X509Certificate> renewed =
            belongsToRegion(presented)
                ? authority.openDirectory(clock.instant()).renewIfDue(presented.certificate())
                : Optional.empty();
        // Rate-limit renewals: every site downloads each one, and a site can ask endlessly.
        if (renewed.isPresent()
            && renewalLimiter.tryAcquire(
                presented.agent().region().value(), RENEWAL_BYTES, clock.millis())) {
          sender.send(
              new DirectiveMessage.CertificateRenewed(
                  presented.agent().region(), Pem.of(List.of(renewed.get()))));
        }
      } catch (IOException e) {
        CertificateExpiryLog.logRenewalFailure(e);
      }
    }
  }

  private void renewFiles(CertificateAuthoritySettings authority) {
    try {
      authority.openDirectory(clock.instant()).renewAll();
    } catch (IOException e) {
      CertificateExpiryLog.logRenewalFailure(e);
    }
  }

  private void logExpiryWarnings() {
    list().stream()
        .filter(CertificateJson::needsUser)
        .forEach(certificate ->
            expiryLog.warn(
                "the certificate of " + certificate.holder(),
                certificate.expiresAt(),
                clock.instant()));
  }

  /**
   * Returns the certificates in use, the earliest expiry first. For each region, only the first
   * certificate to expire is included.
   */
  public List<CertificateJson> list() {
    return inUse().stream().map(CertificateInUse::json).toList();
  }

  /**
   * Returns the certificates in use, the earliest expiry first, each with the kind of process that
   * presents it.
   */
  public List<CertificateInUse> inUse() {
    List<CertificateInUse> certificates = new ArrayList<>();
    ownCertificates.forEach((holder, supplier) ->
        certificates.add(describe(holder, holder.displayName(), Optional.empty(), supplier.get())));
    brokerMonitor
        .map(BrokerCertificateMonitor::certificates)
        .orElse(Map.of())
        .forEach((name, certificate) ->
            certificates.add(describe(Holder.BROKER, name, Optional.empty(), certificate)));
    for (AgentCertificates.PresentedCertificate presented :
        agentCertificates.earliestExpiringPerRegion()) {
      RegionId region = presented.agent().region();
      if (replica.read(state -> state.regions().contains(region))) {
        certificates.add(
            describe(
                Holder.AGENT,
                holderName(presented.agent()),
                Optional.of(region),
                presented.certificate()));
      }
    }
    certificates.sort(
        Comparator.comparing(
            CertificateInUse::json,
            Comparator.comparing(CertificateJson::expiresAt)
                .thenComparing(CertificateJson::holder)));
    return certificates;
  }

  private static String holderName(QualifiedAgentId agent) {
    return "agent %s of region %s".formatted(agent.agentId(), agent.region());
  }

  private CertificateInUse describe(
      Holder holder, String name, Optional<RegionId> region, X509Certificate certificate) {
    Instant now = clock.instant();
    Optional<CertificateAuthoritySettings> renewer =
        authority.filter(authority -> canRenew(authority.openDirectory(now), certificate));
    Duration warningPeriod =
        renewer
            .map(authority -> authority.lifetime().dividedBy(3))
            // For an externally renewed certificate, warn only in the last quarter of its lifetime,
            // because Certbot renews it when a third is left.
            .or(() ->
                Optional.of(
                    Duration.between(
                            certificate.getNotBefore().toInstant(),
                            CertificateExpiry.of(certificate))
                        .dividedBy(4)))
            .filter(period -> period.compareTo(CertificateExpiry.WARNING_PERIOD) < 0)
            .orElse(CertificateExpiry.WARNING_PERIOD);
    Instant expiresAt = CertificateExpiry.of(certificate);
    return new CertificateInUse(
        holder,
        new CertificateJson(
            name,
            region,
            expiresAt,
            expiresAt.minus(warningPeriod),
            renewer.isPresent(),
            expiresAt.isBefore(now.plus(warningPeriod))));
  }

  private static boolean canRenew(CertificateDirectory directory, X509Certificate certificate) {
    try {
      return directory.hasIssued(certificate)
          && CertificateExpiry.of(certificate).isBefore(directory.authority().self().expiresAt());
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void close() {
    timer.close();
    brokerMonitor.ifPresent(BrokerCertificateMonitor::close);
  }
}
