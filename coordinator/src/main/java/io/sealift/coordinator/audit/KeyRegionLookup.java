package io.sealift.coordinator.audit;

import io.sealift.coordinator.query.ClusterStateReplica;
import java.util.Optional;

/** Finds the region of an encryption key, for audit records. */
@FunctionalInterface
public interface KeyRegionLookup {
  /** Returns the region of a key, or empty for an unknown id. */
  Optional<String> region(String keyId);

  static KeyRegionLookup of(ClusterStateReplica replica) {
    return keyId ->
        replica.read(state -> state.key(keyId)).map(key -> key.description().region().value());
  }
}
