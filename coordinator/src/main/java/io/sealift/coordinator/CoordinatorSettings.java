package io.sealift.coordinator;

import io.sealift.coordinator.account.LegacySignaturePolicy;
import io.sealift.coordinator.api.ApiSettings;
import io.sealift.coordinator.certificate.CertificateAuthoritySettings;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.policy.CatalogPolicy.TagInheritance;
import io.sealift.coordinator.policy.TransferModeSetting;
import io.sealift.coordinator.tunnel.LocalTargets;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.Topics;
import io.sealift.operations.audit.AuditSettings;
import io.sealift.runtime.config.ByteSize;
import io.sealift.runtime.config.ConfigCheck;
import io.sealift.runtime.config.ConfigException;
import io.sealift.runtime.config.ConfigKey;
import io.sealift.runtime.config.ConfigReader;
import io.sealift.runtime.config.ConfigType;
import io.sealift.runtime.config.ConfigValues;
import io.sealift.runtime.config.ExposedPortCheck;
import io.sealift.runtime.telemetry.LogFormat;
import io.sealift.security.tls.CertificateFiles;
import io.sealift.security.tls.CertificateSettings;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The settings of one coordinator.
 *
 * @param coordinatorId unique name of the coordinator. If absent, a random id is stored in the data
 *     directory.
 * @param regions the first regions of the cluster
 * @param dataDirectory contains the administrator's access key and the key that encrypts secrets.
 *     All coordinators of a cluster need the same two files, and the same public recovery key.
 * @param backupDirectory gets a copy of each backup of the head office
 * @param port the port of the API; 0 means any free port
 * @param loopbackPort a further port of the API, without TLS
 * @param replicationFactor number of replicas of each topic
 * @param diskReserve new copies are refused if a broker's disk has less free space
 * @param archiveAfter jobs and operations move to the archive this long after their end
 * @param catalog settings and limits for images and copies
 * @param oldSignature whether requests with the older signature version are accepted
 * @param kmsRegion the region of KMS requests that name none
 * @param certificate the API's TLS certificate; without it, the API uses plain HTTP
 * @param audit where the audit log is written
 * @param proxyProtocol whether connections to the API begin with a header of the PROXY protocol
 */
