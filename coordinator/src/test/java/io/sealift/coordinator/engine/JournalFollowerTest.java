package io.sealift.coordinator.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.EngineClaim;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Garbage;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.copy.Generation;
import io.sealift.copy.RegionId;
import io.sealift.copy.SnapshotId;
import io.sealift.file.DataFormat;
import io.sealift.kafka.Topics;
import io.sealift.protocol.StrictJson;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class JournalFollowerTest {
  private static final Garbage GARBAGE =
      new Garbage(new RegionId("east"), new SnapshotId("s-1"), false);

  private final ClusterView view = new ClusterView();
  private final List<Entity> seen = new ArrayList<>();
  private final JournalFollower follower = new JournalFollower(view, seen::add);
  private long offset;

  private void read(int generation, String key, byte @Nullable [] value) {
    follower.handle(record(generation, key, value));
  }

  private ConsumerRecord<String, byte[]> record(
      int generation, String key, byte @Nullable [] value) {
    ConsumerRecord<String, byte[]> record =
        new ConsumerRecord<>(Topics.JOURNAL, 0, offset++, key, value);
    record
        .headers()
        .add(JournalCodec.GENERATION_HEADER, JournalCodec.encode(new Generation(generation)));
    return record;
  }

  private void read(int generation, Entity entity) {
    read(generation, entity.key(), JournalCodec.encode(entity));
  }

  private Optional<Entity> shown() {
    return view.read(state -> state.find(GARBAGE.key()));
  }

  @Test
  void theStateAndTheViewShareTheirEntities() throws Exception {
    read(1, GARBAGE);

    assertThat(shown()).containsSame(follower.state().find(GARBAGE.key()).orElseThrow());
  }

  @Test
  void theViewShowsTheEntitiesThatTheEngineAppended() throws Exception {
    follower.state().apply(GARBAGE.key(), GARBAGE);
    follower.appended(offset, offset, Map.of(GARBAGE.key(), Optional.of(GARBAGE)));
    assertThat(shown()).isEmpty();

    read(1, GARBAGE);

    assertThat(shown()).containsSame(GARBAGE);
    assertThat(seen).containsExactly(GARBAGE);
  }

  @Test
  void recordsOfAnOlderGenerationAreIgnored() throws Exception {
    read(2, new EngineClaim(new Generation(2), "coordinator-2", Instant.EPOCH));
    read(1, GARBAGE);

    assertThat(shown()).isEmpty();
    assertThat(follower.state().find(GARBAGE.key())).isEmpty();
    assertThat(follower.ignored()).containsExactly(GARBAGE.key());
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
  void aLargeBatchIsAppliedInItsOrderUpToADamagedRecord() {
    List<Garbage> written =
        IntStream.range(0, 1_000)
            .mapToObj(i -> new Garbage(GARBAGE.region(), new SnapshotId("s-" + i), false))
            .toList();
    List<ConsumerRecord<String, byte[]>> batch = new ArrayList<>();
    for (Garbage each : written) {
      batch.add(
          record(1, each.key(), offset == 900 ? new byte[] {'{'} : JournalCodec.encode(each)));
    }

    assertThatThrownBy(() -> batch.forEach(follower::handle))
        .hasMessageContaining(written.get(900).key());
    assertThat(seen).isEqualTo(written.subList(0, 900));
  }

  @Test
  void anEntityWhoseTombstoneKafkaHasRemovedIsGoneAfterTheSecondReading() throws Exception {
    Garbage kept = new Garbage(GARBAGE.region(), new SnapshotId("s-2"), false);
    Garbage added = new Garbage(GARBAGE.region(), new SnapshotId("s-3"), false);
    read(1, GARBAGE);
    read(1, kept);

    follower.readingAgain();
    offset = 1;
    read(1, kept);
    offset = 10;
    read(1, added);
    assertThat(view.outdated()).isPresent();
    follower.reachedEnd();

    assertThat(follower.state().entities().values()).containsExactly(kept, added);
    assertThat(view.read(ClusterState::entities).values()).containsExactly(kept, added);
    assertThat(view.outdated()).isEmpty();
  }

  @Test
  void theSecondReadingShowsNoOlderValues() {
    read(1, GARBAGE);
    read(1, GARBAGE.key(), null);

    follower.readingAgain();
    offset = 0;
    read(1, GARBAGE);

    assertThat(shown()).isEmpty();
  }

  @Test
  void aRecordOfAnotherFormatIsRefusedBeforeItIsDecoded() {
    Map.of("7", "an older data format (1, not 2)", "3:7", "a newer data format (3, not 2)")
        .forEach(
            (header, found) -> {
              ConsumerRecord<String, byte[]> record = record(7, "snapshot/s-1", new byte[] {'{'});
              record
                  .headers()
                  .add(JournalCodec.GENERATION_HEADER, header.getBytes(StandardCharsets.UTF_8));

              assertThatThrownBy(() -> follower.handle(record))
                  .hasCauseInstanceOf(DataFormat.OtherFormatException.class)
                  .hasMessageContaining(
                      "the journal in Kafka's topic %s has %s", Topics.JOURNAL, found);
            });
    assertThat(seen).isEmpty();
  }
}
