package io.sealift.coordinator.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.EngineClaim;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.PendingSnapshotDeletion;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.EngineGeneration;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.net.kafka.Topics;
import io.sealift.runtime.file.DataFormat;
import io.sealift.runtime.json.StrictJson;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class JournalFollowerTest {
  private static final PendingSnapshotDeletion GARBAGE =
      new PendingSnapshotDeletion(new RegionId("east"), new SnapshotId("s-1"), false);

  private static final TopicPartition JOURNAL = new TopicPartition(Topics.DEFAULT.journal(), 0);

  private final ClusterStateReplica replica = new ClusterStateReplica();
  private final List<Entity> seen = new ArrayList<>();
  private final JournalFollower follower = new JournalFollower(replica, seen::add);
  private long offset;

  private void read(int generation, String key, byte @Nullable [] value) {
    follower.handle(record(generation, key, value));
    commit();
  }

  /** The marker that ends a transaction takes one offset. */
  private void commit() {
    follower.onPositionAdvanced(JOURNAL, ++offset);
  }

  private ConsumerRecord<String, byte[]> record(
      int generation, String key, byte @Nullable [] value) {
    ConsumerRecord<String, byte[]> record =
        new ConsumerRecord<>(Topics.DEFAULT.journal(), 0, offset++, key, value);
    record
        .headers()
        .add(JournalCodec.GENERATION_HEADER, JournalCodec.encode(new EngineGeneration(generation)));
    return record;
  }

  private void read(int generation, Entity entity) {
    read(generation, entity.key(), JournalCodec.encode(entity));
  }

  private Optional<Entity> shown() {
    return replica.read(state -> state.find(GARBAGE.key()));
  }

  @Test
  void theStateAndTheViewShareTheirEntities() throws Exception {
    read(1, GARBAGE);

    assertThat(shown()).containsSame(follower.state().find(GARBAGE.key()).orElseThrow());
  }

  @Test
  void theViewShowsTheEntitiesThatTheEngineAppended() throws Exception {
    follower.state().apply(GARBAGE.key(), GARBAGE);
    follower.recordAppended(offset, offset, Map.of(GARBAGE.key(), Optional.of(GARBAGE)));
    assertThat(shown()).isEmpty();

    read(1, GARBAGE);

    assertThat(shown()).containsSame(GARBAGE);
    assertThat(seen).containsExactly(GARBAGE);
  }

  @Test
  void recordsOfAnOlderGenerationAreIgnored() throws Exception {
    read(2, new EngineClaim(new EngineGeneration(2), "coordinator-2", Instant.EPOCH));
    read(1, GARBAGE);

    assertThat(shown()).isEmpty();
    assertThat(follower.state().find(GARBAGE.key())).isEmpty();
    assertThat(follower.fencedKeys()).containsExactly(GARBAGE.key());
  }

  @Test
  void aCoordinatorShowsRecordsOfANewerReleaseButDoesNotDecideOnThem() throws Exception {
    ObjectNode newer =
        ((ObjectNode) StrictJson.mapper().readTree(JournalCodec.encode(GARBAGE)))
            .put("fieldOfTheNextRelease", 1);
    read(1, GARBAGE.key(), StrictJson.mapper().writeValueAsBytes(newer));

    assertThat(shown()).contains(GARBAGE);
    assertThatThrownBy(follower::state)
        .isInstanceOf(UnusableJournalException.class)
        .hasMessageContaining("upgrade this coordinator");

    read(1, GARBAGE.key(), null);
    assertThat(follower.state().entities()).isEmpty();
  }

  @Test
  void theViewShowsATransactionOnlyAfterItsEnd() {
    PendingSnapshotDeletion second =
        new PendingSnapshotDeletion(GARBAGE.region(), new SnapshotId("s-2"), false);

    follower.handle(record(1, GARBAGE.key(), JournalCodec.encode(GARBAGE)));
    follower.onPositionAdvanced(JOURNAL, offset);
    assertThat(shown()).isEmpty();
    follower.handle(record(1, second.key(), JournalCodec.encode(second)));
    assertThat(seen).isEmpty();
    commit();

    assertThat(replica.read(ClusterState::entities).values()).containsExactly(GARBAGE, second);
    assertThat(seen).containsExactly(GARBAGE, second);
  }

  @Test
  void theNextTransactionInAPollEndsTheOneBefore() {
    follower.handle(record(1, GARBAGE.key(), JournalCodec.encode(GARBAGE)));
    offset++;
    follower.handle(record(1, GARBAGE.key(), null));

    assertThat(shown()).contains(GARBAGE);
  }

  @Test
  void aTransactionWithADamagedRecordIsNotShown() {
    follower.handle(record(1, GARBAGE.key(), JournalCodec.encode(GARBAGE)));

    assertThatThrownBy(() -> follower.handle(record(1, "snapshot/s-1", new byte[] {'{'})))
        .hasMessageContaining("snapshot/s-1");
    assertThat(shown()).isEmpty();
  }

  @Test
  void anUnfinishedTransactionDoesNotOutliveItsTombstone() {
    follower.handle(record(1, GARBAGE.key(), JournalCodec.encode(GARBAGE)));

    follower.onReadRestarted();
    follower.onPositionAdvanced(JOURNAL, 10);
    follower.onEndReached();

    assertThat(shown()).isEmpty();
  }

  @Test
  void anEntityWhoseTombstoneKafkaHasRemovedIsGoneAfterTheSecondReading() throws Exception {
    PendingSnapshotDeletion kept =
        new PendingSnapshotDeletion(GARBAGE.region(), new SnapshotId("s-2"), false);
    PendingSnapshotDeletion added =
        new PendingSnapshotDeletion(GARBAGE.region(), new SnapshotId("s-3"), false);
    read(1, GARBAGE);
    read(1, kept);

    follower.onReadRestarted();
    offset = 2;
    read(1, kept);
    offset = 10;
    read(1, added);
    assertThat(replica.outdated()).isPresent();
    follower.onEndReached();

    assertThat(follower.state().entities().values()).containsExactly(kept, added);
    assertThat(replica.read(ClusterState::entities).values()).containsExactly(kept, added);
    assertThat(replica.outdated()).isEmpty();
  }

  @Test
  void theSecondReadingShowsNoOlderValues() {
    read(1, GARBAGE);
    read(1, GARBAGE.key(), null);

    follower.onReadRestarted();
    offset = 0;
    read(1, GARBAGE);

    assertThat(shown()).isEmpty();
  }

  @Test
  void aRecordOfAnotherFormatIsRefusedBeforeItIsDecoded() {
    Map.of("1:7", "an older data format (1, not 2)", "3:7", "a newer data format (3, not 2)")
        .forEach((header, found) -> {
          ConsumerRecord<String, byte[]> record = record(7, "snapshot/s-1", new byte[] {'{'});
          record
              .headers()
              .add(JournalCodec.GENERATION_HEADER, header.getBytes(StandardCharsets.UTF_8));

          assertThatThrownBy(() -> follower.handle(record))
              .hasCauseInstanceOf(DataFormat.OtherFormatException.class)
              .hasMessageContaining("the journal in Kafka has %s", found);
        });
    assertThat(seen).isEmpty();
  }

  @Test
  void aRecordThatNeedsANewerReleaseIsNoDeletionAndStopsAllAnswers() throws Exception {
    read(1, GARBAGE);
    read(1, GARBAGE.key(), StrictJson.bytes(Map.of("version", 1, "needsRelease", "99.0.0")));

    assertThat(shown()).contains(GARBAGE);
    assertThat(replica.outdated().orElseThrow()).contains("needs Sealift 99.0.0");
    assertThatThrownBy(follower::state).hasMessageContaining("needs Sealift 99.0.0");

    read(1, GARBAGE);
    assertThat(replica.outdated()).isEmpty();
    assertThat(follower.state().find(GARBAGE.key())).contains(GARBAGE);
  }
}
