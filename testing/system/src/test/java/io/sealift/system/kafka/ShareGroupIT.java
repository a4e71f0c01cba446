package io.sealift.system.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.intake.ShareGroup;
import io.sealift.app.broker.EmbeddedKafka;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.TopicProvisioner;
import io.sealift.net.kafka.Topics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ShareMemberDescription;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The share group of a region's agents, on a broker with Kafka's interval of heartbeats. */
class ShareGroupIT {
  private static final RegionId NORTH = new RegionId("north");
  private static final String GROUP = Topics.DEFAULT.agentGroup(NORTH);
  private static final TopicPartition TASKS =
      new TopicPartition(Topics.DEFAULT.copyTasks(NORTH), 0);

  @TempDir Path directory;
  private final List<KafkaShareConsumer<String, byte[]>> agents = new ArrayList<>();
  private EmbeddedKafka kafka;
  private KafkaSettings settings;
  private Admin admin;

  @BeforeEach
  void start() throws InterruptedException {
    kafka = new EmbeddedKafka(directory, 0);
    settings = KafkaSettings.of(kafka.bootstrapServers());
    admin = Admin.create(settings.admin());
    prepare();
  }

  @AfterEach
  void stop() {
    agents.forEach(KafkaShareConsumer::close);
    admin.close();
    kafka.close();
  }

  private void prepare() throws InterruptedException {
    new TopicProvisioner(settings).provision(List.of(NORTH), (short) 1);
    new ShareGroup(settings, NORTH).awaitAccess(reason -> {});
  }

  /** Returns all members, as soon as the broker knows the new one. */
  private Collection<ShareMemberDescription> join() {
    KafkaShareConsumer<String, byte[]> agent =
        new KafkaShareConsumer<>(settings.shareConsumer(GROUP));
    agents.add(agent);
    agent.subscribe(List.of(TASKS.topic()));
    return Awaitility.await()
        .atMost(Duration.ofSeconds(30))
        .pollInSameThread()
        .until(
            () -> {
              assertThat(agent.poll(Duration.ZERO)).isEmpty();
              return admin.describeShareGroups(List.of(GROUP)).all().get().values().stream()
                  .flatMap(group -> group.members().stream())
                  .toList();
            },
            members -> members.size() == agents.size());
  }

  @Test
  void eachAgentHasThePartitionFromItsFirstHeartbeat() {
    for (int agent = 0; agent < 3; agent++) {
      assertThat(join())
          .allSatisfy(
              member -> assertThat(member.assignment().topicPartitions()).containsExactly(TASKS));
    }
  }

  @Test
  void aLaterStartDoesNotHandOutOldTasksAgain() throws Exception {
    admin.alterShareGroupOffsets(GROUP, Map.of(TASKS, 7L)).all().get();

    prepare();

    assertThat(
            admin
                .listShareGroupOffsets(Map.of(GROUP, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(GROUP)
                .get())
        .hasEntrySatisfying(TASKS, partition -> assertThat(partition.startOffset()).isEqualTo(7));
  }
}
