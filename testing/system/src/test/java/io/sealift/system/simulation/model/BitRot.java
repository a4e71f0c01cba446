package io.sealift.system.simulation.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.PendingSnapshotDeletion;
import io.sealift.coordinator.state.Repair;
import io.sealift.coordinator.state.Scrub;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.ImageId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SnapshotVerificationRange;
import io.sealift.system.simulation.runtime.Simulation;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Flips bits in the files of available snapshots, while all other faults go on. Each region scrubs
 * its store all the time. Confined to one thread.
 */
final class BitRot {
  private static final Duration LATER = Duration.ofDays(12);

  private final CheckedCluster cluster;
  private final Simulation simulation;
  private final ClusterState view;
  private final Map<ImageId, Image> finished = new HashMap<>();
  private int repairs;

  BitRot(CheckedCluster cluster) {
    this.cluster = cluster;
    this.simulation = cluster.simulation;
    this.view = cluster.model.view;
    cluster.observer = this::check;
    cluster.office.put(
        cluster.size.regions().stream()
            .map(region -> new Scrub(region, 20, 1 << 20, Optional.empty(), Optional.empty()))
            .toList());
    cluster.every(3_000, this::flip);
  }

  /** Runs the cluster until all damage is known, and repaired where a healthy copy exists. */
  void run() {
    cluster.runUntilDone(this::unfinished);
    snapshots()
        .filter(snapshot -> !isRotten(snapshot.snapshotId()))
        .forEach(snapshot -> cluster.model.audit.requireWhole(snapshot.snapshotId()));
  }

  /** How many disks were swapped. */
  int repairs() {
    return repairs;
  }

  private Stream<Snapshot> snapshots() {
    return cluster.model.all(Snapshot.class, Snapshot.KIND);
  }

  private boolean isRotten(SnapshotId id) {
    return cluster.model.audit.rotten.contains(id);
  }

  private void flip() {
    if (!cluster.faulty()) {
      // Wrong clocks have created snapshots in the future, and paused repairs until then.
      cluster.faults.setClocks(LATER);
      cluster.model.openTargets().forEach(this::cancelIfStuck);
      return;
    }
    boolean sparesLastCopy = simulation.chance(90);
    List<Snapshot> intact =
        snapshots()
            .filter(snapshot -> snapshot.status() == Snapshot.Status.AVAILABLE)
            .filter(snapshot -> snapshot.committed().orElseThrow().plainBytes() > 0)
            .filter(snapshot -> !sparesLastCopy || hasHealthyCopy(snapshot))
            .toList();
    if (!intact.isEmpty()) {
      Snapshot victim = simulation.pick(intact);
      SiteFiles files = cluster.files(victim.region());
      SegmentReceipt segment = simulation.pick(files.manifest(victim.snapshotId()).segments());
      cluster.model.audit.flipped(victim.region(), files.damageFrame(victim, segment));
    }
  }

  /** A paused copy cannot be resumed while its source is damaged. */
  private void cancelIfStuck(TargetCopy target) {
    boolean isDamaged =
        view.job(target.jobId()).orElseThrow().sourceSnapshots().stream()
            .anyMatch(id -> view.snapshot(id).flatMap(Snapshot::damage).isPresent());
    if (isDamaged && target.state() instanceof TargetState.Paused) {
      cluster.command(
          target.account(),
          new Command.ControlJob(
              target.jobId(), Optional.of(target.region()), Command.Action.CANCEL));
    }
  }

  private void check(Map<String, Optional<Entity>> records) {
    for (Optional<Entity> record : records.values()) {
      if (record.orElse(null) instanceof Snapshot snapshot && snapshot.damage().isPresent()) {
        assertThat(isRotten(snapshot.snapshotId())).as("%s has a flipped bit", snapshot).isTrue();
      } else if (record.orElse(null) instanceof Image image && image.isFinished()) {
        Optional.ofNullable(finished.put(image.imageId(), image))
            .ifPresent(before -> checkSwaps(before, image));
      } else if (record.orElse(null) instanceof PendingSnapshotDeletion deletion) {
        assertThat(
                view.images().usingSnapshot(deletion.snapshotId()).stream()
                    .flatMap(id -> view.image(id).stream()))
            .as("images that lose a disk")
            .noneMatch(Image::isFinished);
      }
    }
  }

  private void checkSwaps(Image before, Image after) {
    assertThat(after.withStatus(before.status()).withSnapshots(before.snapshots()))
        .isEqualTo(before);
    for (int disk = 0; disk < before.snapshots().size(); disk++) {
      SnapshotId old = before.snapshots().get(disk);
      SnapshotId made = after.snapshots().get(disk);
      if (!old.equals(made)) {
        repairs++;
        assertThat(isRotten(old)).as("the replaced %s has a flipped bit", old).isTrue();
        cluster.model.audit.requireSameBytes(old, made);
      }
    }
  }

  private List<String> unfinished() {
    return Stream.concat(
            cluster.model.unfinished().stream()
                .filter(work -> !work.contains(SnapshotVerificationRange.SCRUB_JOB_ID.value())),
            snapshots().filter(this::needsWork).map(Snapshot::toString))
        .toList();
  }

  private boolean needsWork(Snapshot snapshot) {
    if (!isRotten(snapshot.snapshotId())
        || view.unusableKeyState(snapshot.keyReference()).isPresent()) {
      return false;
    }
    // A cancel that arrives after the clocks were set pauses the repair for a day.
    boolean isPaused =
        Repair.of(view, snapshot.snapshotId())
            .flatMap(repair -> view.job(repair.jobId()))
            .filter(job -> job.state() == JobState.CANCELLED)
            .flatMap(CopyJob::finishedAt)
            .filter(simulation.now().plus(LATER.minusDays(1))::isBefore)
            .isPresent();
    return snapshot.status() == Snapshot.Status.AVAILABLE
        || (hasHealthyCopy(snapshot) && !isPaused);
  }

  private boolean hasHealthyCopy(Snapshot snapshot) {
    return snapshots()
        .filter(other -> !other.equals(snapshot))
        .anyMatch(other ->
            other.status() == Snapshot.Status.AVAILABLE
                && other.digest().equals(snapshot.digest())
                && other.account().equals(snapshot.account())
                && !isRotten(other.snapshotId())
                && view.unusableKeyState(other.keyReference()).isEmpty());
  }
}
