package io.sealift.app.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.testing.RealDisk;
import io.sealift.app.Sealift;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.ShareGroupLimits;
import io.sealift.security.authority.RoleCertificateFiles;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("gate")
class EmbeddedKafkaTest {
  private static final String TOPIC = "tasks";
  private static final String GROUP = "agents";

  @TempDir(factory = RealDisk.class)
  Path directory;

  @Test
  void aRestartKeepsAddressTopicsRecordsAndAcknowledgements() throws Exception {
    String address;
    try (EmbeddedKafka kafka = new EmbeddedKafka(directory, 0)) {
      address = kafka.bootstrapServers();
      createTopic(kafka);
      send(kafka, "first");
      send(kafka, "second");
      assertThat(takeOne(kafka)).isEqualTo("first");
    }
    try (EmbeddedKafka kafka = new EmbeddedKafka(directory, 0)) {
      assertThat(kafka.bootstrapServers()).isEqualTo(address);
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
        assertThat(ShareGroupLimits.problems(admin, 300)).isEmpty();
        assertThat(ShareGroupLimits.problems(admin, 4000)).hasSize(1);
      }
      assertThat(readAll(kafka)).containsExactly("first", "second");
      assertThat(takeOne(kafka)).isEqualTo("second");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ".*/leader-epoch-checkpoint",
        ".*(-offset-checkpoint|quorum-state|cleanshutdown|\\.snapshot|index)",
        ".*(checkpoint|quorum-state|cleanshutdown)"
      })
  void theBrokerStartsAfterAPowerCutHasZeroedItsCheckpoints(String files) throws Exception {
    try (EmbeddedKafka kafka = new EmbeddedKafka(directory, 0)) {
      createTopic(kafka);
      send(kafka, "first");
    }
    try (Stream<Path> all = Files.walk(directory)) {
      List<Path> zeroed = all.filter(file -> file.toString().matches(files)).toList();
      assertThat(zeroed).isNotEmpty();
      for (Path file : zeroed) {
        assertThat(file.toFile().setWritable(true)).isTrue();
        Files.write(file, new byte[Math.max(4, (int) Files.size(file))]);
      }
    }

    try (EmbeddedKafka kafka = new EmbeddedKafka(directory, 0)) {
      send(kafka, "second");
      assertThat(readAll(kafka)).containsExactly("first", "second");
    }
  }

  @Test
  void noListenerHearsEverybody() throws Exception {
    assertThat(
            new BrokerTlsSettings(directory, directory)
                .settings(
                    KafkaServerProperties.of(
                        directory, KafkaServerProperties.LOOPBACK, Optional.empty(), 1, 2)))
        .containsEntry("listeners", "SSL://127.0.0.1:1,CONTROLLER://127.0.0.1:2")
        .containsEntry("listener.security.protocol.map", "SSL:SSL,CONTROLLER:SSL")
        .containsEntry("ssl.client.auth", "required");
  }

  /** A machine may reach its own public name only through a firewall, or not at all. */
  @Test
  void aBrokerForOtherMachinesWorksWithoutItsOwnName() throws Exception {
    int exitCode =
        Sealift.program(Map.of(), InputStream.nullInputStream())
            .setOut(new PrintWriter(Writer.nullWriter()))
            .execute(
                "init",
                "certificates",
                "--dir=" + directory,
                "--brokers=1",
                "--regions=north",
                "--host=broker-1=kafka.invalid,localhost");
    assertThat(exitCode).isZero();
    Path certificate = directory.resolve("broker-1");
    int local = FreePortFinder.any();

    try (EmbeddedKafka kafka =
        EmbeddedKafka.startSecured(
            directory.resolve("kafka"),
            "kafka.invalid",
            FreePortFinder.any(),
            Optional.of(local),
            new BrokerTlsSettings(
                certificate.resolve("kafka.pem"), certificate.resolve("ca.pem")))) {
      assertThat(kafka.bootstrapServers()).startsWith("kafka.invalid:");
      var own =
          new KafkaSettings(
              "localhost:" + local, RoleCertificateFiles.clientProperties(certificate));
      try (Admin admin = Admin.create(own.admin());
          var producer = new KafkaProducer<String, byte[]>(own.transactionalProducer("test"))) {
        admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1))).all().get();
        producer.initTransactions();
        // The second transaction waits until the broker has reached itself to end the first.
        for (int i = 0; i < 2; i++) {
          producer.beginTransaction();
          producer.send(new ProducerRecord<>(TOPIC, new byte[1])).get();
          producer.commitTransaction();
        }
      }
    }
  }

  private static void createTopic(EmbeddedKafka kafka) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.bootstrapServers()))) {
      admin
          .createTopics(
              List.of(new NewTopic(TOPIC, 1, (short) 1).configs(Map.of("flush.messages", "1"))))
          .all()
          .get();
      ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, GROUP);
      admin
          .incrementalAlterConfigs(
              Map.of(
                  group,
                  List.of(
                      set("share.auto.offset.reset", "earliest"),
                      set("share.assignment.interval.ms", "0"),
                      set("share.assignor.offload.enable", "false"))))
          .all()
          .get();
    }
  }

  private static AlterConfigOp set(String name, String value) {
    return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
  }

  private static void send(EmbeddedKafka kafka, String value) throws Exception {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", kafka.bootstrapServers(), "acks", "all");
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>(TOPIC, value)).get();
    }
  }

  /** Takes a record, accepts it, and leaves the group. */
  private static String takeOne(EmbeddedKafka kafka) {
    Map<String, Object> settings = new HashMap<>();
    settings.put("bootstrap.servers", kafka.bootstrapServers());
    settings.put("group.id", GROUP);
    settings.put("share.acknowledgement.mode", "explicit");
    settings.put("share.acquire.mode", "record_limit");
    settings.put("max.poll.records", 1);
    try (KafkaShareConsumer<String, String> consumer =
        new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(TOPIC));
      ConsumerRecord<String, String> task = pollOne(consumer);
      consumer.acknowledge(task, AcknowledgeType.ACCEPT);
      assertThat(consumer.commitSync())
          .allSatisfy((partition, failure) -> assertThat(failure).isEmpty());
      return task.value();
    }
  }

  private static ConsumerRecord<String, String> pollOne(
      KafkaShareConsumer<String, String> consumer) {
    long deadline = System.nanoTime() + Duration.ofSeconds(30).toNanos();
    while (System.nanoTime() < deadline) {
      for (ConsumerRecord<String, String> task : consumer.poll(Duration.ofMillis(500))) {
        return task;
      }
    }
    throw new AssertionError("no record within 30 s");
  }

  private static List<String> readAll(EmbeddedKafka kafka) {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", kafka.bootstrapServers(), "auto.offset.reset", "earliest");
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(new TopicPartition(TOPIC, 0)));
      return StreamSupport.stream(consumer.poll(Duration.ofSeconds(20)).spliterator(), false)
          .map(ConsumerRecord::value)
          .toList();
    }
  }
}
