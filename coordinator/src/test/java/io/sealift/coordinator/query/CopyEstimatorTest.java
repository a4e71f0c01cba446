package io.sealift.coordinator.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.RequestToken;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.TransferMode;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CopyEstimatorTest {
  private static final Instant BEGIN = Instant.parse("2026-03-01T12:00:00Z");
  private static final AccountId ALICE = new AccountId("alice");
  private static final RegionId EAST = new RegionId("east");
  private static final RegionId NORTH = new RegionId("north");

  private static final ImageNameId WEB = new ImageNameId(ALICE, "web");
  private final ClusterState state = new ClusterState();
  private int jobs;

  private void copied(
      String account, String region, boolean imported, long bytes, int began, TargetState end) {
    TargetCopy target =
        new TargetCopy(
            new CopyJobId("j-" + ++jobs),
            new RegionId(region),
            new AccountId(account),
            imported,
            KeyReference.DEFAULT,
            Optional.of(new ImageId("m-" + jobs)),
            List.of(),
            end,
            bytes,
            0,
            1,
            at(began),
            TransferMode.AUTO,
            Optional.empty());
    add(target, "north");
  }

  private void copied(long bytes, int began, int ended) {
    copied("alice", "east", false, bytes, began, new TargetState.Available(at(ended), 0));
  }

  private static Instant at(int second) {
    return BEGIN.plusSeconds(second);
  }

  private Optional<Long> secondsFor(long bytes) {
    return new CopyEstimator(state, ALICE, NORTH, EAST, Optional.of(WEB), false).secondsFor(bytes);
  }

  @Test
  void nothingIsKnownBeforeAFirstCopyOfTheAccountIntoTheRegion() {
    TargetState done = new TargetState.Available(at(1), 0);
    copied("bob", "east", false, 1_000, 0, done);
    copied("alice", "west", false, 1_000, 0, done);
    copied("alice", "east", true, 1_000, 0, done);
    copied("alice", "east", false, 1_000, 0, new TargetState.Cancelled(at(1), 500));
    copied("alice", "east", false, 0, 0, done);

    assertThat(secondsFor(1_000)).isEmpty();
  }

  @Test
  void theFastestOfTheLastCopiesCounts() {
    copied(1_000, 0, 10);
    copied(6_000, 20, 30);
    copied(10, 30, 40);

    assertThat(secondsFor(6_001)).hasValue(11L);
    assertThat(secondsFor(0)).hasValue(0L);
  }

  /** A copy of 1,000 bytes in 10 s that used an older version, and received 50 bytes. */
  private void copiedFromOlderVersion() {
    SnapshotId disk = new SnapshotId("s-1");
    Snapshot snapshot =
        new Snapshot(
            disk,
            EAST,
            ALICE,
            "disk",
            SnapshotGeometry.ofSize(1 << 20),
            KeyReference.SERVICE,
            Snapshot.Status.AVAILABLE,
            new CopyJobId("j-new"),
            Optional.empty(),
            Optional.empty(),
            Optional.of(new SnapshotId("s-0")),
            50,
            Optional.of(new CommittedSnapshot(disk, "0".repeat(64), "80", 900, 1_000)),
            at(110),
            disk,
            TestDigests.of(disk),
            Optional.empty(),
            true,
            Optional.empty(),
            Optional.empty());
    state.apply(snapshot.key(), snapshot);
    TargetCopy target =
        new TargetCopy(
            new CopyJobId("j-new"),
            EAST,
            ALICE,
            false,
            KeyReference.SERVICE,
            Optional.of(new ImageId("m-new")),
            List.of(disk),
            new TargetState.Available(at(110), 50),
            1_000,
            0,
            1,
            at(100),
            TransferMode.AUTO,
            Optional.empty());
    add(target, "north");
  }

  @Test
  void aNewVersionIsComparedWithOtherNewVersions() {
    copied("alice", "east", false, 1_000, 0, new TargetState.Available(at(100), 1_000));
    copiedFromOlderVersion();
    CopyEstimator full = new CopyEstimator(state, ALICE, NORTH, EAST, Optional.of(WEB), false);
    CopyEstimator changes = new CopyEstimator(state, ALICE, NORTH, EAST, Optional.of(WEB), true);

    assertThat(full.transferredFor(2_000)).hasValue(2_000L);
    assertThat(full.secondsFor(2_000)).hasValue(200L);
    assertThat(changes.transferredFor(2_000)).hasValue(100L);
    assertThat(changes.secondsFor(2_000)).hasValue(20L);
  }

  @Test
  void newVersionsTellOfAFullCopyOnlyHowFastTheLinkIs() {
    copiedFromOlderVersion();
    CopyEstimator full = new CopyEstimator(state, ALICE, NORTH, EAST, Optional.of(WEB), false);

    assertThat(full.transferredFor(1_000)).isEmpty();
    assertThat(full.secondsFor(1_000)).hasValue(200L);
  }

  private void copiedFrom(String source, long bytes, int began, int ended) {
    copied(bytes, began, ended);
    add(state.target("j-%d/east".formatted(jobs)).orElseThrow(), source);
  }

  private void add(TargetCopy target, String source) {
    CopyJob job =
        new CopyJob(
            target.jobId(),
            target.account(),
            JobKind.COPY,
            JobState.SUCCEEDED,
            new RequestToken("t-" + jobs),
            Optional.of(new RegionId(source)),
            Optional.empty(),
            List.of(),
            List.of(target.region()),
            0,
            Optional.empty(),
            target.createdAt(),
            Optional.of(target.state().since()),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    state.apply(job.key(), job);
    state.apply(target.key(), target);
    Image image =
        new Image(
            target.imageId().orElseThrow(),
            target.region(),
            target.account(),
            new Image.Attributes("web", Optional.empty(), Optional.empty(), Map.of()),
            ImageStatus.AVAILABLE,
            target.keyReference(),
            target.snapshots(),
            job.jobId(),
            Optional.empty(),
            target.createdAt(),
            new ImageNameId(target.account(), "web").version(jobs + 1));
    state.apply(image.key(), image);
  }

  @Test
  void onlyTheLastThousandJobsAreSearched() {
    copied(1_000, 0, 10);
    TargetState done = new TargetState.Available(at(30), 0);
    for (int i = 0; i < 999; i++) {
      copied("alice", "west", false, 1_000, 20, done);
    }
    assertThat(secondsFor(1_000)).hasValue(10L);

    copied("alice", "west", false, 1_000, 20, done);

    assertThat(secondsFor(1_000)).isEmpty();
  }

  @Test
  void aNearRegionSaysNothingAboutAFarOneWithCopiesOfItsOwn() {
    copiedFrom("north", 1_000, 0, 100);
    for (int i = 0; i < 20; i++) {
      copiedFrom("near", 1_000, 100 + i, 101 + i);
    }

    assertThat(secondsFor(1_000)).hasValue(100L);
    assertThat(
            new CopyEstimator(state, ALICE, new RegionId("far"), EAST, Optional.of(WEB), false)
                .secondsFor(1_000))
        .hasValue(1L);
  }

  @Test
  void oldCopiesAreForgotten() {
    copied(100_000, 0, 1);
    for (int i = 1; i <= 20; i++) {
      copied(1_000, i * 10, i * 10 + 10);
    }

    assertThat(secondsFor(1_000)).hasValue(10L);
  }

  @Test
  void aCopyThatTheRegionHadAlreadySaysNothing() {
    copied(1_000, 5, 5);

    assertThat(secondsFor(2_000)).isEmpty();
  }

  @Test
  void copiesOfAnotherNameSayOnlyHowFastTheLinkIs() {
    copiedFromOlderVersion();
    CopyEstimator other =
        new CopyEstimator(
            state, ALICE, NORTH, EAST, Optional.of(new ImageNameId(ALICE, "db")), true);

    assertThat(other.transferredFor(1_000)).isEmpty();
    assertThat(other.secondsFor(1_000)).hasValue(200L);
  }

  @Test
  void oneCheapCopyDoesNotDecideTheEstimate() {
    copied("alice", "east", false, 1_000, 0, new TargetState.Available(at(10), 800));
    copied(1_000, 20, 21);

    assertThat(
            new CopyEstimator(state, ALICE, NORTH, EAST, Optional.of(WEB), false)
                .transferredFor(1_000))
        .hasValue(400L);
  }
}
