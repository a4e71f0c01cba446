package io.sealift.coordinator.policy.copy;

import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.DigestMismatch;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.Scrub;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.UnusableReason;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.message.FileSharing;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.TransferMode;
import io.sealift.protocol.message.WrappedKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides which snapshots share files, and when a file must be checked before it is linked. The
 * journal keeps no references between snapshots: only versions of one name in one region share, and
 * the store counts the links. See docs/dev/design/transfer.md.
 */
public record SharedFiles(ClusterState state) {
  /** As {@link Snapshot#checkedAt}: damage was found while the snapshot was being linked. */
  public static final Instant SUSPECT = Instant.EPOCH;

  /**
   * The most versions or damaged snapshots to look at, to bound the time of a frequent decision.
   */
  private static final int MAX_CANDIDATES = 200;

  /** Returns when a new snapshot may link the files of {@code base}. Empty if it may not. */
  public Optional<FileSharing> sharing(Snapshot newer, Optional<SnapshotId> base) {
    return shareable(newer, base)
        .map(older -> needsNoCheck(newer, older) ? FileSharing.AT_ONCE : FileSharing.AFTER_CHECK);
  }

  /** Returns the {@link Snapshot#checkedAt} of a snapshot that has just been prepared. */
  public Optional<Instant> inheritedCheck(Snapshot newer, Instant now) {
    Duration maxAge = Scrub.of(state, newer.region()).maxCheckAge();
    return shareable(newer, newer.base())
        .map(this::lastCheck)
        .filter(at -> Duration.between(at, now).abs().compareTo(maxAge) < 0);
  }

  /** One version of one key wraps both data keys, so that key's end destroys exactly its images. */
  private Optional<Snapshot> shareable(Snapshot newer, Optional<SnapshotId> base) {
    WrappedKey key = newer.prepared().orElseThrow().wrappedKey();
    return base.flatMap(state::snapshot)
        .filter(older -> areRelated(newer, older) && older.compressed() == newer.compressed())
        .filter(older ->
            older
                .prepared()
                .map(PreparedSnapshot::wrappedKey)
                .filter(
                    its -> its.keyId().equals(key.keyId()) && its.keyVersion() == key.keyVersion())
                // The older data key opens the shared blocks, so it must be no easier to get.
                .filter(its -> its.needsVault() == key.needsVault())
                .isPresent());
  }

  private boolean needsNoCheck(Snapshot newer, Snapshot older) {
    return newer
            .checkedAt()
            .filter(at -> !at.equals(SUSPECT) && !at.isAfter(lastCheck(older)))
            .isPresent()
        && !isSuspect(older)
        && (hasHealthyCopyElsewhere(older) || hasHealthyCopyElsewhere(newer));
  }

  private Instant lastCheck(Snapshot snapshot) {
    return Scrub.of(state, snapshot.region())
        .last()
        .filter(pass -> pass.unchecked() == 0)
        .map(Scrub.FinishedPass::startedAt)
        .filter(start -> start.isAfter(snapshot.createdAt()))
        .orElse(snapshot.filesCheckedAt());
  }

  /** Whether a version that may use the snapshot's files is damaged, reported or being checked. */
  private boolean isSuspect(Snapshot older) {
    Set<SnapshotId> damaged = state.health().damaged(older.region());
    return older.status() != Snapshot.Status.AVAILABLE
        || !DigestMismatch.of(state, older.snapshotId()).isEmpty()
        || !state
            .openWork()
            .tasksOf(new TargetId(AgentTask.Check.SUSPICION_JOB_ID, older.region()))
            .isEmpty()
        || damaged.size() > MAX_CANDIDATES
        || damaged.stream()
            .flatMap(id -> state.snapshot(id).stream())
            .anyMatch(other -> areRelated(older, other));
  }

  private boolean hasHealthyCopyElsewhere(Snapshot snapshot) {
    return state
        .health()
        .copiesOf(snapshot, Snapshot.Status.AVAILABLE)
        .anyMatch(copy ->
            !copy.region().equals(snapshot.region())
                && UnusableReason.of(state, copy).isEmpty()
                && DigestMismatch.of(state, copy.snapshotId()).isEmpty());
  }

