package io.sealift.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.app.broker.EmbeddedKafka;
import io.sealift.coordinator.engine.AppendRefusedException;
import io.sealift.coordinator.engine.BrokerClients;
import io.sealift.coordinator.engine.JobJournalContract;
import io.sealift.coordinator.engine.Journal;
import io.sealift.coordinator.engine.JournalAccessLostException;
import io.sealift.coordinator.engine.JournalFollower;
import io.sealift.coordinator.engine.JournalHighWaterMark;
import io.sealift.coordinator.engine.KafkaJournal;
import io.sealift.coordinator.engine.Outbox;
import io.sealift.coordinator.engine.UnusableJournalException;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.PendingSnapshotDeletion;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.TopicProvisioner;
import io.sealift.net.kafka.TopicReader;
import io.sealift.net.kafka.Topics;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.system.kafka.TopicChanges;
import io.sealift.system.kafka.TopicDamage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The journal on a real broker. */
@Tag("gate")
class KafkaJobJournalIT extends JobJournalContract {
  private static final List<RegionId> REGIONS = List.of(new RegionId("east"));
  private static final PendingSnapshotDeletion GARBAGE =
      new PendingSnapshotDeletion(REGIONS.get(0), new SnapshotId("s-1"), false);
  private static final Map<String, Optional<Entity>> SOMETHING =
      Map.of(GARBAGE.key(), Optional.of(GARBAGE));

  @TempDir private Path directory;
  private EmbeddedKafka broker;
  private KafkaSettings kafka;

  @BeforeEach
  void startBroker() throws Exception {
    broker = new EmbeddedKafka(directory, 0);
    kafka = KafkaSettings.of(broker.bootstrapServers());
    new TopicProvisioner(kafka).provision(REGIONS, (short) 1);
  }

  @AfterEach
  void stopBroker() {
    broker.close();
  }

  @Override
  protected Journal open() {
    return new FollowedJournal();
  }

  /** A journal with the reader that it needs. */
  private final class FollowedJournal implements Journal {
    final List<Long> read = new CopyOnWriteArrayList<>();
    private final JournalFollower follower =
        new JournalFollower(new ClusterStateReplica(), entity -> {});
    private final TopicReader reader =
        TopicReader.fromBeginning(
            kafka,
            List.of(Topics.DEFAULT.journal()),
            new KafkaHealth(new SimpleMeterRegistry(), SystemRuntime.INSTANCE),
            record -> {
              read.add(record.offset());
              follower.handle(record);
            });
    private final KafkaJournal journal =
        new KafkaJournal(new BrokerClients(kafka), follower, mark(), SystemRuntime.INSTANCE);

    @Override
    public ClaimResult claim(String coordinatorId) throws JournalAccessLostException {
      return journal.claim(coordinatorId);
    }

    @Override
    public void append(Map<String, Optional<Entity>> records, Outbox outbox)
        throws AppendRefusedException, JournalAccessLostException {
      journal.append(records, outbox);
    }

    @Override
    public void close() {
      journal.close();
      reader.close();
    }
  }

  @Test
  void aTakeoverReadsOnlyWhatTheStandbyHasNotRead() throws Exception {
    Map<String, Optional<Entity>> many = garbage(2_000);
    try (Journal owner = open();
        FollowedJournal standby = new FollowedJournal()) {
      owner.claim("coordinator-1");
      owner.append(many, Outbox.EMPTY);
      Awaitility.await()
          .atMost(Duration.ofSeconds(30))
          .until(() -> standby.read.size() > many.size());
      int before = standby.read.size();
      owner.append(SOMETHING, Outbox.EMPTY);

      Journal.ClaimResult claimed = standby.claim("coordinator-2");

      assertThat(claimed.state().entities()).containsKeys(GARBAGE.key()).hasSize(many.size() + 2);
      // Another record, the two of the claim, and the one that tells the reader where to stop.
      assertThat(standby.read.size() - before).isLessThanOrEqualTo(4);
      assertThat(standby.read).doesNotHaveDuplicates();
    }
  }

  @Test
  void aViewGetsATransactionInOneStepEvenIfItNeedsSeveralPolls() throws Exception {
    Map<String, Optional<Entity>> many = garbage(12_000);
    ClusterStateReplica replica = new ClusterStateReplica();
    Set<Integer> sizes = ConcurrentHashMap.newKeySet();
    JournalFollower follower =
        new JournalFollower(replica, entity -> sizes.add(replica.read(ClusterState::size)));
    KafkaHealth health = new KafkaHealth(new SimpleMeterRegistry(), SystemRuntime.INSTANCE);
    try (Journal owner = open();
        TopicReader reader =
            TopicReader.fromBeginning(kafka, List.of(Topics.DEFAULT.journal()), health, follower)) {
      owner.claim("coordinator-1");
      owner.append(many, Outbox.EMPTY);

      Awaitility.await()
          .atMost(Duration.ofSeconds(30))
          .until(() -> sizes.contains(many.size() + 1));
      // The claim is a transaction with one record.
      assertThat(sizes).containsExactlyInAnyOrder(1, many.size() + 1);
      assertThat(reader.failure()).isEmpty();
    }
  }

