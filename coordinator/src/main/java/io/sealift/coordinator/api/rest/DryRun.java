package io.sealift.coordinator.api.rest;

import io.sealift.api.JobApi.PlannedTarget;
import io.sealift.api.Refusal;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.copy.AccountId;
import io.sealift.protocol.CopyRequest;
import java.util.List;

/** Checks a copy request without changing anything. */
@FunctionalInterface
public interface DryRun {
  /** Checks the request. Runs inside a read of the view, so it must be fast. */
  Verdict check(ClusterState state, AccountId account, CopyRequest request);

  /** The result of the check. */
  sealed interface Verdict {
    /** The request would be accepted, but not for targets with a problem. */
    record Accepted(List<PlannedTarget> targets) implements Verdict {
      public Accepted {
        targets = List.copyOf(targets);
      }
    }

    /** The request would be refused. */
    record Refused(Refusal refusal) implements Verdict {}
  }
}