  /**
   * Whether the target is a copy whose region may have files for it, so that it starts with links.
   */
  public boolean startsWithLinks(TargetCopy target) {
    if (target.imported() || target.transfer() == TransferMode.FULL) {
      return false;
    }
    Snapshot disk = state.snapshot(target.snapshots().getFirst()).orElseThrow();
    return state.references().replacedBy(disk).isPresent()
        || relatedImages(disk, MAX_CANDIDATES)
            .anyMatch(image -> image.status() == ImageStatus.AVAILABLE);
  }

  /** Returns the other snapshots that can share files with this one, the unfinished ones too. */
  public Stream<Snapshot> relatives(Snapshot snapshot) {
    return relatedImages(snapshot, Integer.MAX_VALUE)
        .flatMap(image -> image.disks(state))
        .filter(other -> !other.snapshotId().equals(snapshot.snapshotId()))
        .distinct();
  }

  /**
   * Returns the relative that a scrub checks last before this snapshot, if they may share files.
   */
  public Optional<SnapshotId> checkedBefore(Snapshot snapshot) {
    if (!snapshot.usesOlderFiles()) {
      return Optional.empty();
    }
    return snapshot
        .base()
        .flatMap(state::snapshot)
        .filter(base -> isCheckedBefore(base, snapshot))
        .or(() ->
            samePosition(snapshot).filter(other -> isCheckedBefore(other, snapshot)).findFirst())
        .map(Snapshot::snapshotId);
  }

  private static boolean isCheckedBefore(Snapshot other, Snapshot snapshot) {
    return other.status() == Snapshot.Status.AVAILABLE
        && other.createdAt().isBefore(snapshot.createdAt());
  }

  /**
   * Returns the relatives that repairs have created during the damaged snapshot's life, the nearest
   * first. They probably have the blocks that it has lost.
   */
  public List<Snapshot> repairedRelatives(Snapshot damaged) {
    return samePosition(damaged)
        .filter(other ->
            other.status() == Snapshot.Status.AVAILABLE
                && other.createdAt().isAfter(damaged.createdAt()))
        .filter(other ->
            imagesOf(other).anyMatch(image -> image.createdAt().isBefore(other.createdAt())))
        .sorted(
            Comparator.<Snapshot>comparingInt(other -> distance(damaged, other))
                .thenComparing(Snapshot::createdAt, Comparator.reverseOrder()))
        .toList();
  }

  /** Returns the difference between the version numbers of two relatives. */
  public int distance(Snapshot one, Snapshot other) {
    return Math.abs(number(one) - number(other));
  }

  private int number(Snapshot snapshot) {
    return imagesOf(snapshot).findFirst().map(image -> image.version().number()).orElse(0);
  }

  /** Returns the same disk of the name's other images in the region, the newest version first. */
  public Stream<Snapshot> samePosition(Snapshot snapshot) {
    int position =
        imagesOf(snapshot)
            .findFirst()
            .map(image -> image.snapshots().indexOf(snapshot.snapshotId()))
            .orElse(-1);
    return relatedImages(snapshot, MAX_CANDIDATES)
        .filter(image -> position >= 0 && position < image.snapshots().size())
        .flatMap(image -> state.snapshot(image.snapshots().get(position)).stream())
        .filter(other -> !other.snapshotId().equals(snapshot.snapshotId()));
  }

  /** Whether both are disks of one account's name in one region, or one is the other's repair. */
  private boolean areRelated(Snapshot one, Snapshot other) {
    return one.region().equals(other.region())
        && one.account().equals(other.account())
        && (original(one).equals(original(other))
            || names(one).anyMatch(name -> names(other).anyMatch(name::equals)));
  }

  private Stream<Image> relatedImages(Snapshot snapshot, int maxVersions) {
    return names(snapshot)
        .flatMap(name -> state.names().numbers(name).limit(maxVersions).map(name::version))
        .flatMap(version -> state.names().images(version).stream())
        .filter(image -> image.region().equals(snapshot.region()));
  }

  private Stream<ImageNameId> names(Snapshot snapshot) {
    return imagesOf(snapshot).map(image -> image.version().nameId()).distinct();
  }

  private Stream<Image> imagesOf(Snapshot snapshot) {
    return state.imagesOf(original(snapshot));
  }

  /** A repair belongs to no image until it has replaced the damaged snapshot. */
  private SnapshotId original(Snapshot snapshot) {
    return state.references().replacedBy(snapshot).orElse(snapshot).snapshotId();
  }
}
