package io.sealift.coordinator.state;

import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.model.digest.DiskSketch;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.SnapshotPlan;
import io.sealift.protocol.message.SnapshotVerificationRange;
import io.sealift.protocol.message.SourceSnapshot;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.Optional;

/**
 * One disk of an image, stored as encrypted blocks in a region's store.
 *
 * @param prepared set once the checks before copying have succeeded
 * @param base an older version of the disk in the same region. Blocks that did not change since
 *     then are not transferred. The snapshot does not need it afterwards
 * @param transferredBytes how many bytes the region received for it; 0 until the manifest is
 *     durable
 * @param committed set once the manifest is durable. It takes the place of the snapshot's {@link
 *     SealedSegment}s
 * @param origin the imported snapshot that all its copies descend from
 * @param digest the hash of the disk's plain bytes. The importing client sets it, and every copy
 *     inherits it
 * @param sketch shows which other disks are similar. It is inherited like the digest
 * @param compressed whether the store may compress its blocks. Every copy inherits it, too
 * @param damage set while the status is {@code DAMAGED}. A lost snapshot keeps it, in case it is
 *     found
 * @param checkedAt present if it may use files of older versions without having read them: when the
 *     oldest of these was written or checked
 */
@RecordBuilder
public record Snapshot(
    SnapshotId snapshotId,
    RegionId region,
    AccountId account,
    String name,
    SnapshotGeometry geometry,
    KeyReference keyReference,
    Status status,
    CopyJobId jobId,
    Optional<SourceSnapshot> source,
    Optional<PreparedSnapshot> prepared,
    Optional<SnapshotId> base,
    long transferredBytes,
    Optional<CommittedSnapshot> committed,
    Instant createdAt,
    SnapshotId origin,
    DiskDigest digest,
    Optional<DiskSketch> sketch,
    boolean compressed,
    Optional<Damage> damage,
    Optional<Instant> checkedAt)
    implements Entity, SnapshotBuilder.With {
  public static final String KIND = "snapshot/";

  @Override
  public String key() {
    return KIND + snapshotId;
  }

  /**
   * Returns the fields that agents get in their tasks: id, geometry, digest, compression and
   * source.
   */
  public SnapshotPlan plan() {
    return new SnapshotPlan(snapshotId, geometry, digest, compressed, source);
  }

  /**
   * Returns the range of segments that an agent must check to verify the whole snapshot. Empty
   * until the snapshot's manifest is written.
   */
  public Optional<SnapshotVerificationRange> fullVerificationRange() {
    return committed.map(
        committedSnapshot -> SnapshotVerificationRange.of(committedSnapshot, digest));
  }

  /**
   * Returns the reference that agents use to read this snapshot as the source of a copy. The
   * snapshot must have passed its preflight.
   */
  public SourceSnapshot asSource() {
    return new SourceSnapshot(region, snapshotId, prepared.orElseThrow().sealId());
  }

  public Snapshot prepared(PreparedSnapshot prepared) {
    return withPrepared(Optional.of(prepared));
  }

  /**
   * Returns a copy that records the written manifest and the transferred bytes. The status stays
   * unchanged until all disks of the target are committed.
   */
  public Snapshot committed(CommittedSnapshot committedSnapshot, long bytes) {
    return withCommitted(Optional.of(committedSnapshot)).withTransferredBytes(bytes);
  }

  /**
   * Returns a copy of this snapshot that takes over the name, job and source of {@code replaced},
   * the broken snapshot being replaced.
   */
  public Snapshot inPlaceOf(Snapshot replaced) {
    return with().name(replaced.name).jobId(replaced.jobId).source(replaced.source).build();
  }

  /**
   * Returns this snapshot with its source changed to {@code newSource}, which must have the same
   * plain bytes.
   */
  public Snapshot copiedFrom(SourceSnapshot newSource) {
    return withSource(Optional.of(newSource));
  }

  public Snapshot available() {
    return withStatus(Status.AVAILABLE).withDamage(Optional.empty());
  }

  public Snapshot lost() {
    return withStatus(Status.LOST);
  }

  public Snapshot damaged(Damage newDamage) {
    return withStatus(Status.DAMAGED).withDamage(Optional.of(newDamage));
  }

  /** Returns a time since which all its files were written or checked, apart from scrubs. */
  public Instant filesCheckedAt() {
    return checkedAt.orElse(createdAt);
  }

  /** Whether the snapshot is committed, and uses files that an older version has written. */
  public boolean usesOlderFiles() {
    return committed.flatMap(CommittedSnapshot::addedBytes).isPresent();
  }

  public boolean isLost() {
    return status == Status.LOST;
  }

  /** The lifecycle state of a snapshot. Only {@code AVAILABLE} means complete and intact. */
  public enum Status {
    CREATING,
    AVAILABLE,
    /** A file is missing or was altered. The intact blocks can still be the base of a copy. */
    DAMAGED,
    /**
     * The snapshot is missing from the region's store. Its record is kept in case the data
     * reappears.
     */
    LOST
  }

  /**
   * Damage that an agent of the snapshot's own region has found.
   *
   * @param reason one line for users
   */
  public record Damage(String reason, Instant since) {}
}
