package io.sealift.system.attack;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.client.ApiClient;
import io.sealift.model.AgentId;
import io.sealift.model.RegionId;
import io.sealift.model.StoreId;
import io.sealift.model.release.ProgramRelease;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.KeyProtection;
import io.sealift.protocol.message.StoreIdentity;
import io.sealift.protocol.message.StoreStatus;
import io.sealift.security.authority.RoleCertificateFiles;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.harness.JoinedSites;
import io.sealift.system.harness.Role;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A site in hostile hands floods its topics, in a cluster of real processes. */
class RecordFloodIT {
  private static final RegionId SHOP = new RegionId("shop");

  @Test
  void aFloodOfRecordsFailsNoRequestAndReachesNoOtherSite(@TempDir Path work) throws Exception {
    try (JoinedSites sites = new JoinedSites(work, "127.0.0.1", "1h")) {
      sites.start(Role.headOffice());
      sites.join("shop");
      ClusterClient client = new ClusterClient(sites.login());
      KafkaSettings stolen =
          new KafkaSettings(
              "127.0.0.1:" + sites.kafkaPort(),
              RoleCertificateFiles.clientProperties(sites.directory("shop").resolve("tls/agent")));

      assertThat(client.createKey(JoinedSites.SERVER)).isNotEmpty();
      CompletableFuture<Void> flood =
          CompletableFuture.runAsync(() -> flood(stolen), task -> new Thread(task).start());
      // Other clients repeat a request that fails, and would hide the failure.
      ApiClient impatient = new ApiClient(sites.login(), Duration.ZERO);
      for (int n = 0; !flood.isDone(); n++) {
        change(impatient, "during-" + n);
      }
      flood.get();
      change(impatient, "after");
      assertThat(client.createKey(JoinedSites.SERVER)).isNotEmpty();

      assertThat(
              sites.process(Role.COORDINATOR).out().lines().filter(line -> line.contains("WARN")))
          .anyMatch(line -> line.contains("over its budget") && line.contains("shop"))
          .hasSizeLessThan(250);
      assertThat(bytesAboutShop(stolen)).as("of 500 KB of registrations").isBetween(1L, 10_000L);
    }
  }

  private static void change(ApiClient client, String name) throws Exception {
    var group = new AccountApi.NewResourceGroup(name, Optional.empty());
    String id = client.call(AccountApi.CREATE_RESOURCE_GROUP, group).resourceGroupId();
    client.call(AccountApi.DELETE_RESOURCE_GROUP.of(id));
  }

  private static void flood(KafkaSettings stolen) {
    Map<String, Object> properties = stolen.producer();
    properties.put("linger.ms", 100);
    try (KafkaProducer<String, byte[]> producer = new KafkaProducer<>(properties)) {
      for (int i = 0; i < 500; i++) {
        var _ =
            producer.send(
                new ProducerRecord<>(Topics.DEFAULT.agents(SHOP), "thief", registration(i)));
      }
      for (int i = 0; i < 100_000; i++) {
        String topic = i % 5 == 0 ? Topics.DEFAULT.agents(SHOP) : Topics.DEFAULT.reports(SHOP);
        var _ = producer.send(new ProducerRecord<>(topic, "", new byte[] {'x'}));
      }
    }
  }

  private static byte[] registration(int number) {
    Endpoint nowhere = new Endpoint("127.0.0.1", 1);
    return JsonMessageCodec.stamping(AgentMessage.class)
        .encode(
            new AgentRegistered(
                new AgentId("thief"),
                SHOP,
                new StoreIdentity(new StoreId("st-1"), Optional.empty()),
                ProgramRelease.CURRENT,
                nowhere,
                nowhere,
                Optional.empty(),
                "",
                "",
                "",
                1,
                1,
                false,
                number,
                1,
                "",
                0,
                StoreStatus.directory("x".repeat(400)),
                KeyProtection.DEFAULT,
                Instant.now(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()));
  }

  /** Every site downloads the directives, and no other topic that is not its own. */
  private static long bytesAboutShop(KafkaSettings kafka) {
    TopicPartition directives = new TopicPartition(Topics.DEFAULT.directives(), 0);
    long bytes = 0;
    try (KafkaConsumer<String, byte[]> consumer = new KafkaConsumer<>(kafka.consumer())) {
      consumer.assign(List.of(directives));
      long end = consumer.endOffsets(List.of(directives)).getOrDefault(directives, 0L);
      while (consumer.position(directives) < end) {
        for (ConsumerRecord<String, byte[]> record : consumer.poll(Duration.ofMillis(200))) {
          bytes += record.key().contains("/shop") ? record.serializedValueSize() : 0;
        }
      }
    }
    return bytes;
  }
}
