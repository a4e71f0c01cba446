package io.sealift.coordinator.decision.key;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.policy.KeyDisplayNames;
import io.sealift.coordinator.policy.RequestFieldValidator;
import io.sealift.coordinator.policy.catalog.KeyChangeValidator;
import io.sealift.coordinator.policy.catalog.KeyRingQuota;
import io.sealift.coordinator.state.KeyAttributes;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.Operation.KeyChange;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.IdSource;
import io.sealift.model.KeyId;
import io.sealift.model.ReadableTime;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.KeyRingCondition;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyRotation;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Checks commands about customer keys, and turns them into work for the key's region. */
public record KeyChangePlanner(ClusterState state, IdSource ids, Instant now) {
  public static final int MIN_DELETION_DAYS = 7;
  private static final int MAX_DELETION_DAYS = 366;
  private static final Set<KeyAction> ACTIONS_WITH_OWN_COMMAND =
      EnumSet.of(KeyAction.CREATE, KeyAction.DESCRIBE, KeyAction.SET_ROTATION);
  private static final Set<KeyAction> ALLOWED_WHILE_PENDING_DELETION =
      EnumSet.of(KeyAction.SCHEDULE_DELETION, KeyAction.CANCEL_DELETION);

  /** A change to a key, and the region that makes it. */
  public record PlannedChange(RegionId region, KeyChange change) {}

  /**
   * Checks the creation of a key, and returns the work for its region.
   *
   * @throws RefusedException with {@code INVALID} for a bad description or rotation interval, with
   *     {@code CONFLICT} if the key ring is missing or outdated, or if the region is unknown or the
   *     {@link KeyRingQuota} is used up
   */
  public PlannedChange create(AccountId account, Command.CreateKey create) {
    RegionId region = RequestFieldValidator.region("region", create.region(), state.regions());
    String description = create.description().orElse("");
    requireDescription(description);
    requireInterval(create.rotationSeconds());
    requireHealthyKeyRing(region);
    KeyId keyId = new KeyId(KeyId.PREFIX + ids.next());
    new KeyRingQuota(state, account, region).require(keyId, description);
    return new PlannedChange(
        region,
        new KeyChange(
            KeyAction.CREATE, keyId, description, Optional.empty(), create.rotationSeconds()));
  }

  /**
   * Checks a key's rotation or change of state, and returns the work for its region.
   *
   * @throws RefusedException with {@code NOT_FOUND} for an unknown key, {@code NOT_PERMITTED} for a
   *     region's own key, {@code INVALID} for a bad action or number of days, {@code KEY_PROTECTED}
   *     for the deletion of a protected key, {@code FORBIDDEN} at the limit of versions, or {@code
   *     CONFLICT} if the state of the key or its ring forbids the change
   */
  public PlannedChange change(AccountId account, Command.ChangeKey change) {
    if (ACTIONS_WITH_OWN_COMMAND.contains(change.action())) {
      throw RefusedException.invalid("action", "must not be " + change.action());
    }
    KeyDescription key = requireChangeable(account, change.keyId(), change.action());
    if (change.action() == KeyAction.ROTATE) {
      new KeyRingQuota(state, account, key.region()).requireRoomInBackup();
    }
    boolean schedulesDeletion = change.action() == KeyAction.SCHEDULE_DELETION;
    if (schedulesDeletion != change.deletionDays().isPresent()) {
      throw RefusedException.invalid(
          "days", "required to schedule a deletion, and not allowed otherwise");
    }
    if (schedulesDeletion && KeyAttributes.of(state, key.keyId()).deletionProtected()) {
      throw new RefusedException(RefusalReason.KEY_PROTECTED, "keyId", key.keyId());
    }
    if (schedulesDeletion) {
      int days = change.deletionDays().orElseThrow();
      if (days < MIN_DELETION_DAYS || days > MAX_DELETION_DAYS) {
        throw RefusedException.invalid("days", "must be 7 to 366, not " + days);
      }
      key.deletionAt().ifPresent(at -> requireSameDay(key, at, days));
    }
    if (change.action() == KeyAction.ROTATE) {
      requireHealthyKeyRing(key.region());
      requireRotatable(key);
      if (Restore.awaitsComparison(state, key.region())) {
        throw RefusedException.conflict(
            "region", Restore.AWAITING_COMPARISON_MESSAGE + "; try again later");
      }
    }
    return new PlannedChange(
        key.region(),
        new KeyChange(
            change.action(),
            key.keyId(),
            "",
            change.deletionDays(),
            Optional.empty(),
            change.enable()));
  }

  /**
   * Refuses a second request to delete the key unless it asks for the same day as the first,
   * because a scheduled deletion cannot be moved.
   */
  private void requireSameDay(KeyDescription key, Instant deletion, int days) {
    if (Duration.between(deletion, now.plus(Duration.ofDays(days))).abs().toHours() >= 12) {
      throw RefusedException.conflict(
              "days",
              "the deletion is already scheduled for %s".formatted(ReadableTime.utc(deletion)))
          .remedy(
              "to change that, first run",
              "key cancel-deletion",
              KeyDisplayNames.arguments(state, key.keyId(), key.region()).toArray());
    }
  }

