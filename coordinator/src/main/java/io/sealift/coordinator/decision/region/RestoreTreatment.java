package io.sealift.coordinator.decision.region;

import io.sealift.coordinator.state.AcceptedRequest;
import io.sealift.coordinator.state.AccessKeyUse;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.BackupSigners;
import io.sealift.coordinator.state.ClockReading;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.DeletedBuilds;
import io.sealift.coordinator.state.DigestMismatch;
import io.sealift.coordinator.state.EngineClaim;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.coordinator.state.FinishedRestore;
import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.HighestUsedVersion;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.JoinTokens;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.KeyAlias;
import io.sealift.coordinator.state.KeyAttributes;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.PastEngineTerms;
import io.sealift.coordinator.state.PendingSnapshotDeletion;
import io.sealift.coordinator.state.PreexistingSnapshotsMarker;
import io.sealift.coordinator.state.Quota;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.RegionRateLimit;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.RegionTraffic;
import io.sealift.coordinator.state.Repair;
import io.sealift.coordinator.state.ResourceGroup;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Revocations;
import io.sealift.coordinator.state.RosStack;
import io.sealift.coordinator.state.Scrub;
import io.sealift.coordinator.state.SealedSegment;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.SnapshotAttributes;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetHistory;
import io.sealift.coordinator.state.UnconfirmedImageName;
import io.sealift.coordinator.state.UnreadableSnapshotsMarker;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.Webhook;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * What a restore does with each kind of journal entity. An entity is either a fact, which stays, or
 * an intent. The old journal's intents must not be carried out, because a lost decision may have
 * withdrawn them. Each new entity needs an entry here, or no restore works.
 */
enum RestoreTreatment {
  /** The entity records what has happened. The comparison with the stores corrects it if needed. */
  FACT(
      EngineClaim.class,
      JournalRevision.class,
      PastEngineTerms.class,
      ClockReading.class,
      AccessKeyUse.class,
      Quota.class,
      Image.class,
      Snapshot.class,
      SealedSegment.class,
      TargetHistory.class,
      AcceptedRequest.class,
      CommandOutcome.class,
      ExtendedImageAttributes.class,
      SnapshotAttributes.class,
      KeyAlias.class,
      KeyAttributes.class,
      ResourceGroup.class,
      RegionSettings.class,
      RegionAbsence.class,
      RegionRateLimit.class,
      RegionTraffic.class,
      RegionStore.class,
      KeyRingRecord.class,
      BackupSigners.class,
      Restore.class,
      FinishedRestore.class,
      Scrub.class,
      DigestMismatch.class,
      UnreadableSnapshotsMarker.class,
      PreexistingSnapshotsMarker.class,
      HighestUsedVersion.class,
      DeletedBuilds.class,
      Revocations.class,
      UnconfirmedImageName.class,
      FollowingHost.class,
      Hold.class,
      SuspendedRight.class),

  /**
   * The entity is an accepted request that only adds data. It waits until its region was compared
   * with the store, and then continues with new tasks if it still has its rights.
   */
  RESUMED(CopyJob.class, TargetCopy.class, Repair.class),

  /**
   * The entity has an effect that is decided again after the confirmation: a rule's releases and
   * deletions, or a key's scheduled deletion. Grace periods and pilot tests start again.
   */
  DEFERRED(ImageNameRecord.class, Version.class, RegionKey.class),

  /**
   * The entity grants access, which is suspended until somebody names it, or the sites clear it.
   */
  SUSPENDED(Account.class, Share.class, Region.class, Webhook.class),

  /** The entity's record stays, but the work that it asks for is given up. */
  VOIDED(JoinTokens.class, Operation.class, RosStack.class),

  /**
   * The entity is only an intent, and is removed. The comparison finds the snapshot of a dropped
   * deletion again, and retention deletes it after the confirmation if it has still expired.
   */
  DROPPED(AgentTask.class, PendingSnapshotDeletion.class);

  private static final Map<Class<?>, RestoreTreatment> BY_TYPE =
      Arrays.stream(values())
          .flatMap(treatment -> treatment.types.stream().map(type -> Map.entry(type, treatment)))
          .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

  static {
    for (Class<?> type : Entity.class.getPermittedSubclasses()) {
      if (!BY_TYPE.containsKey(type)) {
        throw new IllegalStateException("decide what a restore does with " + type.getSimpleName());
      }
    }
  }

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
  private final List<Class<?>> types;

  RestoreTreatment(Class<?>... types) {
    this.types = List.of(types);
  }

  static RestoreTreatment of(Entity entity) {
    return Objects.requireNonNull(
        BY_TYPE.get(entity instanceof SuspendedRight ? SuspendedRight.class : entity.getClass()));
  }
}
