package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.app.broker.FreePortFinder;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.security.authority.CertificateAuthority;
import io.sealift.security.tls.Pem;
import io.sealift.security.tls.TlsCertificate;
import io.sealift.system.cluster.ClusterClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.utils.internals.AppInfoParser;
import org.awaitility.Awaitility;

/**
 * An unchanged Apache Kafka of any release, from Maven's jars. It has TLS, SCRAM, OAUTHBEARER and
 * an authorizer. Each user's password is {@link #password}, and {@code admin} is the super user.
 */
final class PlainKafka implements AutoCloseable {
  /** The release of Sealift's own client, which is the newest one. */
  static final String NEWEST = AppInfoParser.getVersion();

  @SuppressWarnings("InlineFormatString") // It is too long to read inside a call.
  private static final String SETTINGS =
      """
      node.id=1
      process.roles=broker,controller
      listeners=CLIENT://%1$s,CONTROLLER://%2$s,INNER://%3$s
      listener.security.protocol.map=CLIENT:SASL_SSL,CONTROLLER:PLAINTEXT,INNER:PLAINTEXT
      controller.listener.names=CONTROLLER
      inter.broker.listener.name=INNER
      controller.quorum.voters=1@%2$s
      log.dirs=data
      ssl.keystore.type=PEM
      ssl.keystore.location=broker.pem
      sasl.enabled.mechanisms=SCRAM-SHA-512,OAUTHBEARER
      listener.name.client.scram-sha-512.sasl.jaas.config=%4$s.scram.ScramLoginModule required;
      listener.name.client.oauthbearer.sasl.jaas.config=%4$s.oauthbearer.OAuthBearerLoginModule required;
      listener.name.client.oauthbearer.sasl.server.callback.handler.class=%4$s.oauthbearer.OAuthBearerValidatorCallbackHandler
      sasl.oauthbearer.jwks.endpoint.url=%5$s
      sasl.oauthbearer.expected.audience=kafka
      sasl.oauthbearer.expected.issuer=tests
      authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
      super.users=User:admin;User:ANONYMOUS
      auto.create.topics.enable=false
      offsets.topic.num.partitions=3
      offsets.topic.replication.factor=1
      transaction.state.log.num.partitions=3
      transaction.state.log.replication.factor=1
      transaction.state.log.min.isr=1
      share.coordinator.state.topic.num.partitions=3
      share.coordinator.state.topic.replication.factor=1
      share.coordinator.state.topic.min.isr=1
      """;

  private static final String JAVA =
      "java -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp $(cat jars) ";

  private final Workplace place;
  private final String address = "localhost:" + FreePortFinder.any();
  private final TokenEndpoint tokens = new TokenEndpoint();
  private SealiftProcess broker;

  /**
   * Starts a broker.
   *
   * @param formatOptions further options of Kafka's storage tool
   */
  PlainKafka(Path directory, String version, String formatOptions, String... users)
      throws Exception {
    place =
        new Workplace(
            Files.createDirectories(directory), Map.of("MAVEN_OPTS", "-XX:TieredStopAtLevel=1"));
    Files.copy(Path.of("src/test/resources/plain-kafka/pom.xml"), directory.resolve("pom.xml"));
    place.run(
        "mvn -q -B org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath"
            + " -Dmdep.outputFile=jars -Dkafka.version="
            + version);
    TlsCertificate authority =
        CertificateAuthority.create("company", Instant.now(), Duration.ofDays(2));
    TlsCertificate own =
        new CertificateAuthority(authority)
            .issue("broker", List.of("localhost"), Instant.now(), Duration.ofDays(1));
    Files.writeString(authorityFile(), Pem.of(authority.chain()));
    Files.writeString(directory.resolve("broker.pem"), Pem.of(own.key()) + Pem.of(own.chain()));
    Files.writeString(
        directory.resolve("broker.properties"),
        SETTINGS.formatted(
            address,
            "localhost:" + FreePortFinder.any(),
            "localhost:" + FreePortFinder.any(),
            "org.apache.kafka.common.security",
            tokens.keysUrl()));
    String logins =
        Stream.concat(Stream.of("admin"), Stream.of(users))
            .map(user ->
                " --add-scram 'SCRAM-SHA-512=[name=%s,password=%s]'"
                    .formatted(user, password(user)))
            .collect(Collectors.joining());
    place.run(
        JAVA
            + "kafka.tools.StorageTool format -t U2VhbGlmdE9sZEthZmthXw -c broker.properties "
            + formatOptions
            + logins);
    broker = start();
  }

  static String password(String user) {
    return user + "-Pa55word";
  }

  String address() {
    return address;
  }

  Path authorityFile() {
    return place.directory().resolve("ca.pem");
  }

  String tokenUrl() {
    return tokens.url();
  }

  /** Returns the properties of a client that logs in with SCRAM. */
  Map<String, String> login(String user) {
    return Map.of(
        "security.protocol", "SASL_SSL",
        "ssl.truststore.type", "PEM",
        "ssl.truststore.location", authorityFile().toString(),
        "sasl.mechanism", "SCRAM-SHA-512",
        "sasl.jaas.config",
            "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                .formatted(user, password(user)));
  }

  KafkaSettings clientOf(String user) {
    return new KafkaSettings(address, login(user));
  }

  Admin admin() {
    return Admin.create(clientOf("admin").admin(ClusterClient.TIMEOUT));
  }

  /** Kills the broker, and starts it again. */
  void restart() throws Exception {
    broker.kill();
    broker = start();
  }

  private SealiftProcess start() throws Exception {
    SealiftProcess process =
        place.start(
            JAVA
                + "-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=%s kafka.Kafka broker.properties"
                    .formatted(tokens.keysUrl()));
    Awaitility.await("the broker's start")
        .atMost(SealiftProcess.TIMEOUT)
        .ignoreExceptions()
        .failFast(() -> assertThat(process.isAlive()).as(process.err()).isTrue())
        .until(() -> {
          try (Admin admin = Admin.create(clientOf("admin").admin(Duration.ofSeconds(5)))) {
            return admin.describeCluster().nodes().get().size() == 1;
          }
        });
    return process;
  }

  @Override
  public void close() {
    broker.close();
    tokens.close();
  }
}
