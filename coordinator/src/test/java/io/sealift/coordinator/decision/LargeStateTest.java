package io.sealift.coordinator.decision;

import static io.sealift.coordinator.TestCommands.submitImport;
import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.copy;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.sealift.coordinator.TestCommands;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.lifecycle.SnapshotCommitBatch;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.RegionTraffic;
import io.sealift.coordinator.state.Scrub;
import io.sealift.coordinator.state.SealedSegment;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.TaskMessage;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What a decision costs when there is much in the state. Counted in bytes allocated, which do not
 * depend on the machine.
 */
@Tag("gate")
class LargeStateTest {
  private static final Duration TICK = Duration.ofMillis(200);

  /** A disk of this size has 32,768 segments, the most there are by default. */
  private static final long DISK_BYTES = (2L << 40) - 4096;

  private static final int SEGMENTS = SnapshotGeometry.ofSize(DISK_BYTES).segmentCount();
  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private final FakeRegions cluster = new FakeRegions();
  private int submitted;

  private void queue(Image image, int targets) {
    for (int i = 0; i < targets; i++) {
      cluster.accepted(
          ACME,
          new Command.SubmitCopy(
              copy(
                  "t" + ++submitted,
                  TestImages.twin(cluster, image),
                  i % 10,
                  Optional.empty(),
                  to(SOUTH))));
    }
  }

