package io.sealift.net.kafka;

import io.sealift.net.tunnel.TunnelClient;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.runtime.config.ConfigCheck;
import io.sealift.runtime.config.ConfigKey;
import io.sealift.runtime.config.ConfigReader;
import io.sealift.runtime.config.ConfigType;
import io.sealift.runtime.config.Loopback;
import io.sealift.runtime.config.PassThroughKeys;
import io.sealift.security.authority.RoleCertificateFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.RoundRobinPartitioner;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The address of Kafka, the names of the topics, and the properties of all Kafka clients in
 * Sealift. Operators can add properties (security, timeouts), but cannot override those that are
 * needed for correct results. All clients use strings as record keys, and byte arrays as record
 * values.
 */
public final class KafkaSettings {
  /**
   * The largest record in any topic, in bytes. Tasks and journal entries of images with very many
   * segments can be this large.
   */
  public static final int MAX_RECORD_BYTES = 8 << 20;

  /**
   * The configuration keys that are passed on to Kafka's clients without their prefix, such as
   * {@code kafka.client.security.protocol}.
   */
  public static final PassThroughKeys CLIENT_KEYS =
      new PassThroughKeys("kafka.client.", KafkaSettings::validateProperty);

  private static final int MAX_VALUE_CHARS = 8_192;
  private static final int MAX_PEM_CHARS = 256 << 10;
  private static final Pattern PROPERTY_NAME = Pattern.compile("[a-zA-Z0-9._-]{1,200}");

  // The properties that hold PEM certificates or keys. Only these may have multi-line values.
  private static final Set<String> PEM_PROPERTIES =
      Set.of(
          SslConfigs.SSL_KEYSTORE_KEY_CONFIG,
          SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG,
          SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG);

  /** Allows clients to connect without TLS. */
  public static final ConfigKey<Boolean> CLEAR_TEXT =
      ConfigKey.withDefault(
          "kafka.clear-text",
          ConfigType.BOOLEAN,
          "false",
          "Allows connections without TLS to brokers on other machines. Anyone on the network can"
              + " then read all messages or impersonate a coordinator.");

  private static final Set<String> TLS_PROTOCOLS = Set.of("SSL", "SASL_SSL");

  private static final Map<String, Object> COMMON_PROPERTIES =
      Map.of(
          CommonClientConfigs.ENABLE_METRICS_PUSH_CONFIG,
          false,
          CommonClientConfigs.RECONNECT_BACKOFF_MS_CONFIG,
          100L,
          CommonClientConfigs.RECONNECT_BACKOFF_MAX_MS_CONFIG,
          2_000L,
          CommonClientConfigs.RETRY_BACKOFF_MS_CONFIG,
          100L);

  private static final Map<String, Object> PRODUCER_PROPERTIES =
      Map.of(
          ProducerConfig.ACKS_CONFIG,
          "all",
          ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG,
          true,
          ProducerConfig.MAX_REQUEST_SIZE_CONFIG,
          MAX_RECORD_BYTES,
          ProducerConfig.PARTITIONER_CLASS_CONFIG,
          FirstPartitionPartitioner.class.getName(),
          ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG,
          StringSerializer.class.getName(),
          ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG,
          ByteArraySerializer.class.getName());

  // Without "earliest", a new group or expired offsets would silently skip records.
  private static final Map<String, Object> CONSUMER_PROPERTIES =
      Map.of(
          ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG,
          false,
          ConsumerConfig.AUTO_OFFSET_RESET_CONFIG,
          "earliest",
          ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG,
          false,
          ConsumerConfig.ISOLATION_LEVEL_CONFIG,
          "read_committed",
          ConsumerConfig.CHECK_CRCS_CONFIG,
          true,
          ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG,
          StringDeserializer.class.getName(),
          ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG,
          ByteArrayDeserializer.class.getName());

  // How long a broker waits for records before it answers a fetch; new records are sent at once.
  // Kafka's default of 500 ms keeps a processor busy in an idle cluster. Consumers in groups keep
  // that default: they cannot stop during a fetch, and some of them poll the brokers in turn.
  private static final int IDLE_FETCH_MILLIS = 2_000;

  // A share consumer rejects these properties. Its start offset and isolation level come from the
  // group's configuration.
  private static final Set<String> NOT_FOR_SHARE_GROUPS =
      Set.of(
          ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG,
          ConsumerConfig.AUTO_OFFSET_RESET_CONFIG,
          ConsumerConfig.ISOLATION_LEVEL_CONFIG);

