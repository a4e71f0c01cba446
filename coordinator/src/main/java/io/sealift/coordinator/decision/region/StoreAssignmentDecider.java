package io.sealift.coordinator.decision.region;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.model.AccountId;
import io.sealift.model.ClusterId;
import io.sealift.model.FailureCode;
import io.sealift.model.RegionId;
import io.sealift.model.StoreId;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.AgentMessage.StoreOffered;
import io.sealift.protocol.message.StoreIdentity;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Decides which store belongs to a region: the first one that an agent reports at startup. Agents
 * with another store do not start.
 */
public record StoreAssignmentDecider(DecisionContext context) implements Decider {
  public boolean accepts(AgentRegistered agent) {
    Optional<RegionStore> recordedStore = RegionStore.of(state(), agent.region());
    if (recordedStore.isEmpty()) {
      // No store is recorded, so the journal was lost while the agent kept running. Treat the
      // agent's store as the region's first.
      return accept(agent.region(), agent.store());
    }
    boolean isSameStore = recordedStore.get().storeId().equals(agent.store().storeId());
    if (isSameStore) {
      changes().putIfChanged(recordedStore.get().present());
    }
    return isSameStore;
  }

  /**
   * Handles a starting agent's report of the store that it has found, if any. Confirms that store,
   * or records that the region's store is missing.
   */
  public void onStoreOffered(StoreOffered offer) {
    roster().recordDeparture(offer.qualifiedId());
    Optional<RegionStore> recordedStore = RegionStore.of(state(), offer.region());
    Optional<StoreId> foundStoreId = offer.store().map(StoreIdentity::storeId);
    if (recordedStore.isEmpty()) {
      offer.store().ifPresent(store -> accept(offer.region(), store));
    } else if (foundStoreId.equals(Optional.of(recordedStore.get().storeId()))) {
      // Journaled even without a change, because the agent waits for this record as its answer.
      changes().put(recordedStore.get().present());
    } else if (!hasAgent(offer.region())
        && recordedStore
            .get()
            .missing()
            .filter(missing -> missing.found().equals(foundStoreId))
            .isEmpty()) {
      changes().put(recordedStore.get().missing(foundStoreId, now()));
    }
  }

  /**
   * Records the first store of a region. Returns false instead if the store has another cluster's
   * id and the journal has snapshots. A journal without snapshots might have been lost and created
   * again, so then this cluster takes over the store's cluster id.
   */
  private boolean accept(RegionId region, StoreIdentity store) {
    Collection<RegionStore> stores = state().all(RegionStore.class, RegionStore.KIND);
    Optional<ClusterId> cluster = stores.stream().map(RegionStore::clusterId).findFirst();
    boolean isForeign =
        cluster.isPresent() && store.clusterId().isPresent() && !cluster.equals(store.clusterId());
    if (isForeign && !state().snapshots().isEmpty()) {
      return false;
    }
    ClusterId clusterId =
        store
            .clusterId()
            .or(() -> cluster)
            .orElseGet(() -> new ClusterId(ClusterId.PREFIX + ids().next()));
    if (isForeign) {
      List.copyOf(stores).forEach(other -> changes().put(other.withClusterId(clusterId)));
    }
    changes()
        .put(
            new RegionStore(
                region, store.storeId(), clusterId, Optional.empty(), Optional.empty()));
    return true;
  }

  /**
   * Gives a region another store after its own was lost. The images and snapshots of the lost store
   * are marked as lost. A rebuild makes them available again if that store is found. Returns the id
   * of the operation that lists the lost images.
   *
   * @throws RefusedException if the account is no administrator, or with {@code CONFLICT} if the
   *     store is not missing or the agents have found no other one
   */
  public String replace(AccountId account, RegionId region) {
    new AccountScopedLookup(state(), account).requireAdministrator();
    StoreId foundStoreId = requireFoundStore(region);
    String operationId = giveUp(account, region, "now uses another store");
    RegionStore lostStore = RegionStore.of(state(), region).orElseThrow();
    changes()
        .put(
            new RegionStore(
                region, foundStoreId, lostStore.clusterId(), Optional.empty(), Optional.of(now())));
    return operationId;
  }

  /**
   * Marks all images of the region as lost, and returns the id of the operation that lists them.
   *
   * @param result continues "region NAME" in the operation's summary, as in "gave up its store"
   */
  String giveUp(AccountId account, RegionId region, String result) {
    DataLossRecorder recorder = new DataLossRecorder(context);
    DataLossRecorder.LostImages losses =
        recorder.markLost(region, snapshot -> true, FailureCode.STORE_FAILED, "the store");
    return recorder.recordOperation(
        account,
        region,
        new Operation.StoreReplacement(losses.lines("is").toList()),
        "region %s %s; %s".formatted(region, result, losses.summary("are")));
  }

  private StoreId requireFoundStore(RegionId region) {
    Optional<RegionStore.Missing> missing =
        RegionStore.of(state(), region).flatMap(RegionStore::missing);
    if (missing.isEmpty()) {
      throw RefusedException.conflict(
          "region", "the store of region %s is not missing".formatted(region));
    }
    return missing
        .get()
        .found()
        .orElseThrow(() ->
            RefusedException.conflict(
                "region",
                "the agents of region %s have found no store: mount or create an empty one, and start them again (in a trial, restart 'up')"
                    .formatted(region)));
  }
}
