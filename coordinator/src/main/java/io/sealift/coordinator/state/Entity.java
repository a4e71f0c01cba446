package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.sealift.model.AccessRight;
import java.util.Set;

/**
 * An object that is stored as a whole in one journal record. The record's key starts with the kind
 * (the constant {@code KIND} of each type) and names the object. A tombstone deletes the object.
 * Fields are only ever added, as {@code Optional}, because older records must stay readable. A new
 * entity also needs an entry in {@code RestoreTreatment}.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
public sealed interface Entity
    permits EngineClaim,
        JournalRevision,
        PastEngineTerms,
        ClockReading,
        Account,
        AccessKeyUse,
        Quota,
        Webhook,
        Image,
        Snapshot,
        SealedSegment,
        CopyJob,
        TargetCopy,
        TargetHistory,
        AgentTask,
        PendingSnapshotDeletion,
        RegionKey,
        Operation,
        AcceptedRequest,
        CommandOutcome,
        ExtendedImageAttributes,
        SnapshotAttributes,
        KeyAlias,
        KeyAttributes,
        ResourceGroup,
        RosStack,
        Region,
        RegionSettings,
        RegionAbsence,
        RegionRateLimit,
        RegionTraffic,
        JoinTokens,
        RegionStore,
        KeyRingRecord,
        BackupSigners,
        Restore,
        FinishedRestore,
        Scrub,
        Repair,
        DigestMismatch,
        UnreadableSnapshotsMarker,
        PreexistingSnapshotsMarker,
        ImageNameRecord,
        HighestUsedVersion,
        DeletedBuilds,
        Revocations,
        Share,
        UnconfirmedImageName,
        FollowingHost,
        Hold,
        Version,
        SuspendedRight {
  /** The record's key: {@code <kind>/<name>}. */
  String key();

  /**
   * Returns the access rights that this entity provides, such as the use of an enabled key or a
   * share. If an update removes a right, the running work that depends on it is stopped.
   */
  default Set<AccessRight> rights() {
    return Set.of();
  }
}
