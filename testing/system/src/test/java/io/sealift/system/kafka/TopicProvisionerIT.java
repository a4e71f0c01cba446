package io.sealift.system.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.sealift.app.broker.EmbeddedKafka;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.ClusterProvisioner;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.TopicMismatchException;
import io.sealift.net.kafka.TopicProvisioner;
import io.sealift.net.kafka.Topics;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TopicProvisionerIT {
  private static final List<RegionId> REGIONS =
      List.of(new RegionId("north"), new RegionId("south"));

  @TempDir Path directory;
  private EmbeddedKafka kafka;
  private KafkaSettings settings;

  @BeforeEach
  void start() {
    kafka = new EmbeddedKafka(directory, 0);
    settings = KafkaSettings.of(kafka.bootstrapServers());
  }

  @AfterEach
  void stop() {
    kafka.close();
  }

  @Test
  void everyTopicIsMadeAsItMustBeAndASecondRunChangesNothing() throws Exception {
    provision();
    provision();

    try (Admin admin = Admin.create(settings.admin())) {
      assertThat(admin.listTopics().names().get())
          .containsExactlyInAnyOrder(
              "sealift.copy-requests",
              "sealift.dead-letters",
              "sealift.commands",
              "sealift.directives",
              "sealift.nonces",
              "sealift.reports.north",
              "sealift.reports.south",
              "sealift.agents.north",
              "sealift.agents.south",
              "sealift.views.north",
              "sealift.views.south",
              "sealift.archive",
              "sealift.journal",
              "sealift.job-events",
              "sealift.copy-tasks.north",
              "sealift.copy-tasks.south");
      assertThat(configOf(admin, Topics.DEFAULT.journal()))
          .containsEntry("cleanup.policy", "compact")
          .containsEntry("flush.messages", "1")
          .containsEntry("max.message.bytes", "8388608");
      assertThat(configOf(admin, Topics.DEFAULT.commands()))
          .containsEntry("cleanup.policy", "delete")
          .containsEntry("retention.ms", "604800000");
      assertThat(configOf(admin, Topics.DEFAULT.agents(REGIONS.get(0))))
          .containsEntry("cleanup.policy", "compact,delete")
          .containsEntry("retention.bytes", "67108864");
      assertThat(
              admin
                  .describeTopics(List.of(Topics.DEFAULT.reports(REGIONS.get(0))))
                  .allTopicNames()
                  .get())
          .hasEntrySatisfying(
              Topics.DEFAULT.reports(REGIONS.get(0)),
              topic -> assertThat(topic.partitions()).hasSize(1));
    }
  }

  @Test
  void accessRulesNeedAnAuthorizer() {
    assertThatExceptionOfType(IOException.class)
        .isThrownBy(
            () -> new ClusterProvisioner(settings).remove(List.of(new RegionId("gone")), List.of()))
        .withMessageContaining("no authorizer; set authorizer.class.name");
  }

  @Test
  void aWriterWhoseClockIsWrongIsHeard() throws Exception {
    provision();
    long tomorrow = Instant.now().plus(Duration.ofDays(1)).toEpochMilli();
    for (String topic :
        List.of(
            Topics.DEFAULT.reports(REGIONS.get(0)),
            Topics.DEFAULT.commands(),
            Topics.DEFAULT.journal())) {
      try (KafkaProducer<String, byte[]> producer = new KafkaProducer<>(settings.producer())) {
        RecordMetadata taken =
            producer.send(new ProducerRecord<>(topic, 0, tomorrow, "key", new byte[1])).get();
        assertThat(taken.timestamp()).as(topic).isLessThan(tomorrow);
      }
    }
  }

  @Test
  void severalProcessesMayProvisionAtOnce() throws Exception {
    ExecutorService processes = Executors.newFixedThreadPool(4);
    Callable<Void> one =
        () -> {
          provision();
          return null;
        };
    try {
      for (Future<Void> done : processes.invokeAll(List.of(one, one, one, one))) {
        done.get();
      }
    } finally {
      processes.shutdownNow();
    }
  }

  @Test
  void topicsThatWouldLoseRecordsOrTheirOrderAreNamedTogether() throws Exception {
    try (Admin admin = Admin.create(settings.admin())) {
      admin
          .createTopics(
              List.of(
                  new NewTopic(Topics.DEFAULT.commands(), 3, (short) 1),
                  new NewTopic(Topics.DEFAULT.journal(), 1, (short) 1)
                      .configs(Map.of("cleanup.policy", "delete", "flush.messages", "1000"))))
          .all()
          .get();
    }

    assertThatExceptionOfType(TopicMismatchException.class)
        .isThrownBy(this::provision)
        .withMessageContaining("topic sealift.commands must have 1 partition, not 3")
        .withMessageContaining("topic sealift.journal must have cleanup.policy=compact, not delete")
        .withMessageContaining("topic sealift.journal must have flush.messages=1");
  }

  private void provision() throws InterruptedException {
    new TopicProvisioner(settings).provision(REGIONS, (short) 1);
  }

  private static Map<String, String> configOf(Admin admin, String topic) throws Exception {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    return admin.describeConfigs(List.of(resource)).all().get().values().stream()
        .flatMap(config -> config.entries().stream())
        .collect(Collectors.toMap(entry -> entry.name(), entry -> entry.value()));
  }
}
