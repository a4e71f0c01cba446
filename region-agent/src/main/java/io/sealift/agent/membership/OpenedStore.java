package io.sealift.agent.membership;

import io.sealift.agent.config.RegionAgentSettings;
import io.sealift.agent.store.SegmentStore;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoreIdentityFile;
import io.sealift.agent.store.StoreLocation;
import io.sealift.model.IdSource;

/**
 * An open store, with the facts found at the agent's start: its identity marker, whether it was
 * empty, and whether it supports conditional writes.
 */
public record OpenedStore(
    StoreIdentityFile identityFile,
    SegmentStore store,
    boolean wasEmpty,
    boolean supportsConditionalWrites) {

  /**
   * Checks the location and opens its store. Writes a new {@link StoreIdentityFile} if there is no
   * store yet.
   */
  public static OpenedStore open(IdSource ids, StoreLocation location, RegionAgentSettings settings)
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
        StoreIdentityFile.open(location, settings.region(), ids),
        location.open(settings.limits().storeReserve()),
        location.isEmpty(),
        // Agents can share a bucket only with conditional writes and Vault. If the bucket is
        // untested and Vault is not configured, assume that conditional writes work, so that
        // the user is told about the missing Vault instead.
        location.sharedFiles().isPresent() || (!isChecked && settings.keys().vault().isEmpty()));
  }
}
