package io.sealift.coordinator.decision.lifecycle;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.state.DigestMismatch;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Repair;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.SnapshotProfile;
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
      cured(snapshot.snapshotId());
    }
    if (Repair.running(state(), snapshot).isEmpty()) {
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
   * Replaces a broken snapshot in all images with {@code made}, the result of its repair, which
   * inherits the name and the metadata.
   */
  void repaired(Snapshot broken, Snapshot made) {
    SnapshotId id = made.snapshotId();
    changes()
        .emit(
            events()
                .snapshot(
                    "repaired",
                    state(),
                    broken,
                    Map.of("replacementId", id.value(), "jobId", made.jobId().value())));
    changes().put(made.inPlaceOf(broken));
    state()
        .find(SnapshotProfile.class, SnapshotProfile.KIND + broken.snapshotId())
        .ifPresent(old -> changes().put(old.withSnapshotId(id)));
    cured(broken.snapshotId());
    replace(broken.snapshotId(), id);
  }

  /**
   * Removes the {@link DigestMismatch} reports about a snapshot that is healthy again. They include
   * those about the image's other disks, because a failed task does not always name one disk.
   */
  private void cured(SnapshotId id) {
    Stream.concat(Stream.of(id), imagesOf(id).stream().flatMap(image -> image.snapshots().stream()))
        .flatMap(disk -> DigestMismatch.of(state(), disk).stream())
        .forEach(report -> changes().remove(report.key()));
  }

  public void markLost(Snapshot snapshot) {
    put(snapshot.lost());
  }

  /**
   * Puts a finished snapshot with the same plain bytes in place of another one, in all images. The
   * old snapshot stays.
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
   * Returns the finished images that use the snapshot. Images that could not be created are
   * omitted, although they still list their snapshots: only a rebuild can recover them.
   */
  private List<Image> imagesOf(SnapshotId id) {
    ClusterState state = state();
    return state.imagesOf(id).filter(Image::isFinished).toList();
  }

  /** Journals a finished image with the status of its worst disk. */
  public void updateImageStatus(Image image) {
    List<Snapshot.Status> disks =
        image.snapshots().stream()
            .map(id -> state().snapshot(id).map(Snapshot::status).orElse(Snapshot.Status.LOST))
            .toList();
    ImageStatus status = ImageStatus.AVAILABLE;
    if (disks.contains(Snapshot.Status.LOST)) {
      status = ImageStatus.LOST;
    } else if (disks.contains(Snapshot.Status.DAMAGED)) {
      status = ImageStatus.DAMAGED;
    }
    changes().putIfChanged(image.withStatus(status));
    if (image.status() == ImageStatus.LOST && status != ImageStatus.LOST) {
      changes().renewRights(image);
    }
  }
}
