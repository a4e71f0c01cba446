package io.sealift.protocol.api;

import io.sealift.model.FailureCode;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * A target as users see it.
 *
 * @param via the hub that the target reads, in place of the job's source
 * @param base the similar image that the target uses, while it exists. For several disks, that of
 *     the first disk that has one
 * @param progress 0 to 100 percent
 * @param bytesTransferred how many bytes the region has received for finished segments. Less than
 *     their size if it had an older version of the image; absent if the target failed or was
 *     cancelled
 * @param queuePlace 1 for the next target of its region; only while the target waits
 * @param attempts how often the target was started: once, plus once for each retry by the user
 * @param waitingReason the problem that the target waits for; only NO_DATA requires action by the
 *     user
 */
@RecordBuilder
public record TargetJson(
    RegionId region,
    Optional<RegionId> via,
    Optional<BaseJson> base,
    Optional<ImageId> imageId,
    List<SnapshotId> snapshotIds,
    String keyName,
    TargetStateName state,
    int progress,
    long bytesTotal,
    long bytesDone,
    Optional<Long> bytesTransferred,
    Optional<Long> bytesPerSecond,
    Optional<Long> etaSeconds,
    Optional<Integer> queuePlace,
    int attempts,
    List<TargetDisk> disks,
    Optional<FailureJson> waitingReason,
    Optional<FailureJson> failure)
    implements TargetJsonBuilder.With {

  /**
   * The progress of one disk.
   *
   * @param bytesTotal plain bytes of the blocks that contain data; for an unfinished import, the
   *     size of the disk
   */
  public record TargetDisk(SnapshotId snapshotId, long bytesTotal, long bytesDone) {}

  /** Why the target failed or does not continue, and what to do about it. */
  public record FailureJson(
      FailureCode code, String message, String advice, Optional<Remedy> remedy) {
    public FailureJson(FailureCode code, String message, String advice) {
      this(code, message, advice, Optional.empty());
    }
  }
}
