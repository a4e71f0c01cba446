package io.sealift.agent.store;

import io.sealift.model.ClusterId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.DirectiveMessage.StoreAccepted;
import io.sealift.protocol.message.StoreIdentity;
import io.sealift.runtime.schedule.Time;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether the coordinators have accepted this agent's store for its region. Safe for use by
 * many threads.
 */
public final class StoreAcceptanceTracker {
  private final Time time;
  private final RegionId region;
  private final StoreIdentity localStore;
  private final Map<RegionId, StoreAccepted> acceptedStores = new HashMap<>();

  /**
   * Whether the coordinators have accepted this agent's store as the region's store, according to
   * their directives.
   */
  public enum Verdict {
    /**
     * No store is recorded for the region yet, so the agent must ask the coordinators to accept its
     * store.
     */
    UNKNOWN,
    /** The store belongs to the region. */
    ACCEPTED,
    /** The journal names a different store for this region. */
    ANOTHER_STORE,
    /**
     * The region has no store yet, and this one belongs to another cluster. A coordinator may still
     * accept it.
     */
    ANOTHER_CLUSTER
  }

  public StoreAcceptanceTracker(Time time, RegionId region, StoreIdentity localStore) {
    this.time = time;
    this.region = region;
    this.localStore = localStore;
  }

  /**
   * Records which store a coordinator has accepted for a region. Must also be called for other
   * regions, because their directives show which cluster the agent is connected to.
   */
  public synchronized void apply(StoreAccepted directive) {
    acceptedStores.put(directive.region(), directive);
    notifyAll();
  }

  /** Forgets the store of a removed region. */
  public synchronized void remove(RegionId removedRegion) {
    acceptedStores.remove(removedRegion);
  }

  public synchronized Verdict verdict() {
    @Nullable StoreAccepted directive = acceptedStores.get(region);
    if (directive != null) {
      return directive.storeId().equals(localStore.storeId())
          ? Verdict.ACCEPTED
          : Verdict.ANOTHER_STORE;
    }
    boolean isForeign =
        localStore.clusterId().isPresent()
            && acceptedStores.values().stream()
                .anyMatch(other -> !localStore.clusterId().equals(Optional.of(other.clusterId())));
    return isForeign ? Verdict.ANOTHER_CLUSTER : Verdict.UNKNOWN;
  }

  /**
   * Waits up to {@code timeout} until the coordinators have accepted some store for this region.
   * Returns the verdict on this agent's store, also after a timeout.
   */
  public synchronized Verdict await(Duration timeout) throws InterruptedException {
    long deadline = time.nanoTime() + timeout.toNanos();
    long remainingNanos = timeout.toNanos();
    while (!acceptedStores.containsKey(region) && remainingNanos > 0) {
      time.waitOn(this, Duration.ofNanos(remainingNanos));
      remainingNanos = deadline - time.nanoTime();
    }
    return verdict();
  }

  /** Returns the id of this agent's store, with the id of the cluster that has accepted it. */
  public synchronized StoreIdentity identity() {
    Optional<ClusterId> cluster =
        Optional.ofNullable(acceptedStores.get(region)).map(StoreAccepted::clusterId);
    return new StoreIdentity(localStore.storeId(), cluster.or(localStore::clusterId));
  }
}