  private final String bootstrapServers;
  private final Topics topics;
  private final Map<String, String> extraProperties;
  private final Optional<TunnelClient> tunnel;

  /**
   * Creates the settings for one Kafka cluster.
   *
   * @param extraProperties further client properties, for example {@code security.protocol} and
   *     {@code ssl.*}
   * @throws IllegalArgumentException if {@code extraProperties} has a property that operators may
   *     not set, or if a value is not one line of up to 8192 characters. Certificates and keys in
   *     text form may have several lines and 262,144 characters
   */
  public KafkaSettings(String bootstrapServers, Map<String, String> extraProperties) {
    this(bootstrapServers, Topics.DEFAULT, extraProperties, Optional.empty());
  }

  /** Creates settings for a local address that is forwarded through the tunnel, if there is one. */
  public KafkaSettings(
      String bootstrapServers, Map<String, String> extraProperties, Optional<TunnelClient> tunnel) {
    this(bootstrapServers, Topics.DEFAULT, extraProperties, tunnel);
  }

  private KafkaSettings(
      String bootstrapServers,
      Topics topics,
      Map<String, String> extraProperties,
      Optional<TunnelClient> tunnel) {
    this.topics = topics;
    this.tunnel = tunnel;
    if (bootstrapServers.isBlank() || !isSingleLine(bootstrapServers)) {
      throw new IllegalArgumentException(
          "bootstrap servers must be host:port, separated by commas");
    }
    List<String> reservedProperties =
        extraProperties.keySet().stream().filter(KafkaSettings::isReserved).sorted().toList();
    if (!reservedProperties.isEmpty()) {
      throw new IllegalArgumentException(
          "Kafka client properties that may not be set: " + reservedProperties);
    }
    extraProperties.forEach(KafkaSettings::requireValidProperty);
    SaslSettings.allowTokenSources(extraProperties);
    this.bootstrapServers = bootstrapServers;
    this.extraProperties = Map.copyOf(extraProperties);
  }

  // Validates a client property. The error message omits the value, which may be a credential.
  private static Optional<String> validateProperty(String property, String value) {
    if (isReserved(property)) {
      return Optional.of("may not be set");
    }
    if (!PROPERTY_NAME.matcher(property).matches()) {
      return Optional.of("a name is up to 200 letters, digits, dots, dashes and underscores");
    }
    if (PEM_PROPERTIES.contains(property)) {
      return value.length() <= MAX_PEM_CHARS
          ? Optional.empty()
          : Optional.of("must have at most %d characters".formatted(MAX_PEM_CHARS));
    }
    if (property.equals(SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG)
        && !value.equalsIgnoreCase(SslConfigs.DEFAULT_SSL_ENDPOINT_IDENTIFICATION_ALGORITHM)) {
      return Optional.of(
          "must be https, or left out: otherwise anyone with a certificate of the cluster can"
              + " pose as a broker");
    }
    if (property.equals(SaslConfigs.SASL_JAAS_CONFIG) && !SaslSettings.isValidLogin(value)) {
      return Optional.of("must be one login module, such as: " + SaslSettings.EXAMPLE_LOGIN);
    }
    return isSingleLine(value)
        ? Optional.empty()
        : Optional.of("must be one line of at most %d characters".formatted(MAX_VALUE_CHARS));
  }

  private static void requireValidProperty(String property, String value) {
    validateProperty(property, value)
        .ifPresent(problem -> {
          throw new IllegalArgumentException(
              "%s: %s".formatted(ConfigReader.printable(property), problem));
        });
  }

  private static boolean isSingleLine(String value) {
    return value.length() <= MAX_VALUE_CHARS && value.chars().noneMatch(Character::isISOControl);
  }

  /** Settings for a cluster that needs no credentials. */
  public static KafkaSettings of(String bootstrapServers) {
    return new KafkaSettings(bootstrapServers, Map.of());
  }

  // Whether operators may not set this client property. That includes config providers, which would
  // let a property read files and the environment.
  private static boolean isReserved(String property) {
    return PRODUCER_PROPERTIES.containsKey(property)
        || CONSUMER_PROPERTIES.containsKey(property)
        || property.startsWith("config.providers")
        || property.equals(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG)
        || property.equals(CommonClientConfigs.GROUP_ID_CONFIG)
        || property.equals(CommonClientConfigs.GROUP_INSTANCE_ID_CONFIG)
        || property.equals(CommonClientConfigs.CLIENT_ID_CONFIG)
        || property.equals(CommonClientConfigs.METRIC_REPORTER_CLASSES_CONFIG)
        || property.equals(ProducerConfig.TRANSACTIONAL_ID_CONFIG)
        || property.endsWith("interceptor.classes");
  }

