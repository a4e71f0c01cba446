package io.sealift.coordinator.decision.lifecycle;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.policy.RequestFieldValidator;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RebuildProgress;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.UnreadableSnapshotsMarker;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.RefusedException;
import java.util.List;
import java.util.Optional;

/**
 * Decides when a region's catalogue may be rebuilt from its store, and which work must wait for the
 * rebuild. Deletions wait, because a rebuild works from an agent's listing of the store, and would
 * add back a snapshot that was deleted after the listing.
 */
public record RebuildScheduler(DecisionContext context) implements Decider {
  /**
   * Checks a request for a rebuild, and returns its region.
   *
   * @throws RefusedException if the caller is no administrator or the region is unknown, or with
   *     {@code CONFLICT} if the region is being rebuilt or awaits its comparison after a restore
   */
  public static RegionId requireAllowed(
      ClusterState state, AccountId caller, Command.RebuildRegion command) {
    new AccountScopedLookup(state, caller).requireAdministrator();
    RegionId region = RequestFieldValidator.region("region", command.region(), state.regions());
    if (Restore.awaitsComparison(state, region)) {
      throw RefusedException.conflict(
          "region",
          "%s: %s, and that includes a rebuild"
              .formatted(region, Restore.AWAITING_COMPARISON_MESSAGE));
    }
    Optional<Operation> runningRebuild = state.openWork().rebuild(region);
    if (runningRebuild.isPresent()) {
      throw RefusedException.conflict(
              "region", "another rebuild of region %s has not ended".formatted(region))
          .remedy("wait, or run", "operation cancel", runningRebuild.get().operationId());
    }
    return region;
  }

  public static Operation.Rebuild newRebuild(Operation.Effect effect) {
    return new Operation.Rebuild(effect, RebuildProgress.NONE, List.of(), false, List.of(), false);
  }

  /**
   * Starts another rebuild if an earlier one skipped snapshots because their key was unusable, and
   * that key has since become usable.
   */
  public void retryUnreadSnapshots(RegionId region) {
    ClusterState state = state();
    UnreadableSnapshotsMarker marker = UnreadableSnapshotsMarker.of(state, region);
    if ((marker.due() || marker.keys().stream().anyMatch(key -> isUsable(state, key)))
        && mayDelete(state, region)) {
      changes().remove(marker.key());
      CopyJobId id = newJobId();
      Operation.Rebuild rebuild = newRebuild(Operation.Effect.ADD).withAutomatic(true);
      lifecycle()
          .startOperation(
              Operation.started(id, Account.FIRST_ADMINISTRATOR, region, rebuild, now()));
    }
  }

  /**
   * Registers a finished target's snapshots with the region's running rebuild, so that they are not
   * marked as lost if the agent listed the store before they existed.
   */
  void onTargetFinished(TargetCopy target) {
    state()
        .openWork()
        .rebuild(target.region())
        .ifPresent(running ->
            changes()
                .putIfChanged(
                    running.withKind(
                        ((Operation.Rebuild) running.kind()).plusNewer(target.snapshots()))));
  }

  /** Whether a rebuild of the region runs that is no dry run. */
  public static boolean isAdding(ClusterState state, RegionId region) {
    return state
        .openWork()
        .rebuild(region)
        .filter(running -> ((Operation.Rebuild) running.kind()).effect() == Operation.Effect.ADD)
        .isPresent();
  }

  public static boolean isUsable(ClusterState state, KeyId key) {
    return state.key(key).filter(regionKey -> regionKey.missingVersions().isEmpty()).isPresent()
        && state.unusableKeyState(KeyReference.of(key)).isEmpty();
  }

  /**
   * Whether files may be deleted from a region's store. False during a rebuild and before the
   * comparison after a restore, when the journal may not match the store.
   */
  public static boolean mayDelete(ClusterState state, RegionId region) {
    return !state.openWork().isRebuilding(region) && !Restore.awaitsComparison(state, region);
  }

  /**
   * Whether snapshots that the journal does not know may be deleted from a region's store. Not
   * allowed during a rebuild. Also not allowed if the journal has no snapshot in the region at all,
   * because the journal itself may have been lost.
   */
  public static boolean mayDeleteUnknown(ClusterState state, RegionId region) {
    return mayDelete(state, region) && !state.snapshots().isEmpty(region);
  }
}
