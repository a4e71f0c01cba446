package io.sealift.coordinator.job.region;

import io.sealift.api.RefusedException;
import io.sealift.coordinator.job.batch.DecisionContext;
import io.sealift.coordinator.job.lifecycle.Decider;
import io.sealift.coordinator.rules.AccountResources;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.copy.AccountId;
import io.sealift.copy.FailureCode;
import io.sealift.copy.RegionId;
import io.sealift.copy.StoreId;
import java.util.Optional;

/**
 * Gives a region another store after its own was lost. The images and snapshots of the lost store
 * get their final state. A rebuild makes them available again if that store is found.
 */
public record StoreReplacement(DecisionContext context) implements Decider {
  /** Accepts the new store. Returns the id of the operation that lists the lost images. */
  public String accept(AccountId account, RegionId region) {
    new AccountResources(state(), account).requireAdministrator();
    StoreId found = found(region);
    RegionLoss loss = new RegionLoss(context);
    RegionLoss.Losses losses =
        loss.lose(region, snapshot -> true, FailureCode.STORE_FAILED, "the store");
    RegionStore lost = state().find(RegionStore.class, RegionStore.KIND + region).orElseThrow();
    changes().put(new RegionStore(region, found, lost.clusterId(), Optional.empty()));
    return loss.report(
        account,
        region,
        new Operation.StoreReplacement(losses.lines("is").toList()),
        "region %s now uses another store; %s".formatted(region, losses.words("are")));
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
                    "the agents of region %s have found no store: mount or create an empty one, and start them again (in a trial, restart 'up')"
                        .formatted(region)));
  }
}
