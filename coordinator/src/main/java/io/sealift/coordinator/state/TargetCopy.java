package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TransferMode;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * One region's part of a job. It creates one image or, when a snapshot is copied, one snapshot.
 *
 * @param imported whether a user uploads the blocks; otherwise they come from a snapshot
 * @param snapshots one for each disk, in order
 * @param bytesTotal plain bytes of all blocks that hold data; for an import, the nominal size of
 *     the disks
 * @param failedAttempts the sum over all tasks of the target
 * @param round starts at 1 and grows with each retry by the user
 * @param transfer how the blocks reach the region
 * @param hop set if the target reads another copy in place of the job's source
 */
@JsonTypeName("target")
@RecordBuilder
public record TargetCopy(
    CopyJobId jobId,
    RegionId region,
    AccountId account,
    boolean imported,
    KeyReference keyReference,
    Optional<ImageId> imageId,
    List<SnapshotId> snapshots,
    TargetState state,
    long bytesTotal,
    int failedAttempts,
    int round,
    Instant createdAt,
    TransferMode transfer,
    Optional<CopySourceOverride> hop)
    implements Entity, TargetCopyBuilder.With {
  public static final String KIND = "target/";

  public TargetCopy {
    snapshots = List.copyOf(snapshots);
  }

  public TargetId id() {
    return new TargetId(jobId, region);
  }

  /**
   * Whether the target counts against the account's limit of running copies in the region. An
   * import does not count: it waits for uploads from its user, and must not delay copies meanwhile.
   */
  public boolean countsAsRunning() {
    return !imported && state.isRunning();
  }

  /** Whether the target needs blocks from its source now. */
  public boolean needsLink() {
    return countsAsRunning() && !(state instanceof TargetState.Committing);
  }

  /**
   * Returns the region that this target downloads from: the source region or a hub. Empty if the
   * target needs no blocks at present.
   */
  public Optional<RegionId> fetchesFrom(EntityLookup lookup) {
    if (!needsLink()) {
      return Optional.empty();
    }
    return snapshots.stream()
        .findFirst()
        .flatMap(lookup::snapshot)
        .flatMap(Snapshot::source)
        .map(SourceSnapshot::region);
  }

  /**
   * Returns the digest of the image that this target creates. Empty if that image has failed or was
   * deleted.
   */
  public Optional<ImageDigest> digest(EntityLookup lookup) {
    return image(lookup).flatMap(image -> image.digest(lookup));
  }

  /**
   * Returns who is recorded as the reporter if this copy receives data that does not match its
   * digest: the copy's account and region.
   */
  public DigestMismatch.Reporter reporter() {
    return DigestMismatch.Reporter.ofRegion(account, region);
  }

  @Override
  public String key() {
    return KIND + id();
  }

  /**
   * Returns the hub that the target waits for. Until the hub has the image, the target is in no
   * queue.
   */
  public Optional<RegionId> awaitedHub() {
    return hop.filter(override -> override.copy().isEmpty() && state instanceof TargetState.Waiting)
        .map(CopySourceOverride::via);
  }

  /**
   * Returns the snapshots at the hub that this target copies from. Empty if the target reads no
   * hub, or has ended.
   */
  public Optional<CopySourceOverride.HubCopy> hubCopy() {
    return state.isTerminal() ? Optional.empty() : hop.flatMap(CopySourceOverride::copy);
  }

  public TargetCopy withFailedAttempt() {
    return withFailedAttempts(failedAttempts + 1);
  }

  /**
   * Returns the target for a user's retry, which starts from the beginning with the given new
   * snapshots.
   */
  public TargetCopy nextRound(List<SnapshotId> newSnapshots, TargetState newState) {
    return with().snapshots(newSnapshots).state(newState).round(round + 1).build();
  }

  /**
   * Returns the target's image. Empty for the copy of a snapshot, and after the image was deleted.
   */
  public Optional<Image> image(EntityLookup lookup) {
    return imageId.flatMap(lookup::image);
  }
}
