package io.sealift.system.cluster;

import io.sealift.app.broker.BrokerTlsSettings;
import io.sealift.app.broker.EmbeddedKafka;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.Principals;
import io.sealift.security.tls.CertificateFiles;
import io.sealift.security.tls.Pem;
import io.sealift.security.tls.TlsCertificate;
import io.sealift.system.process.KafkaTools;
import io.sealift.system.process.Terminal;
import io.sealift.system.process.Workplace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.common.acl.AclBindingFilter;

/**
 * A broker as a deployed cluster has it: only certificates of the cluster's authority are heard,
 * and all rights are those that {@code sealift init} gives.
 */
final class SecuredKafka implements TestKafka {
  private final Path certificates;
  private final String regions;
  private final EmbeddedKafka kafka;

  SecuredKafka(Path directory, String regions) throws IOException {
    this.regions = regions;
    this.certificates = directory.resolve("tls");
    initCertificates();
    Path broker = certificates.resolve(Principals.broker(1));
    this.kafka =
        EmbeddedKafka.startSecured(
            Files.createDirectories(directory.resolve("kafka")),
            "127.0.0.1",
            0,
            Optional.empty(),
            new BrokerTlsSettings(broker.resolve("kafka.pem"), broker.resolve("ca.pem")));
    initKafka();
  }

  /** Runs {@code sealift init certificates} and returns what it says. */
  String initCertificates(String... more) {
    List<String> arguments =
        new ArrayList<>(List.of("init", "certificates", "--brokers", "1", "--regions", regions));
    arguments.addAll(List.of("--dir", certificates.toString()));
    arguments.addAll(List.of("--host", "broker-1=127.0.0.1,localhost"));
    arguments.addAll(List.of("--host", "coordinator=127.0.0.1,localhost"));
    for (String region : regions.split(",", -1)) {
      arguments.addAll(List.of("--host", "agent-%s=127.0.0.1".formatted(region)));
    }
    arguments.addAll(List.of(more));
    return run(arguments);
  }

  /** Runs {@code sealift init kafka} and returns what it says. */
  String initKafka(String... more) {
    return initKafkaFor(regions, more);
  }

  /** The same for other regions than the cluster's. */
  String initKafkaFor(String named, String... more) {
    List<String> arguments =
        new ArrayList<>(List.of("init", "kafka", "--regions", named, "--replication-factor", "1"));
    arguments.addAll(List.of("--bootstrap-servers", kafka.bootstrapServers()));
    arguments.addAll(List.of("--admin-config", certificates(Principals.ADMIN).toString()));
    arguments.addAll(List.of(more));
    return run(arguments);
  }

  private static String run(List<String> arguments) {
    return Terminal.runHere(Map.of(), "", arguments.toArray(String[]::new)).succeeded().out();
  }

  /** Returns a place with Kafka's tools, and with the settings files that the docs name. */
  Workplace tools(Path directory, Map<String, String> environment) throws IOException {
    KafkaTools.writeSettings(directory.resolve("admin.properties"), certificates(Principals.ADMIN));
    KafkaTools.writeSettings(
        directory.resolve("kafka.properties"), certificates(Principals.PRODUCER));
    return KafkaTools.install(directory, environment);
  }

  /** The directory of one role's certificate. */
  Path certificates(String principal) {
    return certificates.resolve(principal);
  }

  /** The authority that signs every certificate of the cluster. */
  TlsCertificate authority() throws IOException {
    Path directory = certificates("ca");
    return new TlsCertificate(
        Pem.certificates(directory.resolve("ca.pem")).subList(0, 1),
        Pem.privateKey(directory.resolve("ca.key")));
  }

  private Map<String, String> properties(String principal) {
    return properties(certificates(principal).resolve("kafka.pem"));
  }

  private Map<String, String> properties(Path shown) {
    return Map.of(
        "security.protocol",
        "SSL",
        "ssl.keystore.type",
        "PEM",
        "ssl.keystore.location",
        shown.toString(),
        "ssl.truststore.type",
        "PEM",
        "ssl.truststore.location",
        certificates(Principals.ADMIN).resolve("ca.pem").toString());
  }

  /** A client that shows the certificate of this file. */
  KafkaSettings showing(Path certificate) {
    return new KafkaSettings(bootstrapServers(), properties(certificate));
  }

  @Override
  public String bootstrapServers() {
    return kafka.bootstrapServers();
  }

  @Override
  public KafkaSettings clientOf(String principal) {
    return new KafkaSettings(bootstrapServers(), properties(principal));
  }

  @Override
  public Optional<CertificateFiles> certificateOf(String principal) {
    Path role = certificates(principal);
    return Optional.of(new CertificateFiles(role.resolve("tls.pem"), role.resolve("tls.key")));
  }

  @Override
  public Optional<Path> authorities() {
    return Optional.of(certificates(Principals.ADMIN).resolve("ca.pem"));
  }

  /** A client with the authorities of the cluster and without a certificate. */
  KafkaSettings stranger() {
    return new KafkaSettings(
        bootstrapServers(),
        Map.of(
            "security.protocol",
            "SSL",
            "ssl.truststore.type",
            "PEM",
            "ssl.truststore.location",
            certificates("monitor").resolve("ca.pem").toString()));
  }

  /** Returns all topics, access rules and share groups. */
  Set<Object> contents() throws Exception {
    try (Admin admin = Admin.create(clientOf(Principals.ADMIN).admin())) {
      Set<Object> found = new HashSet<>(admin.listTopics().names().get(30, TimeUnit.SECONDS));
      found.addAll(admin.describeAcls(AclBindingFilter.ANY).values().get(30, TimeUnit.SECONDS));
      admin
          .listGroups(ListGroupsOptions.forShareGroups())
          .all()
          .get(30, TimeUnit.SECONDS)
          .forEach(group -> found.add(group.groupId()));
      return found;
    }
  }

  @Override
  public void close() {
    kafka.close();
  }
}
