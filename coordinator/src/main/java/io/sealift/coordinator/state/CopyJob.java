package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.RequestToken;
import io.sealift.model.SnapshotId;
import io.sealift.model.TraceParent;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.JobState;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A user's request to copy or import one source to one or several target regions.
 *
 * @param sourceRegion empty for an import
 * @param sourceImage empty for an import and for a copy of a snapshot
 * @param priority 0 to 9; higher runs first
 * @param maxBytesPerSecond limit for each target
 * @param trace the trace of the request that created the job; empty if the engine has started it by
 *     itself
 * @param imageVersion the image's version when the job started; kept so that it can still be shown
 *     after the images are deleted
 * @param accessKeyId the scoped key that submitted the job, or its successor; the job fails when
 *     that key stops working. Empty for the jobs of all other keys
 */
@JsonTypeName("job")
@RecordBuilder
public record CopyJob(
    CopyJobId jobId,
    AccountId account,
    JobKind kind,
    JobState state,
    RequestToken requestToken,
    Optional<RegionId> sourceRegion,
    Optional<ImageId> sourceImage,
    List<SnapshotId> sourceSnapshots,
    List<RegionId> targets,
    int priority,
    Optional<Long> maxBytesPerSecond,
    Instant createdAt,
    Optional<Instant> finishedAt,
    Optional<TraceParent> trace,
    Optional<VersionId> imageVersion,
    Optional<String> accessKeyId)
    implements Entity, CopyJobBuilder.With {
  public static final String KIND = "job/";

  /** The start of the request tokens that replication rules give their jobs. */
  public static final String RULE_TOKEN_PREFIX = "rule-";

  public CopyJob {
    sourceSnapshots = List.copyOf(sourceSnapshots);
    targets = List.copyOf(targets);
  }

  @Override
  public String key() {
    return KIND + jobId;
  }

  /**
   * Returns the digest of the image that the job creates. Empty if the images of all its targets
   * have failed or were deleted.
   */
  public Optional<ImageDigest> digest(EntityLookup state) {
    return targets.stream()
        .flatMap(region -> state.target(new TargetId(jobId, region)).stream())
        .flatMap(target -> target.digest(state).stream())
        .findFirst();
  }

  /**
   * Returns the idempotency record of the request that created this job. Empty once that record has
   * expired.
   */
  public Optional<AcceptedRequest> request(EntityLookup lookup) {
    return lookup.find(AcceptedRequest.class, AcceptedRequest.key(account, requestToken));
  }

  /**
   * Whether a replication rule has started this job by itself, and the job has succeeded. Each
   * release leaves one such job for each site, so they are kept for a shorter time than others.
   */
  public boolean succeededForRule() {
    return state == JobState.SUCCEEDED && wasStartedByRule();
  }

  /** Whether a replication rule has started this job by itself. */
  public boolean wasStartedByRule() {
    return kind == JobKind.COPY
        && trace.isEmpty()
        && requestToken.value().startsWith(RULE_TOKEN_PREFIX);
  }
}
