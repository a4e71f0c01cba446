package io.sealift.agent;

import io.sealift.agent.store.SegmentStore;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoreLocation;
import io.sealift.agent.store.StoreMarker;
import io.sealift.model.RandomIdSource;

/** A store, and what an agent found there at its start. */
record OpenedStore(
    StoreMarker marker, SegmentStore store, boolean wasEmpty, boolean hasConditions) {

  /** Checks the location, and marks it if it has no store yet. */
  static OpenedStore at(StoreLocation location, RegionAgentSettings settings)
      throws StoreException {
    boolean isChecked = true;
    try {
      location.check(settings.agentId());
    } catch (StoreException e) {
      if (!location.fallBackToReading()) {
        throw e;
      }
      isChecked = false;
    }
    return new OpenedStore(
        StoreMarker.open(location, settings.region(), new RandomIdSource()),
        location.open(settings.limits().storeReserve()),
        location.isEmpty(),
        // Unchecked and without Vault: assume conditional writes, so that the status names the
        // missing Vault, not the server, as the reason for the limit of one agent.
        location.sharedFiles().isPresent() || (!isChecked && settings.keys().vault().isEmpty()));
  }
}
