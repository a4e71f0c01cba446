package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.JobApi.PlannedTarget;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.CopyRequest;
import java.util.List;

/** Checks a copy request without changing anything. */
@FunctionalInterface
public interface CopyDryRunChecker {
  /**
   * Checks the request. Runs under the cluster state's read lock, so it must be fast.
   *
   * @return the plan for each target region, with the problem that would prevent its copy, if any
   * @throws RefusedException if the whole request would be refused
   */
  List<PlannedTarget> check(ClusterState state, AccountId account, CopyRequest request);
}