@RecordBuilder
public record CoordinatorSettings(
    Optional<String> coordinatorId,
    Set<RegionId> regions,
    KafkaSettings kafka,
    Path dataDirectory,
    Optional<Path> backupDirectory,
    String bindHost,
    int port,
    Optional<Integer> loopbackPort,
    MetricsAddress metrics,
    int maxTargets,
    int runningPerRegion,
    int replicationFactor,
    ByteSize diskReserve,
    Duration archiveAfter,
    CatalogPolicy catalog,
    LegacySignaturePolicy oldSignature,
    Optional<RegionId> kmsRegion,
    Optional<CertificateFiles> certificate,
    Optional<CertificateAuthoritySettings> authority,
    AuditSettings audit,
    LocalTargets localTargets,
    boolean proxyProtocol) {

  private static final ConfigKey<String> ID =
      ConfigKey.optional(
          "coordinator.id",
          ConfigType.TEXT,
          "The coordinator's unique id. Default: an id that is generated once and kept in the data"
              + " directory.");

  /**
   * The Kafka session timeout: after this time without a heartbeat, another coordinator takes over
   * the engine. By default, brokers refuse a shorter timeout (group.min.session.timeout.ms).
   */
  public static final Duration SESSION_TIMEOUT = Duration.ofSeconds(6);

  private static final ConfigKey<List<RegionId>> REGIONS =
      ConfigKey.required(
          "regions",
          ConfigType.listOf(ConfigType.REGION),
          "The first regions. `sealift region add` and `region remove` change the regions later.");
  private static final ConfigKey<String> BOOTSTRAP_SERVERS =
      ConfigKey.required(
          "kafka.bootstrap-servers",
          ConfigType.TEXT,
          "Addresses of Kafka brokers, as host:port, separated by commas.");
  private static final ConfigKey<Integer> REPLICATION_FACTOR =
      ConfigKey.withDefault(
          "kafka.replication-factor",
          ConfigType.integer(1, 9),
          "3",
          "Replicas of each topic. With 1, all data is on a single broker.");

  private static final ConfigKey<ByteSize> DISK_RESERVE =
      ConfigKey.withDefault(
          "kafka.disk-reserve",
          ConfigType.size(ByteSize.parse("0B"), ByteSize.parse("1TiB")),
          "256MiB",
          "New copies and imports are refused while a broker's disk has less free space.");
  private static final ConfigKey<Path> DATA_DIRECTORY =
      ConfigKey.required(
          "coordinator.data-directory",
          ConfigType.PATH,
          "Directory with the administrator's access key, the key that encrypts secrets, and the"
              + " backups.");
  public static final ConfigKey<Path> BACKUP_DIRECTORY =
      ConfigKey.optional(
          "coordinator.backup-directory",
          ConfigType.PATH,
          "Existing directory, such as a network drive, that gets a copy of each backup of the head"
              + " office.");
  private static final ConfigKey<String> BIND_HOST =
      ConfigKey.withDefault(
          "coordinator.bind-host",
          ConfigType.TEXT,
          "127.0.0.1",
          "Address on which the API listens.");
  private static final ConfigKey<Integer> PORT =
      ConfigKey.withDefault(
          "coordinator.port",
          ConfigType.integer(0, 65_535),
          "8080",
          "Port of the API. 0 means any free port.");
  public static final ConfigKey<Integer> LOOPBACK_PORT =
      ConfigKey.optional(
          "coordinator.loopback-port",
          ConfigType.integer(1, 65_535),
          "Serves the API and the console on this port of 127.0.0.1, too, without TLS. Metrics on a"
              + " loopback address then have no TLS either. `sealift up` sets it.");
  private static final ConfigKey<Path> CERTIFICATE =
      ConfigKey.optional(
          "coordinator.tls-certificate",
          ConfigType.PATH,
          "Certificate of the API in PEM, with its chain. It may be a public one. The file is read"
              + " again when it changes.");
  private static final ConfigKey<Path> KEY =
      ConfigKey.optional(
          "coordinator.tls-key",
          ConfigType.PATH,
          "Private key of this certificate, in PEM (not encrypted).");
  private static final ConfigKey<Boolean> CLEAR_TEXT =
      ConfigKey.withDefault(
          "coordinator.clear-text",
          ConfigType.BOOLEAN,
          "false",
          "Allows the API without TLS on a public address, for example behind a TLS proxy. Anyone"
              + " on that network can read tickets and new access keys.");
  private static final ConfigKey<Boolean> PROXY_PROTOCOL =
      ConfigKey.withDefault(
          "coordinator.proxy-protocol",
          ConfigType.BOOLEAN,
          "false",
          "Connections to the API from other machines must begin with a header of the PROXY"
              + " protocol, which names the client for limits and the audit log. Let only your load"
              + " balancer reach the port.");
  private static final ConfigKey<Integer> MAX_TARGETS =
      ConfigKey.withDefault(
          "copy.max-targets",
          ConfigType.integer(1, 64),
          "5",
          "Largest number of target regions in one request.");
  private static final ConfigKey<Integer> RUNNING_PER_REGION =
      ConfigKey.withDefault(
          "copy.running-per-region",
          ConfigType.integer(1, 1000),
          "5",
          "Copies of one account that run at the same time in a region. Further ones wait.");

  private static final Duration ARCHIVE_AFTER = Duration.ofDays(30);
  private static final ConfigKey<Boolean> INHERIT_TAGS =
      ConfigKey.withDefault(
          "copy.inherit-tags",
          ConfigType.BOOLEAN,
          "true",
          "Copies of images get the tags of their source. If the request"
              + " sets the same key, its value is used.");
  private static final ConfigKey<List<RegionId>> ENCRYPTED_REGIONS =
      ConfigKey.optional(
          "copy.encrypted-regions",
          ConfigType.listOf(ConfigType.REGION),
          "Regions where copies never use the default key. Without a choice, they use the region's"
              + " service key. Encrypted=false is refused.");
  private static final ConfigKey<List<TransferModeSetting>> TRANSFER =
      ConfigKey.withDefault(
          "copy.transfer",
          ConfigType.listOf(TransferModeSetting.TYPE),
          "auto",
          "How blocks reach a region, if the request does not say it. The first entry that fits a"
              + " copy, or an import or export by the command line, counts. For imports and"
              + " exports, name a region twice: REGION>REGION. auto: a patch for the copies of a"
              + " rule, and on a link or with a rate limit below 32 MB/s. plain: never a patch, and"
              + " imports are stored uncompressed. compact: always a patch. full: like plain, and"
              + " also blocks that an older version has. Under plain, a request can choose only"
              + " full. Under full, it has no choice.");
  private static final ConfigKey<Boolean> OLD_SIGNATURE =
      ConfigKey.withDefault(
          "api.old-signature",
          ConfigType.BOOLEAN,
          "true",
          "Accepts requests that are signed with HMAC-SHA1 (signature version 1).");
  private static final ConfigKey<RegionId> KMS_REGION =
      ConfigKey.optional(
          "api.kms-region",
          ConfigType.REGION,
          "Region of KMS requests that name none. The official KMS clients never name one.");

  private static final List<ConfigKey<?>> OWN_KEYS =
      List.of(
          ID,
          REGIONS,
          BOOTSTRAP_SERVERS,
          Topics.PREFIX,
          KafkaSettings.CLEAR_TEXT,
          REPLICATION_FACTOR,
          DISK_RESERVE,
          DATA_DIRECTORY,
          BACKUP_DIRECTORY,
          BIND_HOST,
          PORT,
          LOOPBACK_PORT,
          MetricsAddress.BIND_HOST,
          MetricsAddress.PORT,
          CERTIFICATE,
          KEY,
          CLEAR_TEXT,
          PROXY_PROTOCOL,
          LocalTargets.BROKERS,
          MAX_TARGETS,
          RUNNING_PER_REGION,
          INHERIT_TAGS,
          ENCRYPTED_REGIONS,
          TRANSFER,
          OLD_SIGNATURE,
          KMS_REGION,
          LogFormat.SETTING);

  /** All settings, for the reference page. */
  public static final List<ConfigKey<?>> KEYS =
      Stream.of(OWN_KEYS, CertificateAuthoritySettings.KEYS, AuditSettings.KEYS)
          .flatMap(List::stream)
          .toList();

  private static final CertificateSettings TLS = new CertificateSettings(CERTIFICATE, KEY);
  private static final List<ConfigCheck> CHECKS =
      List.of(
          CoordinatorSettings::certificateProblems,
          LocalTargets::problems,
          CoordinatorSettings::proxyProblems,
          new ExposedPortCheck(BIND_HOST, CERTIFICATE, CLEAR_TEXT),
          new ExposedPortCheck(MetricsAddress.BIND_HOST, CERTIFICATE, CLEAR_TEXT),
          MetricsAddress.distinctPortsCheck(MetricsAddress.PORT, PORT),
          MetricsAddress.distinctPortsCheck(LOOPBACK_PORT, PORT),
          MetricsAddress.distinctPortsCheck(LOOPBACK_PORT, MetricsAddress.PORT),
          KafkaSettings.tlsRequiredCheck(BOOTSTRAP_SERVERS));

  public CoordinatorSettings {
    regions = Set.copyOf(regions);
  }

  /**
   * Validates the API's configured TLS certificate, and returns its problems. The list is empty if
   * a certificate from the cluster's authority is available as a fallback, so that a lost public
   * certificate does not block startup or a restore.
   */
  private static List<String> certificateProblems(ConfigValues values) {
    Optional<Path> clusterCertificate =
        values
            .find(CertificateAuthoritySettings.DIRECTORY)
            .flatMap(CertificateAuthoritySettings::coordinatorCertificateIn);
    Optional<CertificateFiles> files = TLS.read(values);
    boolean hasFallback =
        clusterCertificate.isPresent()
            && files.isPresent()
            && !files.get().certificate().startsWith(clusterCertificate.get().resolveSibling(""));
    return hasFallback ? List.of() : TLS.problems(values);
  }

  private static List<String> proxyProblems(ConfigValues values) {
    return values.find(PROXY_PROTOCOL).orElse(false) && values.find(PORT).equals(Optional.of(0))
        ? List.of(PROXY_PROTOCOL.name() + ": needs a fixed " + PORT.name())
        : List.of();
  }

  ApiSettings api() {
    return ApiSettings.listeningOn(bindHost, port)
        .withOldSignature(oldSignature)
        .withKmsRegion(kmsRegion)
        .withProxyProtocol(proxyProtocol);
  }

  /**
   * Finds a setting that names an unknown region. Without this check, a typo in a region's name
   * could silently disable its encryption requirement.
   */
  Optional<String> findUnknownRegion(Predicate<RegionId> isInJournal) {
    Map<ConfigKey<?>, Stream<RegionId>> regionsBySetting =
        Map.of(
            ENCRYPTED_REGIONS,
            catalog.encryptedRegions().stream(),
            TRANSFER,
            catalog.transfers().stream().flatMap(TransferModeSetting::regions),
            KMS_REGION,
            kmsRegion.stream());
    return regionsBySetting.entrySet().stream()
        .flatMap(setting ->
            setting
                .getValue()
                .filter(isInJournal.or(regions::contains).negate())
                .map(region ->
                    "%s: %s is no region of the cluster"
                        .formatted(setting.getKey().name(), region)))
        .sorted()
        .findFirst();
  }

  private static CatalogPolicy catalog(ConfigValues values) {

    return new CatalogPolicy(
        values.get(INHERIT_TAGS) ? TagInheritance.INHERITED : TagInheritance.OWN_ONLY,
        CatalogPolicy.DEFAULTS.maxImageBytes(),
        CatalogPolicy.DEFAULTS.maxImages(),
        CatalogPolicy.DEFAULTS.maxShares(),
        Set.copyOf(values.find(ENCRYPTED_REGIONS).orElse(List.of())),
        values.get(TRANSFER));
  }

  /**
   * Reads all settings of a coordinator that runs as its own process.
   *
   * @throws ConfigException with all problems found
   */
  public static ConfigValues read(Optional<Path> file, Map<String, String> environment)
      throws ConfigException {
    return ConfigReader.read(KEYS, KafkaSettings.CLIENT_KEYS, CHECKS, file, environment);
  }

  public static CoordinatorSettings of(ConfigValues values) {
    return of(values, LocalTargets.NONE);
  }

  /** Returns the settings of a coordinator whose tunnels lead to other services of its machine. */
  public static CoordinatorSettings of(ConfigValues values, LocalTargets localTargets) {
    return CoordinatorSettingsBuilder.builder()
        .coordinatorId(values.find(ID))
        .regions(Set.copyOf(values.get(REGIONS)))
        .kafka(
            new KafkaSettings(values.get(BOOTSTRAP_SERVERS), values.passThrough())
                .withTopics(values.get(Topics.PREFIX)))
        .dataDirectory(values.get(DATA_DIRECTORY))
        .backupDirectory(values.find(BACKUP_DIRECTORY))
        .bindHost(values.get(BIND_HOST))
        .port(values.get(PORT))
        .loopbackPort(values.find(LOOPBACK_PORT))
        .metrics(MetricsAddress.of(values))
        .maxTargets(values.get(MAX_TARGETS))
        .runningPerRegion(values.get(RUNNING_PER_REGION))
        .replicationFactor(values.get(REPLICATION_FACTOR))
        .diskReserve(values.get(DISK_RESERVE))
        .archiveAfter(ARCHIVE_AFTER)
        .catalog(catalog(values))
        .oldSignature(
            values.get(OLD_SIGNATURE)
                ? LegacySignaturePolicy.ACCEPTED
                : LegacySignaturePolicy.REFUSED)
        .kmsRegion(values.find(KMS_REGION))
        .certificate(TLS.read(values))
        .authority(CertificateAuthoritySettings.of(values))
        .audit(AuditSettings.of(values))
        .localTargets(localTargets.withBrokersOf(values))
        .proxyProtocol(values.get(PROXY_PROTOCOL))
        .build();
  }
}
