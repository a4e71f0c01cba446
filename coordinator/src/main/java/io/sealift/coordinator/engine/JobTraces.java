package io.sealift.coordinator.engine;

import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Operation;
import io.sealift.copy.TraceParent;
import java.util.Optional;

/** Finds the trace of the request that started a job or operation. */
final class JobTraces {
  private JobTraces() {}

  /**
   * Returns the trace of a job or operation. Empty for work that the engine has started by itself.
   */
  static Optional<TraceParent> of(ClusterState state, String id) {
    return state
        .job(id)
        .flatMap(CopyJob::trace)
        .or(() -> state.operation(id).flatMap(Operation::trace));
  }
}
