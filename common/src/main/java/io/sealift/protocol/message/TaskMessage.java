package io.sealift.protocol.message;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.sealift.model.AccountId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.SnapshotId;
import io.sealift.runtime.json.JsonFlag;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * A task on {@code sealift.copy-tasks.<region>}. The engine's owner writes it, and one of the
 * region's agents works on it.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
public sealed interface TaskMessage {
  TaskHeader head();

  /**
   * Preflight: check the key, the space and the source, and create the snapshots' directories and
   * data keys.
   *
   * @param account the account that requested the target; if {@code key} is a customer key, this
   *     account must own it
   * @param spaceBytes the most bytes that the target will store; 0 if a {@link LinkSegments} task
   *     will check the space
   * @param grantTickets the tickets for fetching the source's data keys, in the order of {@code
   *     snapshots}; empty for an import
   */
  record PrepareTarget(
      TaskHeader head,
      AccountId account,
      KeyReference key,
      long spaceBytes,
      List<SnapshotPlan> snapshots,
      List<String> grantTickets)
      implements TaskMessage {
    public PrepareTarget {
      snapshots = List.copyOf(snapshots);
      grantTickets = List.copyOf(grantTickets);
    }

    // Omits the tickets, which must not be logged.
    @Override
    public String toString() {
      return "prepare target: " + head;
    }
  }

  /**
   * Compare a copy's disks with their older versions: check the space for what differs, and link
   * the equal segments. Those then need no {@link CopySegment}.
   */
  record LinkSegments(TaskHeader head, List<DiskToLink> disks) implements TaskMessage {
    public LinkSegments {
      disks = List.copyOf(disks);
    }

    // Omits the tickets, which must not be logged.
    @Override
    public String toString() {
      return "link segments: " + head;
    }
  }

  /** One disk of a {@link LinkSegments} task. {@link CopySegment} describes the fields. */
  record DiskToLink(
      SnapshotPlan snapshot,
      PreparedSnapshot prepared,
      String sourceDigest,
      String pullTicket,
      String grantTicket,
      Optional<SnapshotId> base,
      Optional<FileSharing> sharing) {}

  /**
   * Copy one segment into this region.
   *
   * @param sourceDigest SHA-256 of the source's manifest, which names the segment's file
   * @param grantTicket the ticket for fetching the source's data key
   * @param base an older version of the disk in this region. Blocks that it already has are not
   *     transferred. If it cannot be used, the whole segment is transferred
   * @param patch present if the changed blocks may come as a patch against the base
   * @param sharing present if the copy may use the files of the base
   */
  @RecordBuilder
  record CopySegment(
      TaskHeader head,
      SnapshotPlan snapshot,
      PreparedSnapshot prepared,
      int segment,
      String sourceDigest,
      String pullTicket,
      String grantTicket,
      TransferMode transfer,
      Optional<SnapshotId> base,
      Optional<Patch> patch,
      Optional<FileSharing> sharing)
      implements TaskMessage, TaskMessageCopySegmentBuilder.With {
    /**
     * Returns a copy of this task that reuses no older version, so that all blocks are transferred.
     */
    public CopySegment withoutBase() {
      return withBase(Optional.empty());
    }

    // Omits the tickets, which must not be logged.
    @Override
    public String toString() {
      return "copy segment: " + head;
    }
  }

  /**
   * The options for a {@link CopySegment} task that may receive its blocks as a patch.
   *
   * @param sourceHasBase whether the source region has a readable copy of the base version. If so,
   *     the patch may refer to any bytes of the base, not only to whole pages
   * @param isPassedOn whether the region is a hub, and keeps the patch for its sites
   */
  record Patch(boolean sourceHasBase, boolean isPassedOn) {}

  /** Write the manifests of all the target's snapshots. */
  record CommitTarget(TaskHeader head, List<SnapshotToCommit> snapshots) implements TaskMessage {
    public CommitTarget {
      snapshots = List.copyOf(snapshots);
    }
  }

  /**
   * Delete these snapshots from the region's store.
   *
   * @param unfinished the snapshots that are deleted only because they seem unfinished; the agent
   *     keeps any of them that has a manifest
   */
  record DeleteSnapshots(TaskHeader head, List<SnapshotId> snapshots, List<SnapshotId> unfinished)
      implements TaskMessage {
    public DeleteSnapshots {
      snapshots = List.copyOf(snapshots);
      unfinished = List.copyOf(unfinished);
    }
  }

  /**
   * Read these parts of snapshots from the store, and report the files and blocks that are damaged.
   *
   * @param maxBytesPerSecond absent for no limit
   */
  record VerifySnapshots(
      TaskHeader head, List<SnapshotVerificationRange> snapshots, Optional<Long> maxBytesPerSecond)
      implements TaskMessage {
    public VerifySnapshots {
      snapshots = List.copyOf(snapshots);
    }
  }

  /**
   * Create a customer key or change it. Creating an existing key changes nothing.
   *
   * @param description only for {@code CREATE} and {@code DESCRIBE}
   * @param deletionDays only for {@code SCHEDULE_DELETION}: 7 to 366 days
   * @param rotationSeconds only for {@code CREATE} and {@code SET_ROTATION}: time between two
   *     automatic rotations; absent for none
   * @param enable only for {@code CANCEL_DELETION}: true to enable the key, whatever its former
   *     state was
   */
  record ChangeKey(
      TaskHeader head,
      KeyAction action,
      KeyId keyId,
      AccountId account,
      String description,
      Optional<Integer> deletionDays,
      Optional<Long> rotationSeconds,
      @JsonFlag boolean enable)
      implements TaskMessage {
    /** Creates a task after which a cancelled deletion restores the key's former state. */
    @SuppressWarnings("checkstyle:ParameterNumber") // The record's components.
    public ChangeKey(
        TaskHeader head,
        KeyAction action,
        KeyId keyId,
        AccountId account,
        String description,
        Optional<Integer> deletionDays,
        Optional<Long> rotationSeconds) {
      this(head, action, keyId, account, description, deletionDays, rotationSeconds, false);
    }
  }

  /**
   * Report all keys of the key service and all snapshots in the region's store, in the order of
   * their ids. Changes nothing.
   *
   * @param after the last snapshot that was already reported
   */
  record ReadManifests(TaskHeader head, Optional<SnapshotId> after) implements TaskMessage {}

  /** What {@link ChangeKey} does. */
  enum KeyAction {
    CREATE,
    ENABLE,
    DISABLE,
    SCHEDULE_DELETION,
    CANCEL_DELETION,
    ROTATE,
    SET_ROTATION,
    DESCRIBE;

    /** Whether this change makes the key unusable. */
    public boolean withdraws() {
      return this == DISABLE || this == SCHEDULE_DELETION;
    }
  }
}
