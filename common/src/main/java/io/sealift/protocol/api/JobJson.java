package io.sealift.protocol.api;

import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.digest.ImageDigest;
import io.sealift.runtime.json.JsonFlag;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A job as users see it. The targets are in the order of the request.
 *
 * @param paused true if the job is running, but all its unfinished targets are paused
 * @param restartable true if this is a cancelled job of a replication rule; retrying it starts a
 *     new job
 * @param name the image's name; absent for images without one, and for copies of snapshots
 * @param digest the digest of the job's image; absent if no image was created, or if the image was
 *     deleted
 * @param priority 0 to 9; higher runs first
 * @param archived true if the job ended long ago, so that it cannot be retried
 * @param accessKeyId the access key with the permission {@code COPY} that the job depends on: the
 *     key that submitted it, or that key's successor. Absent for all other jobs
 * @param group only in a list with {@code byVersion}, if this entry stands for several jobs. Then
 *     {@code state} is that of all of them, {@code createdAt} is that of the newest, and {@code
 *     targets} has up to five targets that are not available. The other fields describe the most
 *     urgent job
 */
@RecordBuilder
public record JobJson(
    CopyJobId jobId,
    AccountId account,
    JobKind kind,
    JobState state,
    @JsonFlag boolean paused,
    @JsonFlag boolean restartable,
    Optional<String> name,
    Optional<Integer> version,
    Optional<ImageDigest> digest,
    Optional<RegionId> sourceRegion,
    Optional<ImageId> sourceImageId,
    int priority,
    Optional<Long> maxBytesPerSecond,
    Instant createdAt,
    Optional<Instant> finishedAt,
    @JsonFlag boolean archived,
    List<TargetJson> targets,
    Optional<JobGroup> group,
    Optional<String> accessKeyId)
    implements JobJsonBuilder.With {
  /**
   * The selected jobs of one version. A region's later job replaces its ended ones in all numbers
   * except {@code jobs}.
   *
   * @param openJobs how many jobs have a target that is not available
   * @param available in how many of the regions the jobs have succeeded
   * @param progress 0 to 100 percent
   * @param bytesTotal the plain bytes of the finished copies
   * @param bytesTransferred how many bytes the finished copies have received
   */
  public record JobGroup(
      int jobs,
      int openJobs,
      int regions,
      int available,
      int progress,
      long bytesPerSecond,
      long bytesTotal,
      long bytesTransferred) {}
}
