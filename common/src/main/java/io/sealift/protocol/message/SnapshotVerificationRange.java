package io.sealift.protocol.message;

import io.sealift.model.CopyJobId;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import java.util.Optional;

/**
 * The manifest of a snapshot and a range of its segments, to be checked for damage.
 *
 * @param manifestDigest SHA-256 of the manifest file, from the journal
 * @param digest the expected digest of the snapshot's content
 * @param endSegment the first segment after the range
 * @param checkedBefore a snapshot that was just checked. Frames that both have in one file are not
 *     read again
 */
public record SnapshotVerificationRange(
    SnapshotId snapshotId,
    String manifestDigest,
    DiskDigest digest,
    int firstSegment,
    int endSegment,
    Optional<SnapshotId> checkedBefore) {
  /**
   * The placeholder job id for the tasks of a scrub, which belong to no job. These tasks do not
   * occupy a slot of the agent.
   */
  public static final CopyJobId SCRUB_JOB_ID = new CopyJobId("j-scrub");

  public static SnapshotVerificationRange of(CommittedSnapshot snapshot, DiskDigest digest) {
    return of(snapshot, digest, 0, snapshot.segments().length());
  }

  public static SnapshotVerificationRange of(
      CommittedSnapshot snapshot, DiskDigest digest, int firstSegment, int endSegment) {
    return new SnapshotVerificationRange(
        snapshot.snapshotId(),
        snapshot.manifestDigest(),
        digest,
        firstSegment,
        endSegment,
        Optional.empty());
  }

  public SnapshotVerificationRange after(Optional<SnapshotId> checked) {
    return new SnapshotVerificationRange(
        snapshotId, manifestDigest, digest, firstSegment, endSegment, checked);
  }

  public boolean covers(int segment) {
    return segment >= firstSegment && segment < endSegment;
  }
}
