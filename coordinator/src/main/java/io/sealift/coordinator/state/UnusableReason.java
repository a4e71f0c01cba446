package io.sealift.coordinator.state;

import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.KeyRingCondition;
import io.sealift.protocol.message.PreparedSnapshot;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Why a finished image or snapshot cannot be used. Listings and error messages both use this type.
 * If several causes apply, the first in this order is reported: lost, damaged, unreachable, key
 * missing, key disabled.
 *
 * @param reason one line for users. It names no key, because other accounts may see the image
 */
public record UnusableReason(ImageStatus status, String reason) {
  /** Returns why the image cannot be used. Empty if it can, or is not finished. */
  public static Optional<UnusableReason> of(EntityLookup state, Image image) {
    return switch (image.status()) {
      case AVAILABLE -> ofRegion(state, image.region()).or(() -> ofKey(state, image));
      case DAMAGED ->
          Optional.of(
              damaged(image.disks(state).flatMap(disk -> disk.damage().stream()).findFirst()));
      case LOST -> Optional.of(lost(state, image.region(), image.keyReference()));
      default -> Optional.empty();
    };
  }

  /** Returns why the snapshot cannot be used. Empty if it can, or is not finished. */
  public static Optional<UnusableReason> of(EntityLookup state, Snapshot snapshot) {
    return switch (snapshot.status()) {
      case CREATING -> Optional.empty();
      case AVAILABLE -> ofAccess(state, snapshot);
      case DAMAGED -> Optional.of(damaged(snapshot.damage()));
      case LOST -> Optional.of(lost(state, snapshot.region(), snapshot.keyReference()));
    };
  }

  /**
   * Returns why agents cannot reach or decrypt the snapshot now: its region's store or key ring is
   * missing, or its key is unusable. Does not consider damaged or lost files.
   */
  public static Optional<UnusableReason> ofAccess(EntityLookup state, Snapshot snapshot) {
    return ofRegion(state, snapshot.region())
        .or(() -> ofKey(state, snapshot.keyReference(), Stream.of(snapshot)));
  }

  /**
   * Returns the reason to show for a lost snapshot. If a rebuild had to skip snapshots because
   * {@code key} was unusable, the message says that this snapshot may be one of them.
   */
  private static UnusableReason lost(EntityLookup state, RegionId region, KeyReference key) {
    return new UnusableReason(
        ImageStatus.LOST,
        UnreadableSnapshotsMarker.of(state, region).needsKey(key)
            ? "it may be among the snapshots that the region cannot read until its key is usable"
                + " again"
            : "the region has lost its data or its key");
  }

  private static UnusableReason damaged(Optional<Snapshot.Damage> damage) {
    return new UnusableReason(
        ImageStatus.DAMAGED, damage.map(Snapshot.Damage::reason).orElse("a disk is damaged"));
  }

  public static Optional<UnusableReason> ofRegion(EntityLookup state, RegionId region) {
    if (RegionStore.isMissing(state, region)) {
      return Optional.of(
          new UnusableReason(
              ImageStatus.UNREACHABLE, "the store of region %s is missing".formatted(region)));
    }
    return KeyRingRecord.of(state, region).condition() == KeyRingCondition.MISSING
        ? Optional.of(
            new UnusableReason(
                ImageStatus.KEY_MISSING, "the key ring of region %s is missing".formatted(region)))
        : Optional.empty();
  }

  public static Optional<UnusableReason> ofKey(EntityLookup state, Image image) {
    return ofKey(state, image.keyReference(), image.disks(state));
  }

  private static Optional<UnusableReason> ofKey(
      EntityLookup state, KeyReference reference, Stream<Snapshot> disks) {
    Optional<RegionKey> regionKey =
        reference.isCustomerKey() ? state.key(reference) : Optional.empty();
    if (regionKey.isEmpty()) {
      return Optional.empty();
    }
    RegionKey key = regionKey.get();
    if (key.isDestroyed()) {
      return Optional.of(new UnusableReason(ImageStatus.KEY_MISSING, "its key was deleted"));
    }
    if (!key.missingVersions().isEmpty() && disks.anyMatch(disk -> lacksKey(state, disk))) {
      return Optional.of(
          new UnusableReason(
              ImageStatus.KEY_MISSING,
              "the key ring of region %s is outdated and lacks its key"
                  .formatted(key.description().region())));
    }
    return state
        .unusableKeyState(reference)
        .map(keyState ->
            new UnusableReason(ImageStatus.KEY_DISABLED, "its key is " + keyState.description()));
  }

  /** Whether the region's key ring lacks the version that wraps the snapshot's data key. */
  public static boolean lacksKey(EntityLookup state, Snapshot snapshot) {
    return snapshot
        .prepared()
        .map(PreparedSnapshot::wrappedKey)
        .flatMap(wrapped ->
            state
                .key(wrapped.keyId())
                .filter(key -> key.missingVersions().contains(wrapped.keyVersion())))
        .isPresent();
  }
}
