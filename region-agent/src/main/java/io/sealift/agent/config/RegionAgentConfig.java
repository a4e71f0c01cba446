package io.sealift.agent.config;

import static java.util.function.Predicate.not;

import io.sealift.agent.store.s3.BucketConfig;
import io.sealift.model.AgentId;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.Topics;
import io.sealift.net.tunnel.TunnelClient;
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
import io.sealift.security.tls.CertificateSettings;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The settings of a region agent process, from its configuration file and environment. */
public final class RegionAgentConfig {
  private static final int MAX_PORT = 65_535;

  private static final ConfigKey<AgentId> ID =
      ConfigKey.required(
          "agent.id",
          new ConfigType<>("agent id", AgentId::new),
          "The agent's unique id. It must stay the same after a restart.");
  private static final ConfigKey<RegionId> REGION =
      ConfigKey.required("agent.region", ConfigType.REGION, "Region of this agent.");
  private static final ConfigKey<String> BOOTSTRAP_SERVERS =
      ConfigKey.required(
          "kafka.bootstrap-servers",
          ConfigType.TEXT,
          "Addresses of Kafka brokers, as host:port, separated by commas.");
  private static final ConfigKey<Path> STORE_DIRECTORY =
      ConfigKey.required(
          "agent.store-directory",
          ConfigType.PATH,
          "Directory of the region's store. All agents of the region share it. With s3.url, it"
              + " holds only this agent's scratch files.");
  private static final ConfigKey<Path> KEY_RING_DIRECTORY =
      ConfigKey.required(
          "agent.key-ring-directory",
          ConfigType.PATH,
          "Directory of the region's key ring. All agents of the region share it, unless the ring"
              + " is in a bucket.");
  private static final ConfigKey<String> BIND_HOST =
      ConfigKey.withDefault(
          "agent.bind-host", ConfigType.TEXT, "127.0.0.1", "Address on which the agent listens.");
  private static final ConfigKey<String> ADVERTISED_HOST =
      ConfigKey.optional(
          "agent.advertised-host",
          ConfigType.TEXT,
          "Name or address of this agent for other machines. Default: the bind host, or with"
              + " 0.0.0.0 the machine's present address on the way to Kafka.");
  private static final ConfigKey<Integer> BLOCK_PORT =
      ConfigKey.withDefault(
          "agent.block-port",
          ConfigType.integer(0, MAX_PORT),
          "0",
          "Port for encrypted blocks, used by agents and clients. 0 means any free port.");
  private static final ConfigKey<Integer> CONTROL_PORT =
      ConfigKey.withDefault(
          "agent.control-port",
          ConfigType.integer(0, MAX_PORT),
          "0",
          "Port for data keys, and to announce uploads and downloads. 0 means any free port.");
  private static final ConfigKey<Integer> ADVERTISED_BLOCK_PORT =
      ConfigKey.optional(
          "agent.advertised-block-port",
          ConfigType.integer(1, MAX_PORT),
          "The port that a router forwards to the block port. Default: that port itself.");
  private static final ConfigKey<Integer> ADVERTISED_CONTROL_PORT =
      ConfigKey.optional(
          "agent.advertised-control-port",
          ConfigType.integer(1, MAX_PORT),
          "The port that a router forwards to the control port. Default: that port itself.");
  private static final ConfigKey<Integer> MANAGEMENT_PORT =
      ConfigKey.withDefault(
          "agent.management-port",
          ConfigType.integer(0, MAX_PORT),
          "0",
          "Port for metrics and health checks. 0 means any free port.");
  private static final ConfigKey<String> MANAGEMENT_BIND_HOST =
      ConfigKey.withDefault(
          "agent.management-bind-host",
          ConfigType.TEXT,
          "127.0.0.1",
          "Address or name on which the management port listens. It needs no login. If several"
              + " machines share the name, the agent uses its own address.");
  private static final ConfigKey<Path> MANAGEMENT_CERTIFICATE =
      ConfigKey.optional(
          "agent.management-certificate",
          ConfigType.PATH,
          "Certificate of the management port in PEM, for TLS. The file is read again when it"
              + " changes.");
  private static final ConfigKey<Path> MANAGEMENT_KEY =
      ConfigKey.optional(
          "agent.management-key",
          ConfigType.PATH,
          "Private key of this certificate, in PEM (not encrypted).");
  private static final ConfigKey<Boolean> MANAGEMENT_CLEAR_TEXT =
      ConfigKey.withDefault(
          "agent.management-clear-text",
          ConfigType.BOOLEAN,
          "false",
          "Allows the management port without TLS on a public address. Anyone on that network can"
              + " read the metrics.");
  private static final ConfigKey<Integer> SLOTS =
      ConfigKey.withDefault(
          "agent.slots",
          ConfigType.integer(0, 64),
          "0",
          "Number of attempts that run at the same time. 0 means one for each processor, from 2 to"
              + " 16. An agent with a small heap runs fewer.");
  private static final ConfigKey<ByteSize> STORE_RESERVE =
      ConfigKey.optional(
          "agent.store-reserve",
          ConfigType.size(ByteSize.parse("0B"), ByteSize.parse("1TiB")),
          "Free space that copies and imports leave on the store's disk. Default: a tenth of the"
              + " disk, and at most 10GiB.");
  private static final List<ConfigKey<?>> OWN_KEYS =
      List.of(
          ID,
          REGION,
          BOOTSTRAP_SERVERS,
          Topics.PREFIX,
          KafkaSettings.CLEAR_TEXT,
          STORE_DIRECTORY,
          KEY_RING_DIRECTORY,
          BIND_HOST,
          ADVERTISED_HOST,
          BLOCK_PORT,
          CONTROL_PORT,
          ADVERTISED_BLOCK_PORT,
          ADVERTISED_CONTROL_PORT,
          MANAGEMENT_PORT,
          MANAGEMENT_BIND_HOST,
          MANAGEMENT_CERTIFICATE,
          MANAGEMENT_KEY,
          MANAGEMENT_CLEAR_TEXT,
          SLOTS,
          STORE_RESERVE,
          LogFormat.SETTING);

