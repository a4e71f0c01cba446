package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.sealift.copy.AccountId;
import io.sealift.copy.CopyJobId;
import io.sealift.copy.KeyReference;
import io.sealift.copy.RegionId;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.SnapshotId;
import io.sealift.protocol.CommittedSnapshot;
import io.sealift.protocol.PreparedSnapshot;
import io.sealift.protocol.SnapshotPlan;
import io.sealift.protocol.SourceSnapshot;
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
 * @param origin the imported snapshot that all copies descend from. Snapshots with the same origin
 *     have the same plain bytes
 * @param damage set while the status is {@code DAMAGED}. A lost snapshot keeps it, in case it is
 *     found
 */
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
    Optional<Damage> damage)
    implements Entity {
  public static final String KIND = "snapshot/";

  @Override
  public String key() {
    return KIND + snapshotId;
  }

  /** Returns the part of the snapshot that agents need for their work. */
  public SnapshotPlan plan() {
    return new SnapshotPlan(snapshotId, geometry, source);
  }

  /** Returns the part that the agents of a copy need. The snapshot must be prepared. */
  public SourceSnapshot asSource() {
    return new SourceSnapshot(region, snapshotId, prepared.orElseThrow().sealId());
  }

  public Snapshot named(String other) {
    return with(other, prepared, base, status, damage);
  }

  /** Returns the snapshot with the data key that was created for it. */
  public Snapshot prepared(PreparedSnapshot settled) {
    return with(name, Optional.of(settled), base, status, damage);
  }

  public Snapshot basedOn(Optional<SnapshotId> older) {
    return with(name, prepared, older, status, damage);
  }

  /**
   * Returns the snapshot with its durable manifest. It becomes available only with its whole
   * target.
   */
  public Snapshot committed(CommittedSnapshot durable, long transferred) {
    return new Snapshot(
        snapshotId,
        region,
        account,
        name,
        geometry,
        keyReference,
        status,
        jobId,
        source,
        prepared,
        base,
        transferred,
        Optional.of(durable),
        createdAt,
        origin,
        damage);
  }

  /**
   * Returns the finished snapshot of a repair, with the name, job and source of the one that it
   * replaces.
   */
  public Snapshot inPlaceOf(Snapshot old) {
    return new Snapshot(
        snapshotId,
        region,
        account,
        old.name,
        geometry,
        keyReference,
        status,
        old.jobId,
        old.source,
        prepared,
        base,
        transferredBytes,
        committed,
        createdAt,
        origin,
        damage);
  }

  /** Returns the snapshot as a copy of another one with the same plain bytes. */
  public Snapshot copiedFrom(SourceSnapshot other) {
    return new Snapshot(
        snapshotId,
        region,
        account,
        name,
        geometry,
        keyReference,
        status,
        jobId,
        Optional.of(other),
        prepared,
        base,
        transferredBytes,
        committed,
        createdAt,
        origin,
        damage);
  }

  public Snapshot available() {
    return with(name, prepared, base, Status.AVAILABLE, Optional.empty());
  }

  public Snapshot lost() {
    return with(name, prepared, base, Status.LOST, damage);
  }

  public Snapshot damaged(Damage found) {
    return with(name, prepared, base, Status.DAMAGED, Optional.of(found));
  }

  @JsonIgnore
  public boolean isLost() {
    return status == Status.LOST;
  }

  private Snapshot with(
      String called,
      Optional<PreparedSnapshot> settled,
      Optional<SnapshotId> older,
      Status changed,
      Optional<Damage> harm) {
    return new Snapshot(
        snapshotId,
        region,
        account,
        called,
        geometry,
        keyReference,
        changed,
        jobId,
        source,
        settled,
        older,
        transferredBytes,
        committed,
        createdAt,
        origin,
        harm);
  }

  /** Progress of the snapshot. Only an available one can be used. */
  public enum Status {
    CREATING,
    AVAILABLE,
    /** A file is missing or was altered. The intact blocks can still be the base of a copy. */
    DAMAGED,
    /** The region's store does not have it. The record stays, because it may be found again. */
    LOST
  }

  /**
   * Damage that an agent of the snapshot's own region has found.
   *
   * @param reason one line for users
   */
  public record Damage(String reason, Instant since) {}
}