  /**
   * Returns a configuration check that requires TLS for remote Kafka brokers, unless the operator
   * has allowed clear text.
   */
  public static ConfigCheck tlsRequiredCheck(ConfigKey<String> serversKey) {
    return values ->
        values
            .find(serversKey)
            .filter(addresses ->
                !isPrivate(addresses, values.passThrough())
                    && !values.find(CLEAR_TEXT).orElse(false))
            .map(addresses ->
                "%s: connections to %s need TLS: set %ssecurity.protocol = SSL, or %s = true"
                    .formatted(
                        serversKey.name(), addresses, CLIENT_KEYS.prefix(), CLEAR_TEXT.name()))
            .stream()
            .toList();
  }

  /** Whether the traffic between clients and servers is encrypted, or stays on this machine. */
  public static boolean isPrivate(String servers, Map<String, String> clientProperties) {
    return hasTls(clientProperties)
        || Arrays.stream(servers.split(",", -1))
            .map(server -> server.strip().replaceFirst(":\\d+$", ""))
            .allMatch(Loopback::isLoopback);
  }

  /** The PEM file with the clients' certificate and key, if they have one. */
  public Optional<Path> clientCertificate() {
    if (!"PEM".equalsIgnoreCase(extraProperties.get(SslConfigs.SSL_KEYSTORE_TYPE_CONFIG))) {
      return Optional.empty();
    }
    return Optional.ofNullable(extraProperties.get(SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG))
        .map(Path::of);
  }

  /**
   * Whether the client logs in with a certificate from {@code init certificates}. Kafka's users are
   * then Sealift's own, with fixed names. Otherwise Sealift is a tenant of somebody else's Kafka.
   */
  public boolean isDedicated() {
    return !usesSasl()
        && clientCertificate()
            .map(Path::toAbsolutePath)
            .map(Path::getParent)
            .filter(directory -> new RoleCertificateFiles(directory).isPresent())
            .isPresent();
  }

  public boolean usesSasl() {
    return extraProperties
        .getOrDefault(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, "")
        .toUpperCase(Locale.ROOT)
        .startsWith("SASL_");
  }

  public boolean hasTls() {
    return hasTls(extraProperties);
  }

  private static boolean hasTls(Map<String, String> clientProperties) {
    String protocol =
        clientProperties.getOrDefault(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, "");
    return TLS_PROTOCOLS.contains(protocol.toUpperCase(Locale.ROOT));
  }