  /** All settings, for the reference page. */
  public static final List<ConfigKey<?>> KEYS =
      Stream.of(
              OWN_KEYS,
              HeadOfficeConfig.KEYS,
              BucketConfig.KEYS,
              KeyRingConfig.KEYS,
              AuditSettings.KEYS)
          .flatMap(List::stream)
          .toList();

  private static final CertificateSettings MANAGEMENT_TLS =
      new CertificateSettings(MANAGEMENT_CERTIFICATE, MANAGEMENT_KEY);

  // Only the management port is checked for clear-text exposure: the block port serves encrypted
  // blocks, and the control port always uses TLS.
  private static final List<ConfigCheck> CHECKS =
      List.of(
          MANAGEMENT_TLS,
          new ExposedPortCheck(MANAGEMENT_BIND_HOST, MANAGEMENT_CERTIFICATE, MANAGEMENT_CLEAR_TEXT),
          BucketConfig.rejectBucketUrlIn(STORE_DIRECTORY),
          BucketConfig::problems,
          HeadOfficeConfig::problems,
          KeyRingConfig::problems,
          KafkaSettings.tlsRequiredCheck(BOOTSTRAP_SERVERS));

  private RegionAgentConfig() {}

  /**
   * Reads all settings from a file and the environment.
   *
   * @throws ConfigException with every problem that was found
   */
  public static ConfigValues read(Optional<Path> file, Map<String, String> environment)
      throws ConfigException {
    return ConfigReader.read(KEYS, KafkaSettings.CLIENT_KEYS, CHECKS, file, environment);
  }

  /**
   * Reads all settings from a file and the environment, but does not check the management
   * certificate, because a backup or a restore must work without it.
   *
   * @throws ConfigException with every problem that was found
   */
  public static ConfigValues readWithAnyCertificate(
      Optional<Path> file, Map<String, String> environment) throws ConfigException {
    List<ConfigCheck> checks = CHECKS.stream().filter(not(MANAGEMENT_TLS::equals)).toList();
    return ConfigReader.read(KEYS, KafkaSettings.CLIENT_KEYS, checks, file, environment);
  }

  public static RegionAgentSettings of(ConfigValues values) {
    return of(values, Optional.empty());
  }

  /** Returns the settings of an agent that may run beside a coordinator, whose API has this URL. */
  public static RegionAgentSettings of(ConfigValues values, Optional<URI> localCoordinator) {
    Optional<TunnelClient> headOffice = HeadOfficeConfig.client(values, localCoordinator);
    boolean forwardsKafka = HeadOfficeConfig.forwardsKafka(values, values.get(BOOTSTRAP_SERVERS));
    RegionAgentSettings.Limits defaults = RegionAgentSettings.Limits.DEFAULT;
    int slots = values.get(SLOTS) == 0 ? defaults.slots() : values.get(SLOTS);
    return RegionAgentSettingsBuilder.builder()
        .agentId(values.get(ID))
        .region(values.get(REGION))
        .kafka(
            new KafkaSettings(
                    values.get(BOOTSTRAP_SERVERS),
                    values.passThrough(),
                    headOffice.filter(client -> forwardsKafka))
                .withTopics(values.get(Topics.PREFIX)))
        .storeDirectory(values.get(STORE_DIRECTORY))
        .bucket(BucketConfig.of(values))
        .keys(KeyRingConfig.of(values.get(KEY_RING_DIRECTORY), values))
        .bindHost(values.get(BIND_HOST))
        .advertisedHost(values.find(ADVERTISED_HOST).orElse(values.get(BIND_HOST)))
        .ports(
            new RegionAgentSettings.Ports(
                values.get(BLOCK_PORT),
                values.get(CONTROL_PORT),
                values.get(MANAGEMENT_PORT),
                values.find(ADVERTISED_BLOCK_PORT),
                values.find(ADVERTISED_CONTROL_PORT)))
        .limits(
            defaults
                .withSlots(slots)
                .withStoreReserve(
                    values
                        .find(STORE_RESERVE)
                        .map(ByteSize::bytes)
                        .orElse(defaults.storeReserve())))
        .management(
            new RegionAgentSettings.Management(
                values.get(MANAGEMENT_BIND_HOST), MANAGEMENT_TLS.read(values)))
        .audit(AuditSettings.of(values))
        .headOffice(headOffice)
        .atHeadOffice(headOffice.isPresent() && !forwardsKafka)
        .build();
  }
}