  /**
   * Checks a key's new description, and returns the work for its region.
   *
   * @throws RefusedException with {@code INVALID} for a bad description, {@code NOT_FOUND} for an
   *     unknown key, {@code NOT_PERMITTED} for a region's own key, or {@code CONFLICT} if the key
   *     cannot be changed now
   */
  public PlannedChange describe(AccountId account, Command.DescribeKey describe) {
    requireDescription(describe.description());
    KeyDescription key = requireChangeable(account, describe.keyId(), KeyAction.DESCRIBE);
    new KeyRingQuota(state, account, key.region()).require(key.keyId(), describe.description());
    return new PlannedChange(
        key.region(),
        new KeyChange(
            KeyAction.DESCRIBE,
            key.keyId(),
            describe.description(),
            Optional.empty(),
            Optional.empty()));
  }

  /**
   * Checks a key's new rotation interval, and returns the work for its region.
   *
   * @throws RefusedException with {@code INVALID} for a bad interval, {@code NOT_FOUND} for an
   *     unknown key, {@code NOT_PERMITTED} for a region's own key, or {@code CONFLICT} if the key
   *     cannot be changed now
   */
  public PlannedChange setRotation(AccountId account, Command.SetKeyRotation rotation) {
    requireInterval(rotation.seconds());
    KeyDescription key = requireChangeable(account, rotation.keyId(), KeyAction.SET_ROTATION);
    requireHealthyKeyRing(key.region());
    return new PlannedChange(
        key.region(),
        new KeyChange(
            KeyAction.SET_ROTATION, key.keyId(), "", Optional.empty(), rotation.seconds()));
  }

  private KeyDescription requireChangeable(AccountId account, String keyId, KeyAction action) {
    RegionKey key =
        state
            .key(keyId)
            .filter(candidate -> candidate.isVisibleTo(account))
            .orElseThrow(() -> RefusedException.notFound("keyId", "no such key"));
    if (key.isRegionOwned()) {
      throw RefusedException.notPermitted(
          "keyId", "key %s belongs to the region and cannot be changed".formatted(keyId));
    }
    if (key.description().state() == KeyState.PENDING_DELETION
        && !ALLOWED_WHILE_PENDING_DELETION.contains(action)) {
      throw RefusedException.conflict(
          "keyId",
          "key %s is %s"
              .formatted(
                  KeyDisplayNames.nameOf(state, key.description().keyId()),
                  key.description().state().description()));
    }
    if (key.missingVersions().contains(1)
        || KeyRingRecord.of(state, key.description().region()).condition()
            == KeyRingCondition.MISSING) {
      requireHealthyKeyRing(key.description().region());
    }
    KeyChangeValidator.requireNoRunningChange(state, key.description().keyId());
    return key.description();
  }

  /**
   * Refuses the command while the region's key ring is missing or outdated. Adding keys or key
   * versions then would create two diverging key rings, neither of which could decrypt all images.
   */
  private void requireHealthyKeyRing(RegionId region) {
    KeyRingCondition condition = KeyRingRecord.of(state, region).condition();
    if (condition != KeyRingCondition.IN_ORDER) {
      throw RefusedException.conflict(
              "region",
              "the key ring of region %s is %s: put the newest one back, or restore a backup"
                  .formatted(region, condition.name().toLowerCase(Locale.ROOT)))
          .remedy("if it is lost", "region accept-key-ring", region);
    }
  }

  private void requireRotatable(KeyDescription key) {
    if (key.state() != KeyState.ENABLED) {
      throw RefusedException.conflict(
          "keyId", "key %s is not enabled".formatted(KeyDisplayNames.nameOf(state, key.keyId())));
    }
    if (key.version() >= KeyRotation.MAX_VERSIONS) {
      throw RefusedException.forbidden(
          "keyId",
          "key %s has %d versions, which is the maximum"
              .formatted(KeyDisplayNames.nameOf(state, key.keyId()), key.version()));
    }
  }

  private static void requireDescription(String description) {
    if (description.length() > KeyDescription.MAX_DESCRIPTION_LENGTH) {
      throw RefusedException.invalid(
          "description", "must have at most 8192 characters, has " + description.length());
    }
    RequestFieldValidator.requirePrintable("description", description);
  }

  private static void requireInterval(Optional<Long> seconds) {
    if (seconds.isPresent()
        && (seconds.get() < KeyRotation.MIN_INTERVAL_SECONDS
            || seconds.get() > KeyRotation.MAX_INTERVAL_SECONDS)) {
      throw RefusedException.invalid(
          "rotationSeconds",
          "must be %d to %d, not %d"
              .formatted(
                  KeyRotation.MIN_INTERVAL_SECONDS,
                  KeyRotation.MAX_INTERVAL_SECONDS,
                  seconds.get()));
    }
  }
}
