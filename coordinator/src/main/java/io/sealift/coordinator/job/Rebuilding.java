package io.sealift.coordinator.job;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.refusal.RefusedException;
import io.sealift.coordinator.rules.AccountResources;
import io.sealift.coordinator.rules.FieldRules;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RebuildTally;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.copy.AccountId;
import io.sealift.copy.RegionId;
import java.util.Optional;
import java.util.Set;

/**
 * Decides when a region's catalogue may be rebuilt from its store, and which work must wait for the
 * rebuild. A rebuild relies on the agent's list of snapshots. No snapshot may be deleted between
 * the agent's look at the store and the decision.
 */
final class Rebuilding {
  private Rebuilding() {}

  /** Returns the region to rebuild, or refuses the command. */
  static RegionId allowed(
      ClusterState state, Set<RegionId> regions, AccountId caller, Command.RebuildRegion wanted) {
    new AccountResources(state, caller).requireAdministrator();
    RegionId region = FieldRules.region("region", wanted.region(), regions);
    if (state.find(Account.KIND + wanted.accountId()).isEmpty()) {
      throw RefusedException.invalid("accountId", "there is no such account");
    }
    if (state.work().isRebuilding(region)) {
      throw RefusedException.conflict(
          "region", "another rebuild of region %s is still running".formatted(region));
    }
    Optional<TargetCopy> open = state.references().targetsIn(region).findFirst();
    if (open.isPresent()) {
      throw RefusedException.conflict(
          "region",
          "job %s is creating an image in region %s; wait until it ends, or cancel it"
              .formatted(open.get().jobId(), region));
    }
    if (state.garbage().count(region) > 0) {
      throw RefusedException.conflict(
          "region",
          "snapshots of region %s are being deleted; try again when this is done"
              .formatted(region));
    }
    return region;
  }

  static Operation.Rebuild begun(Command.RebuildRegion wanted) {
    return new Operation.Rebuild(
        new AccountId(wanted.accountId()), wanted.effect(), RebuildTally.NONE);
  }

  /**
   * Whether snapshots that the journal does not know may be deleted from a region's store. Not
   * allowed during a rebuild. Also not allowed if the journal has no snapshot in the region at all,
   * because the journal itself may have been lost.
   */
  static boolean mayDeleteUnknown(ClusterState state, RegionId region) {
    return !state.work().isRebuilding(region) && !state.snapshots().isEmpty(region);
  }
}
