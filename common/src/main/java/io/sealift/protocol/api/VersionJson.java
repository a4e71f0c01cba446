package io.sealift.protocol.api;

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
 * One version, and its state in each region.
 *
 * @param digest the hash of the disks' plain bytes; absent if the import has failed. During the
 *     import, the value comes from the client and is not verified yet
 * @param sizeBytes the size of all its disks
 * @param deleteAt when retention deletes it, unless it is pinned before
 * @param waitsFor the required regions that do not have it yet, unless they are left out
 * @param needsUser whether a user must act before the version can reach all required regions
 * @param rollbackObstacles the regions that prevent a rollback to this version
 * @param signatures the oldest first; absent if there are none
 * @param approval present while the version waits for its approval; only for the owner
 */
@RecordBuilder
public record VersionJson(
    int version,
    Optional<ImageDigest> digest,
    Optional<String> label,
    Optional<ImportedFrom> importedFrom,
    VersionState state,
    boolean latest,
    boolean pinned,
    Instant createdAt,
    long sizeBytes,
    Optional<Instant> deleteAt,
    List<RegionId> waitsFor,
    boolean needsUser,
    List<RegionId> rollbackObstacles,
    List<VersionCopy> regions,
    Optional<List<SignatureJson>> signatures,
    Optional<Approval> approval)
    implements VersionJsonBuilder.With {

  /** The lifecycle state of a version, from its import to its release or withdrawal. */
  public enum VersionState {
    /** The version is being imported. */
    CREATING,
    /** The version's import has failed. */
    FAILED,
    /**
     * The rule requires a signature that the version lacks, so it is neither copied nor released.
     */
    UNSIGNED,
    /**
     * The version waits for its copies to start, because an older version is still being copied.
     */
    WAITING,
    /** The version is being copied for its release. */
    CANDIDATE,
    /** All required regions have the version, and it waits for its release. */
    READY,
    RELEASED,
    /** The version was passed over, for example because a newer one was released first. */
    SKIPPED,
    WITHDRAWN
  }

  /**
   * A version in one region.
   *
   * @param state the status of its image there
   * @param progress 0 to 100 percent
   * @param reason why the image is waiting, is unusable, or is kept by retention
   * @param paused true while its copy is paused, and otherwise absent
   * @param bytesTotal the size of its blocks with data; only for a finished image
   * @param bytesTransferred how many bytes the region has received; absent for an image that a
   *     rebuild discovered
   * @param storedBytes the size of its files, which are compressed; only for a finished image
   * @param addedBytes the space that storing it took, without the files that it shares with an
   *     older version; only for a finished image
   */
  @RecordBuilder
  public record VersionCopy(
      RegionId region,
      ImageStatus state,
      Optional<ImageId> imageId,
      Optional<CopyJobId> jobId,
      int progress,
      Optional<String> keyName,
      Optional<String> reason,
      Optional<Remedy> remedy,
      @JsonFlag boolean paused,
      Optional<Long> bytesTotal,
      Optional<Long> bytesTransferred,
      Optional<Long> storedBytes,
      Optional<Long> addedBytes)
      implements VersionJsonVersionCopyBuilder.With {}

  /**
   * The wait of a ready version for its approval.
   *
   * @param since when the version became ready; absent if that was not recorded
   * @param pilots the regions that use it already
   * @param releaseAt the earliest time of its automatic release; absent if a user must release it
   * @param obstacles why it has not passed the pilots' test so far, failures first
   */
  public record Approval(
      Optional<Instant> since,
      List<RegionId> pilots,
      Optional<Instant> releaseAt,
      List<ReleaseObstacle> obstacles) {}

  /**
   * One reason why the pilots' version cannot be released automatically.
   *
   * @param failed true if a host has reported an error since the pilots got the version
   */
  public record ReleaseObstacle(Optional<RegionId> region, String reason, boolean failed) {}

  /** Returns the regions that use this version before its release. */
  public List<RegionId> pilots() {
    return approval.map(Approval::pilots).orElse(List.of());
  }
}
