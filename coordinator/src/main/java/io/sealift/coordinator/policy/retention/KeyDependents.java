package io.sealift.coordinator.policy.retention;

import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.UnusableReason;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.message.KeyState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds everything that needs a customer key. The answers do not depend on this key's own state, so
 * they hold before and after a change of it. A region's own keys have no dependents here, because
 * they cannot be disabled or deleted.
 */
public record KeyDependents(ClusterState state, KeyId key) {
  /** Returns the key's finished images that are not lost, ordered by version. */
  public List<Image> images() {
    return allImages()
        .filter(image -> image.isFinished() && image.status() != ImageStatus.LOST)
        .sorted(Comparator.comparing(Image::version).thenComparing(Image::imageId))
        .toList();
  }

  /** Returns those {@link #images} whose version would not survive the key's deletion. */
  public List<Image> onlyCopies() {
    return images().stream()
        .filter(image -> state.names().images(image.version()).stream().noneMatch(this::survives))
        .toList();
  }

  /** Returns the key's finished snapshots that are not lost and belong to no image. */
  public List<Snapshot> snapshotsWithoutImage() {
    return state
        .snapshots()
        .under(key)
        .filter(snapshot -> snapshot.status() != Snapshot.Status.CREATING && !snapshot.isLost())
        .filter(snapshot -> state.images().usingSnapshot(snapshot.snapshotId()).isEmpty())
        .toList();
  }

  /**
   * Returns those {@link #snapshotsWithoutImage} whose data no other snapshot of their account
   * would keep.
   */
  public List<Snapshot> onlySnapshots() {
    return snapshotsWithoutImage().stream()
        .filter(snapshot ->
            state.regions().stream()
                .flatMap(region -> state.similarity().equalIn(snapshot.account(), region, snapshot))
                .noneMatch(other ->
                    other.account().equals(snapshot.account())
                        && isRecoverable(UnusableReason.of(state, other))
                        && !isDoomed(other.keyReference())))
        .toList();
  }

  /**
   * Returns the holds of the linked VM disks that read an image of the key, or whose passphrase it
   * wraps, ordered by host and path. Other VM disks may need it too: a site wraps a disk's
   * passphrase without the head office, and only the disk's key file stores the result.
   */
  public List<Hold> vmDisks() {
    Stream<Hold> readers =
        allImages()
            .filter(image -> !ImageVersions.isFailedOrLost(image))
            .flatMap(image -> HoldValidator.holdsOn(state, image).stream());
    Stream<Hold> encrypted =
        state.key(key).flatMap(known -> known.description().owner()).stream()
            .flatMap(owner -> state.references().holdsWrappedBy(owner, key));
    return Stream.concat(readers, encrypted)
        .distinct()
        .sorted(Comparator.comparing(Hold::host).thenComparing(Hold::path))
        .toList();
  }

  private Stream<Image> allImages() {
    return state
        .snapshots()
        .under(key)
        .flatMap(snapshot -> state.imagesOf(snapshot.snapshotId()))
        .distinct();
  }

  /** Whether a copy can still be read after all scheduled deletions of keys. */
  public static boolean survives(ClusterState state, Image copy) {
    return copy.status() == ImageStatus.AVAILABLE
        && isRecoverable(UnusableReason.of(state, copy))
        && copy.disks(state).noneMatch(disk -> awaitsDeletion(state, disk.keyReference()));
  }

  private boolean survives(Image copy) {
    return survives(state, copy)
        && copy.disks(state).map(Snapshot::keyReference).noneMatch(this::isDoomed);
  }

  private static boolean awaitsDeletion(ClusterState state, KeyReference key) {
    return state.unusableKeyState(key).equals(Optional.of(KeyState.PENDING_DELETION));
  }

  /** A copy under a disabled key survives, because that key can be enabled again. */
  private static boolean isRecoverable(Optional<UnusableReason> reason) {
    return reason.filter(cause -> cause.status() != ImageStatus.KEY_DISABLED).isEmpty();
  }

  private boolean isDoomed(KeyReference other) {
    return other.equals(KeyReference.of(key)) || awaitsDeletion(state, other);
  }
}
