package io.sealift.coordinator.engine;

import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.TraceParent;
import io.sealift.model.digest.Hashes;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Finds the trace of the request that started a job or operation. */
final class JobTraces {
  private JobTraces() {}

  /**
   * Returns the tracing context of the job or operation with this id. Empty if the id is unknown,
   * or for an operation that no user's request has started.
   */
  static Optional<TraceParent> of(ClusterState state, String id) {
    return state
        .job(id)
        .map(job -> job.trace().orElseGet(() -> derivedFrom(id)))
        .or(() -> state.operation(id).flatMap(Operation::trace));
  }

  /**
   * Derives a trace from the id of a job that no request has started, so that every coordinator
   * computes the same one.
   */
  private static TraceParent derivedFrom(String jobId) {
    String hash = Hashes.sha256Hex(jobId.getBytes(StandardCharsets.UTF_8));
    return new TraceParent(hash.substring(0, 32), hash.substring(32, 48), false);
  }
}
