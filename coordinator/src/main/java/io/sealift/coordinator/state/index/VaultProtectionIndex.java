package io.sealift.coordinator.state.index;

import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.EntityLookup;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts the images and snapshots that are not protected by Vault, meaning that the key ring alone
 * can decrypt them. Only the ids of protected images are stored, so regions without Vault use no
 * memory.
 */
public final class VaultProtectionIndex {
  private final EntityLookup state;
  private final ImageIndex imageIndex;
  private final Map<RegionId, Long> protectedSnapshotCounts = new HashMap<>();
  private final Set<ImageId> protectedImages = new HashSet<>();
  private final Map<RegionId, Map<AccountId, Long>> unprotectedImageCounts = new HashMap<>();
  private final Map<RegionId, Map<AccountId, Long>> unprotectedSnapshotCounts = new HashMap<>();

  VaultProtectionIndex(EntityLookup state, ImageIndex imageIndex) {
    this.state = state;
    this.imageIndex = imageIndex;
  }

  void onChange(@Nullable Entity before, @Nullable Entity after) {
    if (before instanceof Image image) {
      remove(image);
    } else if (before instanceof Snapshot snapshot) {
      count(snapshot, -1);
    }
    if (after instanceof Image image) {
      add(image);
    } else if (after instanceof Snapshot snapshot) {
      count(snapshot, 1);
    }
  }

  private void count(Snapshot snapshot, long delta) {
    if (needsVault(snapshot)) {
      protectedSnapshotCounts.merge(snapshot.region(), snapshot.isLost() ? 0 : delta, Long::sum);
      // Recount its images: if loaded before this snapshot, they were counted as unprotected.
      for (ImageId id : imageIndex.usingSnapshot(snapshot.snapshotId())) {
        state
            .image(id)
            .ifPresent(image -> {
              remove(image);
              add(image);
            });
      }
    } else if (snapshot.status() != Snapshot.Status.CREATING && !snapshot.isLost()) {
      countsIn(unprotectedSnapshotCounts, snapshot.region())
          .merge(snapshot.account(), delta, Long::sum);
    }
  }

  private void add(Image image) {
    if (image.snapshots().stream()
        .allMatch(id -> state.snapshot(id).filter(VaultProtectionIndex::needsVault).isPresent())) {
      protectedImages.add(image.imageId());
    } else if (isStored(image)) {
      countsIn(unprotectedImageCounts, image.region()).merge(image.account(), 1L, Long::sum);
    }
  }

  private void remove(Image image) {
    if (!protectedImages.remove(image.imageId()) && isStored(image)) {
      countsIn(unprotectedImageCounts, image.region()).merge(image.account(), -1L, Long::sum);
    }
  }

  private static boolean isStored(Image image) {
    return image.isFinished() && image.status() != ImageStatus.LOST;
  }

  public static boolean needsVault(Snapshot snapshot) {
    return snapshot.prepared().filter(prepared -> prepared.wrappedKey().needsVault()).isPresent();
  }

  private static Map<AccountId, Long> countsIn(
      Map<RegionId, Map<AccountId, Long>> counts, RegionId region) {
    return counts.computeIfAbsent(region, _ -> new HashMap<>());
  }

  public boolean dependsOnVault(RegionId region) {
    return protectedSnapshots(region) > 0;
  }

  public long protectedSnapshots(RegionId region) {
    return protectedSnapshotCounts.getOrDefault(region, 0L);
  }

  /** Counts the images of these accounts that have a disk without Vault's protection. */
  public long unprotectedImages(RegionId region, Predicate<AccountId> owners) {
    return sum(unprotectedImageCounts.getOrDefault(region, Map.of()), owners);
  }

  /**
   * Counts the snapshots of {@code owners} that the region's key ring can decrypt without Vault.
   * Snapshots that belong to no image count too.
   */
  public long unprotectedSnapshots(RegionId region, Predicate<AccountId> owners) {
    return sum(unprotectedSnapshotCounts.getOrDefault(region, Map.of()), owners);
  }

  /**
   * Returns up to {@code max} images that Vault does not protect. Searches from the oldest image,
   * because unprotected images are usually the oldest.
   */
  public List<Image> unprotectedExamples(RegionId region, Predicate<AccountId> owners, int max) {
    long limit = Math.min(max, unprotectedImages(region, owners));
    return Stream.of(ImageStatus.values())
        .flatMap(status -> imageIndex.ownedBy(owners, region, status).stream())
        .filter(image -> isStored(image) && !protectedImages.contains(image.imageId()))
        .limit(limit)
        .toList();
  }

  private static long sum(Map<AccountId, Long> counts, Predicate<AccountId> owners) {
    return counts.entrySet().stream()
        .filter(count -> owners.test(count.getKey()))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }
}