  private long bytesPerTick() {
    int ticks = 20;
    cluster.pass(TICK);
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < ticks; i++) {
      cluster.pass(TICK);
    }
    return (threads.getCurrentThreadAllocatedBytes() - before) / ticks;
  }

  @Test
  void aDecisionCostsNoMoreWhenTheQueueIsLong() {
    Image image = cluster.image(0, 1, 2, 3);
    queue(image, 50);
    long shortQueue = bytesPerTick();
    queue(image, 2_000);
    long longQueue = bytesPerTick();

    assertThat(longQueue).isLessThan(2 * shortQueue);
  }

  private int recordsOfACopy(Image image) {
    int before = cluster.journal.size();
    cluster.accepted(
        ACME,
        new Command.SubmitCopy(copy("t" + ++submitted, image, 5, Optional.empty(), to(SOUTH))));
    cluster.work();
    return cluster.journal.size() - before;
  }

  @Test
  void aSegmentMakesFourJournalRecordsAndNoneOfThemStays() {
    cluster.agents(SOUTH, 1, 1);
    int ofFirstCopy = recordsOfACopy(cluster.image(0));
    int ofOneSegment = recordsOfACopy(cluster.image(0));
    int ofFourSegments = recordsOfACopy(cluster.image(0, 1, 2, 3));

    // That it is handed out, that it is sealed, that its task is over, and that the manifest names
    // its file.
    assertThat(ofFourSegments - ofOneSegment).isEqualTo(3 * 4);
    assertThat(ofFirstCopy).isLessThan(30);
    assertThat(ofOneSegment - ofFirstCopy).as("the task that links").isEqualTo(2);
    assertThat(cluster.state.byPrefix(SealedSegment.KIND)).isEmpty();
  }

  @Test
  void aReaderOfEachRecordNeverSeesProgressFall() {
    cluster.agents(SOUTH, 1, 1);
    Image image = cluster.image(0, 1, 2);
    CopyJobId job = cluster.accepted(ACME, new Command.SubmitCopy(copy("t", image, to(SOUTH))));
    cluster.work();

    ClusterState view = new ClusterState();
    SnapshotId snapshot = cluster.target(job, SOUTH).snapshots().get(0);
    long max = 0;
    for (Map.Entry<String, Optional<Entity>> record : cluster.journal) {
      view.apply(record.getKey(), record.getValue().orElse(null));
      assertThat(view.segments().plainBytes(snapshot)).isGreaterThanOrEqualTo(max);
      max = view.segments().plainBytes(snapshot);
    }
    assertThat(max).isPositive();
  }

  /** A region has one record for its scrub and one for its traffic, however many images it has. */
  private int entitiesOfImages() {
    return cluster.state.size()
        - cluster.state.byPrefix(Scrub.KIND).size()
        - cluster.state.byPrefix(RegionTraffic.KIND).size();
  }

  /** How many entities of a copy the journal has after a week, and after a month. */
  private List<Integer> entitiesOfACopy(Image image) {
    cluster.pass(Duration.ofDays(31));
    int before = entitiesOfImages();
    cluster.agents(SOUTH, 1, 1);
    recordsOfACopy(image);
    List<Integer> entities = new ArrayList<>();
    for (int days : List.of(8, 23)) {
      cluster.pass(Duration.ofDays(days));
      entities.add(entitiesOfImages() - before);
    }
    return entities;
  }

  @Test
  void aCopyLeavesAnImageAndItsSnapshotWhateverTheSizeOfItsDisk() {
    Image small = cluster.image(0);
    TargetCopy full = fullImport(1);
    cluster.done(ACME, complete(full));
    cluster.work();

    // The job and its target with a history move to the archive.
    assertThat(entitiesOfACopy(small)).containsExactly(5, 2);
    assertThat(entitiesOfACopy(cluster.image(full))).containsExactly(5, 2);
  }

  /** An import of full disks that have as many segments as a disk may have. */
  private TargetCopy fullImport(int disks) {
    ImportRequest one = cluster.importRequest("full", Optional.empty(), Optional.empty());
    CopyJobId job =
        cluster.accepted(
            ACME,
            submitImport(
                new ImportRequest(
                    one.requestToken(),
                    one.region(),
                    one.name(),
                    one.description(),
                    Collections.nCopies(disks, TestDigests.disk(DISK_BYTES, one.requestToken())),
                    Optional.empty(),
                    one.encrypt(),
                    one.keyId(),
                    one.resourceGroup(),
                    one.tags(),
                    one.baseId(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    false,
                    Optional.empty())));
    cluster.perform(cluster.take(TaskMessage.PrepareTarget.class));
    TargetCopy target = cluster.target(job, NORTH);
    for (SnapshotId snapshot : target.snapshots()) {
      for (int segment = 0; segment < SEGMENTS; segment++) {
        SealedSegment sealed =
            new SealedSegment(
                snapshot,
                cluster.receipt(
                    segment, new AttemptId(AttemptId.PREFIX + "%020d".formatted(segment)), 1),
                0);
        cluster.state.apply(sealed.key(), sealed);
      }
    }
    return target;
  }

  private static Command.CompleteImport complete(TargetCopy target) {
    return TestCommands.complete(
        target, IntStream.range(0, SEGMENTS).boxed().toArray(Integer[]::new));
  }

  @Test
  void aCommitOfVeryManySegmentsGoesInMessagesThatKafkaTakes() {
    TargetCopy target = fullImport(5);
    cluster.done(ACME, complete(target));

    List<SnapshotId> committed = new ArrayList<>();
    while (!cluster.tasks.isEmpty()) {
      TaskMessage.CommitTarget commit = cluster.take(TaskMessage.CommitTarget.class);
      assertThat(JsonMessageCodec.of(TaskMessage.class).encode(commit).length)
          .isLessThan(KafkaSettings.MAX_RECORD_BYTES);
      assertThat(cluster.again(target).state()).isInstanceOf(TargetState.Committing.class);
      assertThat(cluster.snapshot(target).status()).isEqualTo(Snapshot.Status.CREATING);
      commit.snapshots().forEach(each -> committed.add(each.plan().snapshotId()));
      cluster.perform(commit);
      assertThat(cluster.last.records()).hasSizeLessThan(SnapshotCommitBatch.MAX_SEGMENTS + 20);
      cluster.perform(commit); // Told twice, it counts once.
    }

    assertThat(committed).isEqualTo(target.snapshots());
    assertThat(cluster.state.byPrefix(SealedSegment.KIND)).isEmpty();
    assertThat(cluster.again(target).state()).isInstanceOf(TargetState.Available.class);
    assertThat(cluster.snapshot(target).status()).isEqualTo(Snapshot.Status.AVAILABLE);
  }

  @Test
  void aRegionsTrafficCountsEachCopyOnce() {
    cluster.agents(SOUTH, 1, 1);
    CopyJobId job =
        cluster.accepted(ACME, new Command.SubmitCopy(copy("t", cluster.image(0, 1), to(SOUTH))));
    cluster.work();

    long received = ((TargetState.Available) cluster.target(job, SOUTH).state()).transferredBytes();
    assertThat(cluster.state.all(RegionTraffic.class, RegionTraffic.KIND))
        .singleElement()
        .satisfies(
            traffic -> assertThat(traffic.bytesByMonth().values()).containsExactly(received));
  }
}
