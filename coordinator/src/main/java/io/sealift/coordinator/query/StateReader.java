package io.sealift.coordinator.query;

import io.sealift.coordinator.state.cluster.ClusterState;
import java.util.function.Function;

/** Gives read access to a cluster state. The state may change between two reads. */
public interface StateReader {
  /**
   * Computes a result under the state's lock. The function must be fast, and its result must not
   * refer to the state.
   */
  <T> T read(Function<ClusterState, T> query);
}