  private static Map<String, Optional<Entity>> garbage(int count) {
    Map<String, Optional<Entity>> many = new HashMap<>();
    for (int i = 0; i < count; i++) {
      PendingSnapshotDeletion deletion =
          new PendingSnapshotDeletion(REGIONS.get(0), new SnapshotId("s-many" + i), false);
      many.put(deletion.key(), Optional.of(deletion));
    }
    return many;
  }

  private JournalHighWaterMark mark() {
    try {
      return JournalHighWaterMark.open(directory.resolve("mark"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aJournalThatWasMadeAnewIsNotGoneOnWith() throws Exception {
    try (Journal owner = open()) {
      mark().recordGeneration(owner.claim("coordinator-1").generation());
      new TopicChanges(kafka, REGIONS).makeAnew(Topics.DEFAULT.journal());

      assertThatThrownBy(() -> owner.append(SOMETHING, Outbox.EMPTY))
          .isInstanceOf(UnusableJournalException.class)
          .hasMessageContaining("Stop all coordinators, and run sealift restore");
    }
    try (Journal next = open()) {
      assertThatThrownBy(() -> next.claim("coordinator-2"))
          .isInstanceOf(UnusableJournalException.class)
          .hasMessageContaining("it ends at generation 0")
          .hasMessageContaining("has seen generation 1");
    }
  }

  @Test
  void whatKafkaDoesNotTakeIsRefusedAndTheOwnerGoesOn() throws Exception {
    PendingSnapshotDeletion other =
        new PendingSnapshotDeletion(REGIONS.get(0), new SnapshotId("s-2"), false);
    Map<String, Optional<Entity>> more = Map.of(other.key(), Optional.of(other));
    new TopicChanges(kafka, REGIONS).limitRecords(Topics.DEFAULT.deadLetters(), 1_000);
    try (Journal owner = open()) {
      owner.claim("coordinator-1");
      // The first is refused by the client, the second by the broker.
      for (int size : new int[] {9 << 20, 2_000}) {
        Outbox outbox =
            new Outbox(
                List.of(new ProducerRecord<>(Topics.DEFAULT.deadLetters(), new byte[size])),
                List.of(),
                Map.of(),
                Instant.MAX);
        assertThatThrownBy(() -> owner.append(more, outbox))
            .isInstanceOf(AppendRefusedException.class);
      }
      owner.append(SOMETHING, Outbox.EMPTY);
    }

    assertThat(garbageWritten()).containsExactly(GARBAGE.key());
  }

  @Test
  void aJournalThatLostItsFirstRecordsIsNotGoneOnWith() throws Exception {
    try (Journal owner = open()) {
      owner.claim("coordinator-1");
      owner.append(SOMETHING, Outbox.EMPTY);
    }
    new TopicChanges(kafka, REGIONS).cutOff(Topics.DEFAULT.journal(), 2);
    try (Journal next = open()) {
      assertThatThrownBy(() -> next.claim("coordinator-2"))
          .isInstanceOf(UnusableJournalException.class)
          .hasMessageContaining("lost its first 2 records");
    }
  }

  @Test
  void whatKafkaForgotToEndCountsForTheNextOwnerAsForEverybody() throws Exception {
    try (Journal owner = open()) {
      owner.claim("coordinator-1");
      owner.append(SOMETHING, Outbox.EMPTY);
    }
    // A commit returns before its marker is written. The test must cut off this marker.
    Awaitility.await()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() -> assertThat(garbageWritten()).containsExactly(GARBAGE.key()));
    broker.close();
    new TopicDamage(directory).cutLast(Topics.DEFAULT.journal());
    broker = new EmbeddedKafka(directory, 0);
    assertThat(garbageWritten()).isEmpty();

    try (Journal next = open()) {
      assertThat(next.claim("coordinator-2").state().find(GARBAGE.key())).contains(GARBAGE);
    }

    assertThat(garbageWritten()).containsExactly(GARBAGE.key());
  }

  private List<String> garbageWritten() {
    return TopicRecords.read(KafkaSettings.of(kafka.bootstrapServers()), Topics.DEFAULT.journal())
        .keysWritten("garbage/");
  }
}
