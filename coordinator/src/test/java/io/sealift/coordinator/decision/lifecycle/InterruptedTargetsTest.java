package io.sealift.coordinator.decision.lifecycle;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.CatalogCommand.DeleteImage;
import io.sealift.coordinator.command.CatalogCommand.DeleteSnapshot;
import io.sealift.coordinator.command.CatalogCommand.SnapshotRetention;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestDamage;
import io.sealift.coordinator.decision.TestStores;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.UnusableReason;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.DiscoveredSnapshot;
import io.sealift.protocol.message.ManifestProblem;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.UntrustedText;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A copy of two disks is open in a backup. It succeeds, and its disks change before the restore.
 */
class InterruptedTargetsTest {

  private final FakeRegions cluster = new FakeRegions();
  private final TestStores stores = new TestStores(cluster);

  /** Each step of the copy, each disk, and new ids before or after the old ones. */
  static Stream<Arguments> cases() {
    return Stream.of(0, 1, 2, 3)
        .flatMap(tasks ->
            Stream.of(0, 1)
                .flatMap(disk -> Stream.of(0, -400).map(jump -> Arguments.of(tasks, disk, jump))));
  }

  private Image copiedAfterBackup(int tasksBeforeBackup) {
    cluster.drawn = 500;
    new TestDamage(cluster).agents();
    Image source = stores.imported(ACME);
    CopyJobId job =
        cluster.accepted(
            ACME, new Command.SubmitCopy(FakeRegions.copy("t", source, FakeRegions.to(SOUTH))));
    for (int done = 0; done < tasksBeforeBackup; done++) {
      stores.perform(cluster.tasks.remove(0));
    }
    assertThat(cluster.target(job, SOUTH).state().isTerminal()).isFalse();
    stores.backUp();
    stores.work();
    return cluster.image(cluster.target(job, SOUTH));
  }

  private void restore() {
    cluster.drawn += 10_000;
    stores.restore();
    new TestDamage(cluster).agents();
    stores.work();
  }

  @ParameterizedTest
  @MethodSource("cases")
  void anImageWithARepairedDiskComesBackWhole(int tasks, int disk, int jump) {
    Image copy = copiedAfterBackup(tasks);
    cluster.drawn += jump;
    stores.repair(copy, disk);
    stores.work();
    Image repaired = cluster.state.image(copy.imageId()).orElseThrow();

    restore();

    assertThat(cluster.state.image(copy.imageId())).contains(repaired);
    assertThat(stores.has(repaired)).isTrue();
    assertThat(cluster.state.snapshots().in(SOUTH))
        .extracting(Snapshot::snapshotId)
        .containsExactlyInAnyOrderElementsOf(repaired.snapshots());
  }

  @ParameterizedTest
  @MethodSource("cases")
  void aDiskThatItsOwnerKeptStaysAvailable(int tasks, int disk, int jump) {
    Image copy = copiedAfterBackup(tasks);
    cluster.drawn += jump;
    SnapshotId kept = copy.snapshots().get(1 - disk);
    cluster.done(
        ACME, new DeleteImage(Optional.empty(), copy.imageId().value(), SnapshotRetention.KEEP));
    cluster.done(ACME, new DeleteSnapshot(copy.snapshots().get(disk).value()));
    stores.work();

    restore();

    assertThat(stores.manifests).containsKey(kept);
    assertThat(cluster.state.snapshot(kept).map(Snapshot::status))
        .contains(Snapshot.Status.AVAILABLE);
  }

  @Test
  void aManifestOfALargerDiskFailsItsTarget() {
    Image copy = copiedAfterBackup(1);
    SnapshotId id = copy.snapshots().get(0);
    DiscoveredSnapshot found = Objects.requireNonNull(stores.manifests.get(id));
    stores.manifests.put(
        id,
        new DiscoveredSnapshot(
            SnapshotGeometry.ofSize(1L << 30),
            found.digest(),
            found.prepared(),
            found.key(),
            found.keyOwner(),
            new CommittedSnapshot(id, "ab".repeat(32), "ffff", 200, 200),
            found.catalog(),
            found.damage()));

    restore();

    assertThat(cluster.target(copy.jobId(), SOUTH).state())
        .isInstanceOf(TargetState.CreateFailed.class);
    assertThat(cluster.state.snapshot(id).flatMap(Snapshot::committed)).isEmpty();
  }

  @Test
  void anImageIsNotCalledGoneWhileItsRepairedDiskCannotBeRead() {
    new TestDamage(cluster).agents();
    KeyId key = cluster.key(ACME, SOUTH);
    CopyJobId job =
        cluster.accepted(
            ACME,
            new Command.SubmitCopy(
                FakeRegions.copy(
                    "t",
                    stores.imported(ACME),
                    FakeRegions.to(SOUTH, Optional.of(true), Optional.of(key.value())))));
    stores.work();
    stores.backUp();
    Image repaired = stores.repaired(cluster.image(cluster.target(job, SOUTH)));
    cluster.done(
        ACME, new Command.ChangeKey(key.value(), TaskMessage.KeyAction.DISABLE, Optional.empty()));
    stores.work();
    RegionKey disabled = cluster.key(key).orElseThrow();
    SnapshotId disk = repaired.snapshots().get(0);
    stores.problems.put(
        disk,
        new ManifestProblem(
            disk,
            FailureCode.KEY_DISABLED,
            new UntrustedText("the key is disabled"),
            Optional.of(key),
            Optional.empty()));

    stores.restore();
    cluster.state.apply(disabled.key(), disabled);
    new TestDamage(cluster).agents();
    stores.work();

    assertThat(
            UnusableReason.of(cluster.state, cluster.image(cluster.target(job, SOUTH)))
                .orElseThrow()
                .reason())
        .contains("until its key is usable again");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, -400})
  void aStoreFromBeforeARepairGivesTheImageItsOldDisk(int jump) {
    Image copy = copiedAfterBackup(0);
    DiscoveredSnapshot old = Objects.requireNonNull(stores.manifests.get(copy.snapshots().get(0)));
    cluster.drawn += jump;
    stores.delete(stores.repaired(copy).snapshots().get(0));
    stores.putBack(SOUTH, old);
    stores.backUp();

    restore();

    assertThat(cluster.state.image(copy.imageId())).contains(copy);
  }
}
