package io.sealift.coordinator.policy.replication;

import io.sealift.coordinator.policy.retention.RetainedVersions;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.JobState;

/**
 * Identifies cancelled copies of a replication rule. The rule does not restart such a copy until a
 * user retries the job.
 */
public final class ReplicationRetryPolicy {
  private ReplicationRetryPolicy() {}

  /**
   * Whether the last job that the replication rule started to copy the version to the region was
   * cancelled.
   */
  public static boolean awaitsManualRetry(ClusterState state, VersionId version, RegionId region) {
    return Version.of(state, version)
        .copyTo(region)
        .flatMap(copy -> state.job(copy.jobId()))
        .filter(job -> job.state() == JobState.CANCELLED)
        .isPresent();
  }

  /**
   * Whether the job is a cancelled single-region copy that the account's replication rule still
   * requires.
   */
  public static boolean isRequiredByRule(ClusterState state, CopyJob job) {
    return job.state() == JobState.CANCELLED
        && job.kind() == JobKind.COPY
        && job.targets().size() == 1
        && job.imageVersion()
            .filter(version -> version.nameId().account().equals(job.account()))
            .filter(version -> isRequiredByRule(state, version, job.targets().get(0)))
            .isPresent();
  }

  private static boolean isRequiredByRule(ClusterState state, VersionId version, RegionId region) {
    ImageVersions versions = new ImageVersions(state, version.nameId());
    return versions
        .rule()
        .filter(rule -> RetainedVersions.of(versions, rule).wants(version, region))
        .isPresent();
  }
}
