package io.sealift.coordinator.job.region;

import io.sealift.coordinator.job.batch.DecisionContext;
import io.sealift.coordinator.job.lifecycle.Decider;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.copy.ClusterId;
import io.sealift.copy.RegionId;
import io.sealift.copy.StoreId;
import io.sealift.protocol.AgentMessage.AgentRegistered;
import io.sealift.protocol.AgentMessage.StoreOffered;
import io.sealift.protocol.StoreIdentity;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Decides which store belongs to a region: the first one that an agent offers. Agents with another
 * store do not start.
 */
public record StoreDecider(DecisionContext context) implements Decider {
  public boolean accepts(AgentRegistered agent) {
    Optional<RegionStore> known = known(agent.region());
    if (known.isEmpty()) {
      // The journal was lost while the agents kept running.
      return accept(agent.region(), agent.store());
    }
    boolean same = known.get().storeId().equals(agent.store().storeId());
    if (same) {
      changes().ensure(known.get().present());
    }
    return same;
  }

  /** Handles a starting agent, which offers its store or reports that it found none. */
  public void offered(StoreOffered offer) {
    roster().left(offer.name());
    Optional<RegionStore> known = known(offer.region());
    Optional<StoreId> found = offer.store().map(StoreIdentity::storeId);
    if (known.isEmpty()) {
      offer.store().ifPresent(store -> accept(offer.region(), store));
    } else if (found.equals(Optional.of(known.get().storeId()))) {
      // Journaled even without a change, because the agent waits for this record as its answer.
      changes().put(known.get().present());
    } else if (!hasAgent(offer.region())
        && known.get().missing().filter(missing -> missing.found().equals(found)).isEmpty()) {
      changes().put(known.get().missing(found, now()));
    }
  }

  private Optional<RegionStore> known(RegionId region) {
    return state().find(RegionStore.class, RegionStore.KIND + region);
  }

  /**
   * Accepts the first store of a region. A store of another cluster is refused, unless the journal
   * has no snapshots. In that case the journal may be new after a loss, and the cluster takes over
   * the id in its old stores.
   */
  private boolean accept(RegionId region, StoreIdentity store) {
    Collection<RegionStore> others = state().all(RegionStore.class, RegionStore.KIND);
    Optional<ClusterId> cluster = others.stream().map(RegionStore::clusterId).findFirst();
    boolean foreign =
        cluster.isPresent() && store.clusterId().isPresent() && !cluster.equals(store.clusterId());
    if (foreign && !state().snapshots().isEmpty()) {
      return false;
    }
    ClusterId own =
        store
            .clusterId()
            .or(() -> cluster)
            .orElseGet(() -> new ClusterId(ClusterId.PREFIX + ids().next()));
    if (foreign) {
      List.copyOf(others).forEach(other -> changes().put(other.withClusterId(own)));
    }
    changes().put(new RegionStore(region, store.storeId(), own, Optional.empty()));
    return true;
  }
}
