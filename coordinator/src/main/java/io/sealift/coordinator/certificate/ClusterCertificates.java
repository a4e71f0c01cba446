package io.sealift.coordinator.certificate;

import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.coordinator.certificate.CertificateInUse.Holder;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.Region;
import io.sealift.model.AccountId;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.BrokerCertificateMonitor;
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
import io.sealift.security.authority.CertificateAuthority;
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
  private static final Duration SHORTEST_CHECK = Duration.ofSeconds(2);
  private static final Duration LONGEST_CHECK = Duration.ofMinutes(1);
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
  private final String kafka;
  private final ClusterStateReplica view;
  private final InstantSource clock;
  private final AgentCertificates agents = new AgentCertificates();
  private final Map<Holder, Supplier<X509Certificate>> ownCertificates = new ConcurrentHashMap<>();
  private final Worker timer;
  private final SiteTokenBucket renewals = SiteTokenBucket.ofChanges();
  private final SiteTokenBucket faults = SiteTokenBucket.ofFaults();
  private final CertificateExpiryLog warnings = new CertificateExpiryLog();
  private volatile Optional<BrokerCertificateMonitor> brokers = Optional.empty();

  private volatile Supplier<Optional<String>> apiFiles = Optional::empty;

  public ClusterCertificates(
      Optional<CertificateAuthoritySettings> authority,
      String kafka,
      ClusterStateReplica view,
      RoleRuntime runtime) {
    this.authority = authority;
    this.kafka = kafka;
    this.view = view;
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
    return authority.orElseThrow(
        () ->
            RefusedException.conflict(
                "authority",
                "this coordinator signs no certificates, because authority.directory is not set"));
  }

  public String kafka() {
    return kafka;
  }

  /**
   * Issues the Kafka client certificate of an account's producer.
   *
   * @throws RefusedException with {@code CONFLICT} if this coordinator has no authority
   */
  public KafkaCredentials forProducer(AccountId account, String accessKeyId, String eventTopic) {
    Instant now = clock.instant();
    CertificateDirectory directory = requireAuthority().at(now);
    try {
      TlsCertificate issued =
          directory
              .authority()
              .issueForClient(Principals.producer(accessKeyId), now, PRODUCER_LIFETIME);
      return new KafkaCredentials(
          kafka,
          List.of(eventTopic, Topics.UNAUTHENTICATED),
          Topics.accountGroups(account),
          Pem.of(directory.authorities()),
          Pem.of(issued.chain()),
          Pem.of(issued.key()));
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
        .ifPresent(
            own -> {
              CertificateGauges.register(meters, "kafka-client", clock, own::expiresAt);
              watch(Holder.KAFKA_CLIENT, own::current);
            });
    brokers = Optional.of(BrokerCertificateMonitor.start(settings, meters, clock));
  }

  public void watchApiFiles(Supplier<Optional<String>> problem) {
    apiFiles = problem;
  }

  /** Returns why the API's configured TLS certificate files are unusable, or empty if they work. */
  public Optional<String> apiProblem() {
    return apiFiles.get();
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
      CertificateAuthoritySettings own = authority.get();
      CertificateAuthority unused = own.at(clock.instant()).authority();
      renewFiles(own);
      Duration check =
          Collections.min(List.of(LONGEST_CHECK, own.lifetime().dividedBy(CHECKS_PER_LIFETIME)));
      timer.repeat(check, check, () -> renewFiles(own));
    }
  }

  /** Starts the background tasks that renew the agents' certificates and log expiry warnings. */
  public void start(Sender sender) {
    authority.ifPresent(
        own -> timer.repeat(SHORTEST_CHECK, SHORTEST_CHECK, () -> renewAgents(own, sender)));
    timer.repeat(LONGEST_CHECK.dividedBy(2), LONGEST_CHECK, this::warn);
  }

  /**
   * Records the certificate that an agent reports, for expiry warnings and renewal. Ignores other
   * messages.
   */
  public void onAgentMessage(AgentMessage message) {
    if (message instanceof AgentMessage.CertificateHeld held) {
      QualifiedAgentId agent = new QualifiedAgentId(held.region(), held.agentId());
      try {
        agents.heard(
            new AgentCertificates.PresentedCertificate(
                agent,
                Pem.certificates(holder(agent), held.certificate()).get(0),
                clock.instant()));
      } catch (IOException e) {
        if (faults.take(held.region().value(), 1, clock.millis())) {
          CertificateExpiryLog.notRenewed(e);
        }
      }
    }
  }

  /**
   * Whether the reporting agent's region exists, and the certificate's common name is that region's
   * current Kafka user.
   */
  private boolean isOwn(AgentCertificates.PresentedCertificate held) {
    return view.read(state -> Region.active(state, held.agent().region()))
        .filter(
            region -> region.principal().equals(TlsCertificate.commonNameOf(held.certificate())))
        .isPresent();
  }

  void renewAgents(CertificateAuthoritySettings own, Sender sender) throws InterruptedException {
    for (AgentCertificates.PresentedCertificate held : agents.takeWaiting()) {
      try {
        Optional<X509Certificate> renewed =
            isOwn(held) ? own.at(clock.instant()).renewed(held.certificate()) : Optional.empty();
        // Rate-limit renewals: every site downloads each one, and a site can ask endlessly.
        if (renewed.isPresent()
            && renewals.take(held.agent().region().value(), RENEWAL_BYTES, clock.millis())) {
          sender.send(
              new DirectiveMessage.CertificateRenewed(
                  held.agent().region(), Pem.of(List.of(renewed.get()))));
        }
      } catch (IOException e) {
        CertificateExpiryLog.notRenewed(e);
      }
    }
  }

  private void renewFiles(CertificateAuthoritySettings own) {
    try {
      own.at(clock.instant()).renewAll();
    } catch (IOException e) {
      CertificateExpiryLog.notRenewed(e);
    }
  }

  private void warn() {
    list().stream()
        .filter(CertificateJson::needsUser)
        .forEach(
            found ->
                warnings.warn(
                    "the certificate of " + found.holder(), found.expiresAt(), clock.instant()));
  }

  /**
   * Returns the certificates in use, the earliest expiry first. For each region, only the first
   * certificate to expire is included.
   */
  public List<CertificateJson> list() {
    return watched().stream().map(CertificateInUse::json).toList();
  }

  /**
   * Returns the certificates in use, the earliest expiry first, each with the kind of process that
   * presents it.
   */
  public List<CertificateInUse> watched() {
    List<CertificateInUse> all = new ArrayList<>();
    ownCertificates.forEach(
        (holder, own) -> all.add(describe(holder, holder.words(), Optional.empty(), own.get())));
    brokers
        .map(BrokerCertificateMonitor::shown)
        .orElse(Map.of())
        .forEach((name, shown) -> all.add(describe(Holder.BROKER, name, Optional.empty(), shown)));
    for (AgentCertificates.PresentedCertificate held : agents.earliest()) {
      RegionId region = held.agent().region();
      if (view.read(state -> state.regions().contains(region))) {
        all.add(
            describe(Holder.AGENT, holder(held.agent()), Optional.of(region), held.certificate()));
      }
    }
    all.sort(
        Comparator.comparing(
            CertificateInUse::json,
            Comparator.comparing(CertificateJson::expiresAt)
                .thenComparing(CertificateJson::holder)));
    return all;
  }

  private static String holder(QualifiedAgentId agent) {
    return "agent %s of region %s".formatted(agent.agentId(), agent.region());
  }

  private CertificateInUse describe(
      Holder holder, String name, Optional<RegionId> region, X509Certificate certificate) {
    Instant now = clock.instant();
    Optional<CertificateAuthoritySettings> renewer =
        authority.filter(own -> renews(own.at(now), certificate));
    Duration warning =
        renewer
            .map(own -> own.lifetime().dividedBy(3))
            // For an externally renewed certificate, warn only in the last quarter of its lifetime,
            // because Certbot renews it when a third is left.
            .or(
                () ->
                    Optional.of(
                        Duration.between(
                                certificate.getNotBefore().toInstant(),
                                CertificateExpiry.of(certificate))
                            .dividedBy(4)))
            .filter(overdue -> overdue.compareTo(CertificateExpiry.WARNING) < 0)
            .orElse(CertificateExpiry.WARNING);
    Instant end = CertificateExpiry.of(certificate);
    return new CertificateInUse(
        holder,
        new CertificateJson(
            name,
            region,
            end,
            end.minus(warning),
            renewer.isPresent(),
            end.isBefore(now.plus(warning))));
  }

  private static boolean renews(CertificateDirectory directory, X509Certificate certificate) {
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
    brokers.ifPresent(BrokerCertificateMonitor::close);
  }
}
