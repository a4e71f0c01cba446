package io.sealift.protocol.message;

import io.sealift.model.ClusterId;
import io.sealift.model.StoreId;
import java.util.Optional;

/**
 * Identifies an agent's store.
 *
 * @param clusterId empty until the first coordinator accepts the store
 */
public record StoreIdentity(StoreId storeId, Optional<ClusterId> clusterId) {}
