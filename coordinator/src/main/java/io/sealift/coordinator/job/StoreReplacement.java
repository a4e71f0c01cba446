package io.sealift.coordinator.job;

import io.sealift.coordinator.refusal.RefusedException;
import io.sealift.coordinator.rules.AccountResources;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.copy.AccountId;
import io.sealift.copy.CopyJobId;
import io.sealift.copy.FailureCode;
import io.sealift.copy.IdSource;
import io.sealift.copy.RegionId;
import io.sealift.copy.SnapshotId;
import io.sealift.copy.StoreId;
import io.sealift.protocol.SourceSnapshot;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Gives a region another store after its own was lost. The images and snapshots of the lost store
 * get their final state. A rebuild makes them available again if that store is found.
 */
record StoreReplacement(Changes changes, TargetLifecycle lifecycle, IdSource ids, Instant now) {
  // All lines are in one record of the journal, so their number is limited.
  private static final int MAX_LINES = 1_000;

  /** Accepts the new store. Returns the id of the operation that lists the lost images. */
  String accept(AccountId account, RegionId region) {
    new AccountResources(state(), account).requireAdministrator();
    StoreId found = found(region);
    endCopies(region);
    List<Image> images = loseImages(region);
    long snapshots = loseSnapshots(region);
    RegionStore lost = state().find(RegionStore.class, RegionStore.KIND + region).orElseThrow();
    changes.put(new RegionStore(region, found, lost.clusterId(), Optional.empty()));
    List<String> lines = images.stream().limit(MAX_LINES).map(StoreReplacement::line).toList();
    String result =
        "region %s now uses another store; %d images and %d snapshots are lost%s"
            .formatted(
                region,
                images.size(),
                snapshots,
                images.size() > MAX_LINES ? ", the first %d are listed".formatted(MAX_LINES) : "");
    Operation operation =
        Operation.begun(
                new CopyJobId(CopyJobId.PREFIX + ids.next()),
                account,
                region,
                new Operation.StoreReplacement(lines),
                now)
            .causedBy(changes.cause())
            .succeeded(result, now);
    changes.put(operation);
    return operation.operationId().value();
  }

  private ClusterState state() {
    return changes.state();
  }

  private StoreId found(RegionId region) {
    Optional<RegionStore.Missing> missing =
        state().find(RegionStore.class, RegionStore.KIND + region).flatMap(RegionStore::missing);
    if (missing.isEmpty()) {
      throw RefusedException.conflict(
          "region", "the store of region %s is not missing".formatted(region));
    }
    return missing
        .get()
        .found()
        .orElseThrow(
            () ->
                RefusedException.conflict(
                    "region",
                    "the agents of region %s have found no store: mount one and start them"
                        .formatted(region)));
  }

  /**
   * Ends copies into the region, which have lost their segments, and copies from it, which have
   * lost their source.
   */
  private void endCopies(RegionId region) {
    for (TargetCopy target : state().references().targetsIn(region).toList()) {
      lifecycle.fail(
          target, FailureCode.STORE_FAILED, "the store of region %s was lost".formatted(region));
    }
    for (TargetCopy target : state().references().copiesOf(region).toList()) {
      sourceIn(region, target)
          .map(id -> "snapshot %s was lost with the store of region %s".formatted(id, region))
          .ifPresent(reason -> lifecycle.fail(target, FailureCode.SOURCE_GONE, reason));
    }
  }

  private Optional<SnapshotId> sourceIn(RegionId region, TargetCopy target) {
    return target.snapshots().stream()
        .flatMap(id -> state().snapshot(id).stream())
        .flatMap(snapshot -> snapshot.source().stream())
        .filter(source -> source.region().equals(region))
        .map(SourceSnapshot::snapshotId)
        .findFirst();
  }

  private List<Image> loseImages(RegionId region) {
    List<Image> images =
        state().images().in(region).stream()
            .filter(image -> image.status() == Image.Status.AVAILABLE)
            .toList();
    images.forEach(image -> changes.put(image.with(Image.Status.LOST)));
    return images;
  }

  private long loseSnapshots(RegionId region) {
    List<Snapshot> snapshots =
        state().snapshots().in(region).stream()
            .filter(snapshot -> snapshot.status() == Snapshot.Status.AVAILABLE)
            .toList();
    snapshots.forEach(snapshot -> changes.put(snapshot.lost()));
    return snapshots.size();
  }

  private static String line(Image image) {
    return "image %s (%s) of account %s is lost"
        .formatted(image.imageId(), image.attributes().name(), image.account());
  }
}
