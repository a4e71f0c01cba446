package io.sealift.coordinator.policy.copy;

import io.sealift.coordinator.command.CatalogCommand.CreateSnapshotRequest;
import io.sealift.coordinator.command.CatalogCommand.ModifySnapshot;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.policy.CatalogChange;
import io.sealift.coordinator.policy.CopyPlan;
import io.sealift.coordinator.policy.ImageUsabilityValidator;
import io.sealift.coordinator.policy.QuotaValidator;
import io.sealift.coordinator.policy.RequestFieldValidator;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.SnapshotAttributes;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.TransferMode;
import java.util.List;
import java.util.Optional;

/** Validates requests to take a snapshot of an imported disk, or to modify a snapshot. */
public record SnapshotRequestValidator(ClusterState state, AccountId account) {
  private static final int MAX_SNAPSHOTS_PER_DISK = 256;

  /**
   * Plans a new snapshot of a disk as a copy within the region, with the key of the disk.
   *
   * @throws RefusedException for a malformed field, an unknown group or an unusable disk, or with
   *     {@code NO_SUCH_DISK}, {@code SNAPSHOT_BEING_CREATED}, {@code TOO_MANY_SNAPSHOTS} or {@code
   *     QUOTA_EXCEEDED}
   */
  public CopyPlan create(CreateSnapshotRequest request) {
    requireWellFormed(request);
    AccountScopedLookup lookup = new AccountScopedLookup(state, account);
    Snapshot disk =
        DiskIds.find(lookup, request.diskId())
            .orElseThrow(
                () -> new RefusedException(RefusalReason.NO_SUCH_DISK, "diskId", request.diskId()));
    if (disk.status() != Snapshot.Status.AVAILABLE) {
      throw new RefusedException(RefusalReason.DISK_NOT_AVAILABLE, "diskId", request.diskId());
    }
    lookup.requireGroup("resourceGroup", request.resourceGroup());
    requireCanAddSnapshot(disk, request.diskId());
    ImageUsabilityValidator.require(state, "diskId", disk);
    QuotaValidator.requireCopyFits(state, account, "diskId", disk.region(), List.of(disk));
    return new CopyPlan(
        RequestFieldValidator.token(request.token()),
        disk.region(),
        Optional.empty(),
        List.of(disk),
        List.of(
            new CopyPlan.Target(
                disk.region(),
                disk.keyReference(),
                new Image.Attributes(
                    request.name().orElse(""),
                    request.description(),
                    request.resourceGroup(),
                    request.tags()),
                request.retentionDays(),
                TransferMode.AUTO,
                List.of(),
                Optional.empty(),
                Optional.empty())),
        CopyRequestValidator.DEFAULT_PRIORITY,
        Optional.empty(),
        CopyRequestValidator.plainBytes(state, List.of(disk)));
  }

  /**
   * Changes a snapshot's name, description or retention period.
   *
   * @throws RefusedException with {@code NO_SUCH_SNAPSHOT}, or for a malformed field
   */
  public CatalogChange modify(ModifySnapshot change) {
    Snapshot snapshot =
        new AccountScopedLookup(state, account).requireSnapshot(change.snapshotId());
    change.name().ifPresent(name -> RequestFieldValidator.name("name", name));
    RequestFieldValidator.description("description", change.description());
    Optional<Integer> days = change.retentionDays().filter(requestedDays -> requestedDays != 0);
    RequestFieldValidator.retention("retentionDays", days);
    SnapshotAttributes attributes = SnapshotAttributes.of(state, snapshot.snapshotId());
    return CatalogChange.of(
        change.snapshotId(),
        snapshot.withName(change.name().orElse(snapshot.name())),
        attributes
            .withDescription(change.description().or(attributes::description))
            .withRetentionDays(
                change.retentionDays().isPresent() ? days : attributes.retentionDays()));
  }

  private static void requireWellFormed(CreateSnapshotRequest request) {
    if (request.name().isPresent()) {
      RequestFieldValidator.name("name", request.name().get());
      if (request.name().get().startsWith("auto")) {
        throw new RefusedException(
            RefusalReason.MALFORMED_NAME, "name", "must not start with 'auto'");
      }
    }
    RequestFieldValidator.description("description", request.description());
    RequestFieldValidator.retention("retentionDays", request.retentionDays());
    RequestFieldValidator.newTags("tags", request.tags());
  }

  private void requireCanAddSnapshot(Snapshot disk, String diskId) {
    List<Snapshot> diskSnapshots =
        state.snapshots().ofDisk(disk.snapshotId()).limit(MAX_SNAPSHOTS_PER_DISK).toList();
    if (diskSnapshots.stream()
        .anyMatch(snapshot -> snapshot.status() == Snapshot.Status.CREATING)) {
      throw new RefusedException(RefusalReason.SNAPSHOT_BEING_CREATED, "diskId", diskId);
    }
    if (diskSnapshots.size() >= MAX_SNAPSHOTS_PER_DISK) {
      throw new RefusedException(RefusalReason.TOO_MANY_SNAPSHOTS, "diskId", diskSnapshots.size());
    }
  }
}
