package io.sealift.coordinator.decision.lifecycle;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.state.DigestMismatch;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Repair;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.SnapshotAttributes;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageStatus;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Records whether a finished snapshot is intact, damaged or lost. The status of each image that
 * uses the snapshot follows from its disks. All such changes are made here.
 */
public record SnapshotHealthUpdater(DecisionContext context) implements Decider {
  public void markIntact(Snapshot snapshot) {
    put(snapshot.available());
    if (snapshot.status() == Snapshot.Status.DAMAGED) {
      changes().emit(events().snapshot("intact", state(), snapshot, Map.of()));
      removeDigestMismatches(snapshot.snapshotId());
    }
    if (Repair.runningTarget(state(), snapshot).isEmpty()) {
      changes().remove(Repair.KIND + snapshot.snapshotId());
    }
  }

  /**
   * Marks a snapshot as damaged, after an agent of its region has found the damage.
   *
   * @param reason one line for users
   */
  public void markDamaged(Snapshot snapshot, String reason) {
    put(snapshot.damaged(snapshot.damage().orElse(new Snapshot.Damage(reason, now()))));
    if (snapshot.status() != Snapshot.Status.DAMAGED) {
      changes().emit(events().snapshot("damaged", state(), snapshot, Map.of("reason", reason)));
    }
  }

  /**
   * Replaces a broken snapshot with the repaired snapshot {@code replacement} in all images. The
   * repaired snapshot inherits the name and metadata.
   */
  void onRepaired(Snapshot damaged, Snapshot replacement) {
    SnapshotId id = replacement.snapshotId();
    changes()
        .emit(
            events()
                .snapshot(
                    "repaired",
                    state(),
                    damaged,
                    Map.of("replacementId", id.value(), "jobId", replacement.jobId().value())));
    changes().put(replacement.inPlaceOf(damaged));
    state()
        .find(SnapshotAttributes.class, SnapshotAttributes.KIND + damaged.snapshotId())
        .ifPresent(old -> changes().put(old.withSnapshotId(id)));
    removeDigestMismatches(damaged.snapshotId());
    replace(damaged.snapshotId(), id);
  }

  /**
   * Removes the {@link DigestMismatch} reports about a snapshot that is healthy again. Also removes
   * the reports about the other disks of its images, because a failed task cannot always identify
   * the faulty disk.
   */
  private void removeDigestMismatches(SnapshotId id) {
    Stream.concat(Stream.of(id), imagesOf(id).stream().flatMap(image -> image.snapshots().stream()))
        .flatMap(disk -> DigestMismatch.of(state(), disk).stream())
        .forEach(report -> changes().remove(report.key()));
  }

  public void markLost(Snapshot snapshot) {
    put(snapshot.lost());
  }

  /**
   * Replaces a snapshot in all images that use it. The replacement must be finished and have the
   * same plain bytes. The old snapshot is not deleted.
   */
  public void replace(SnapshotId old, SnapshotId replacement) {
    for (Image image : imagesOf(old)) {
      List<SnapshotId> disks =
          image.snapshots().stream().map(id -> id.equals(old) ? replacement : id).toList();
      updateImageStatus(image.withSnapshots(disks));
    }
  }

  private void put(Snapshot snapshot) {
    changes().putIfChanged(snapshot);
    imagesOf(snapshot.snapshotId()).forEach(this::updateImageStatus);
  }

  /**
   * Returns the finished images that use the snapshot. Failed images are omitted even if they still
   * list the snapshot, because only a rebuild can recover them.
   */
  private List<Image> imagesOf(SnapshotId id) {
    ClusterState state = state();
    return state.imagesOf(id).filter(Image::isFinished).toList();
  }

  /**
   * Sets a finished image's status to the worst status among its disks, and writes it to the
   * journal.
   */
  public void updateImageStatus(Image image) {
    List<Snapshot.Status> diskStatuses =
        image.snapshots().stream()
            .map(id -> state().snapshot(id).map(Snapshot::status).orElse(Snapshot.Status.LOST))
            .toList();
    ImageStatus status = ImageStatus.AVAILABLE;
    if (diskStatuses.contains(Snapshot.Status.LOST)) {
      status = ImageStatus.LOST;
    } else if (diskStatuses.contains(Snapshot.Status.DAMAGED)) {
      status = ImageStatus.DAMAGED;
    }
    changes().putIfChanged(image.withStatus(status));
    if (image.status() == ImageStatus.LOST && status != ImageStatus.LOST) {
      changes().renewRights(image);
    }
  }
}