  /**
   * Returns settings with long polling, which saves traffic on a site's metered link. New records
   * still arrive at once.
   */
  public KafkaSettings withLongFetches() {
    Map<String, String> properties = new HashMap<>(extraProperties);
    long waitMillis =
        AgentMessage.RESTING_HEARTBEAT_INTERVAL
            .plusSeconds(10)
            .toMillis(); // Outlasts an agent's rest.
    properties.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, Long.toString(waitMillis));
    properties.put(ConsumerConfig.REQUEST_TIMEOUT_MS_CONFIG, Long.toString(waitMillis + 20_000));
    properties.put(ConsumerConfig.METADATA_MAX_AGE_CONFIG, "3600000"); // Errors refresh it too.
    // Let the idle bootstrap connection close, because keeping it alive costs traffic.
    String idleMillis = Long.toString(waitMillis + 40_000);
    properties.put(ConsumerConfig.CONNECTIONS_MAX_IDLE_MS_CONFIG, idleMillis);
    // Avoid the client's warning that the poll interval exceeds the idle timeout. Without a
    // consumer group, the interval has no other effect.
    properties.put(ConsumerConfig.MAX_POLL_INTERVAL_MS_CONFIG, idleMillis);
    return new KafkaSettings(bootstrapServers, topics, properties, tunnel);
  }

  public KafkaSettings withBootstrapServers(String servers) {
    return new KafkaSettings(servers, topics, extraProperties, Optional.empty());
  }

  /** Returns the same settings for the installation with these topics. */
  public KafkaSettings withTopics(Topics installation) {
    return new KafkaSettings(bootstrapServers, installation, extraProperties, tunnel);
  }

  public Topics topics() {
    return topics;
  }

  public Optional<TunnelClient> tunnel() {
    return tunnel;
  }

  /** The address that this machine must reach, for messages. */
  public String address() {
    return tunnel.map(tunnelClient -> tunnelClient.server().toString()).orElse(bootstrapServers);
  }

  public String bootstrapServers() {
    return bootstrapServers;
  }

  public Map<String, Object> admin() {
    return buildProperties(Map.of());
  }

  /** Properties of an admin client that gives up each call after this time. */
  public Map<String, Object> admin(Duration timeout) {
    int millis = Math.toIntExact(timeout.toMillis());
    return buildProperties(
        Map.of(
            CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG,
            millis,
            CommonClientConfigs.DEFAULT_API_TIMEOUT_MS_CONFIG,
            millis));
  }

  /** Properties of a producer that waits for all replicas and never writes a record twice. */
  public Map<String, Object> producer() {
    Map<String, Object> properties = buildProperties(PRODUCER_PROPERTIES);
    // Send at once: Kafka's default linger time would add 5 ms to each step of a job.
    properties.putIfAbsent(ProducerConfig.LINGER_MS_CONFIG, 0);
    return properties;
  }

  /**
   * Properties of a producer for records without a fixed order. It writes to all partitions in
   * turn, because each member of a share group reads only some partitions.
   */
  public Map<String, Object> roundRobinProducer() {
    Map<String, Object> properties = producer();
    properties.put(ProducerConfig.PARTITIONER_CLASS_CONFIG, RoundRobinPartitioner.class.getName());
    // Refresh the metadata often, to use new partitions as soon as the consumers do.
    properties.put(ProducerConfig.METADATA_MAX_AGE_CONFIG, 10_000);
    return properties;
  }

  /**
   * Properties of a {@link #producer} with a transactional id. Earlier producers with this id can
   * no longer write.
   */
  public Map<String, Object> transactionalProducer(String transactionalId) {
    Map<String, Object> properties = producer();
    properties.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, transactionalId);
    // Kafka refuses a new transaction until it has finished the previous one, which takes a few
    // milliseconds. With the default of 100 ms, the engine would sleep that long in most
    // transactions. In an outage, the backoff still doubles up to a second.
    properties.put(
        ProducerConfig.RETRY_BACKOFF_MS_CONFIG,
        extraProperties.getOrDefault(ProducerConfig.RETRY_BACKOFF_MS_CONFIG, "5"));
    // Linger to fill batches. This adds no latency, because a commit flushes all records.
    properties.put(
        ProducerConfig.LINGER_MS_CONFIG,
        extraProperties.getOrDefault(ProducerConfig.LINGER_MS_CONFIG, "5"));
    return properties;
  }

  /** Properties of a consumer without a group, which reads committed records from the beginning. */
  public Map<String, Object> consumer() {
    Map<String, Object> properties = buildProperties(CONSUMER_PROPERTIES);
    properties.putIfAbsent(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, IDLE_FETCH_MILLIS);
    return properties;
  }

  public Map<String, Object> consumer(String group) {
    Map<String, Object> properties = buildProperties(CONSUMER_PROPERTIES);
    properties.put(ConsumerConfig.GROUP_ID_CONFIG, group);
    return properties;
  }

  /**
   * Returns the properties of a consumer in a Kafka share group. The caller must acknowledge each
   * record explicitly.
   */
  public Map<String, Object> shareConsumer(String group) {
    Map<String, Object> properties = consumer(group);
    properties.keySet().removeAll(NOT_FOR_SHARE_GROUPS);
    properties.put(ConsumerConfig.SHARE_ACKNOWLEDGEMENT_MODE_CONFIG, "explicit");
    return properties;
  }

  private Map<String, Object> buildProperties(Map<String, Object> fixedProperties) {
    Map<String, Object> properties = new HashMap<>(COMMON_PROPERTIES);
    if (hasTls()) {
      properties.put(
          SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG, ReloadingSslEngines.class.getName());
    }
    if (KafkaReachability.hasDeadAddress(bootstrapServers)) {
      // Shorten the connect timeout, so that Kafka's client moves on from a dead IP address. With
      // the default of 10 s, our calls would time out first.
      properties.put(CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG, 1_500L);
    }
    properties.putAll(extraProperties);
    properties.putAll(fixedProperties);
    properties.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, bootstrapServers);
    return properties;
  }

  /**
   * Describes these settings without the extra client properties, which may contain credentials.
   */
  @Override
  public String toString() {
    return "KafkaSettings[" + bootstrapServers + "]";
  }
}
