package io.sealift.agent.kms.local;

import io.sealift.agent.kms.KmsException;
import io.sealift.model.AccountId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.TaskId;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyRotation;
import io.sealift.protocol.message.KeyState;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The description of one key in the key ring. The key's bytes are stored next to it.
 *
 * @param owner empty for the region's own keys
 * @param alias the name of a region's own key; empty for customer keys
 * @param version the newest key version, starting at 1. Older versions are used only for unwrapping
 * @param deletionAt present only in the state {@code PENDING_DELETION}
 * @param rotation absent for keys with one version and no rotation interval
 * @param changes the ids of the latest tasks that changed the key, newest last. They detect a
 *     stalled agent that repeats an old task
 * @param revision see {@link KeyDescription#revision}
 * @param formerState see {@link KeyDescription#formerState}
 */
@RecordBuilder
record LocalKey(
    KeyId keyId,
    Optional<AccountId> owner,
    Optional<KeyReference> alias,
    KeyState state,
    int version,
    String description,
    Instant createdAt,
    Optional<Instant> deletionAt,
    Optional<KeyRotation> rotation,
    List<TaskId> changes,
    long revision,
    Optional<KeyState> formerState)
    implements LocalKeyBuilder.With {
  // How many task ids a key keeps to detect duplicates. Ample, because changes run one at a time.
  private static final int MAX_REMEMBERED_CHANGES = 32;

  LocalKey {
    changes = List.copyOf(changes);
    formerState = state == KeyState.PENDING_DELETION ? formerState : Optional.empty();
    if (owner.isPresent() == alias.isPresent()
        || version < 1
        || version != 1 + rotation.orElse(KeyRotation.NONE).madeAt().size()
        || (state == KeyState.PENDING_DELETION) != deletionAt.isPresent()) {
      throw new IllegalArgumentException("key %s has contradictory fields".formatted(keyId));
    }
  }

  static LocalKey ofCustomer(KeyId keyId, AccountId owner, String description, Instant now) {
    return create(keyId, Optional.of(owner), Optional.empty(), description, now);
  }

  static LocalKey ofRegion(KeyId keyId, KeyReference alias, Instant now) {
    return create(keyId, Optional.empty(), Optional.of(alias), alias.value(), now);
  }

  private static LocalKey create(
      KeyId keyId,
      Optional<AccountId> owner,
      Optional<KeyReference> alias,
      String description,
      Instant now) {
    return LocalKeyBuilder.builder()
        .keyId(keyId)
        .owner(owner)
        .alias(alias)
        .state(KeyState.ENABLED)
        .version(1)
        .description(description)
        .createdAt(now)
        .changes(List.of())
        .build();
  }

  LocalKey enabled() throws KmsException {
    requireNotPending();
    return withState(KeyState.ENABLED, Optional.empty());
  }

  LocalKey disabled() throws KmsException {
    requireNotPending();
    return withState(KeyState.DISABLED, Optional.empty());
  }

  LocalKey pendingDeletion(Instant deletionTime) {
    return state == KeyState.PENDING_DELETION
        ? this
        : withState(KeyState.PENDING_DELETION, Optional.of(deletionTime))
            .withRevisionAndFormerState(revision, Optional.of(state));
  }

  /**
   * Returns this key with the state of {@code other} if {@code other} is disabled or pending
   * deletion, and else unchanged. A cancelled deletion enables the result only if it would enable
   * both keys.
   */
  LocalKey noMoreUsableThan(LocalKey other) {
    if (other.state == KeyState.ENABLED) {
      return this;
    }
    return withState(other.state, other.deletionAt)
        .withRevisionAndFormerState(
            revision,
            state.withoutDeletion(formerState) == KeyState.ENABLED
                ? other.formerState
                : Optional.of(KeyState.DISABLED));
  }

  /** Cancels a scheduled deletion. Unless {@code enable} is set, the key gets its former state. */
  LocalKey notPendingDeletion(boolean enable) {
    return state == KeyState.PENDING_DELETION
        ? withState(
            enable ? KeyState.ENABLED : state.withoutDeletion(formerState), Optional.empty())
        : this;
  }

  boolean isExpired(Instant now) {
    return deletionAt.isPresent() && !now.isBefore(deletionAt.get());
  }

  /** Refuses a key that is disabled or scheduled for deletion. */
  void requireEnabled() throws KmsException {
    if (state.failure().isPresent()) {
      throw stateException(state.failure().get());
    }
  }

  private void requireNotPending() throws KmsException {
    if (state == KeyState.PENDING_DELETION) {
      throw stateException(FailureCode.KEY_PENDING_DELETION);
    }
  }

  /** Refuses accounts other than the owner. Every account may use the region's own keys. */
  void requireUsableBy(AccountId caller) throws KmsException {
    if (owner.isPresent() && !owner.get().equals(caller)) {
      throw foreignKeyException();
    }
  }

  /**
   * Throws unless the caller owns this key. Always throws for the region's built-in keys, which
   * have no owner.
   */
  void requireOwnedBy(AccountId caller) throws KmsException {
    if (!owner.equals(Optional.of(caller))) {
      throw foreignKeyException();
    }
  }

  KeyDescription describe(RegionId region) {
    return new KeyDescription(
        keyId,
        region,
        owner,
        state,
        version,
        description,
        createdAt,
        deletionAt,
        rotation,
        revision,
        formerState);
  }

  private LocalKey withState(KeyState newState, Optional<Instant> newDeletionAt) {
    return with(newState, newDeletionAt, description, rotation, changes);
  }

  /**
   * Returns a copy of this key with these fields replaced. Its version number is 1 plus the number
   * of rotations.
   */
  private LocalKey with(
      KeyState newState,
      Optional<Instant> newDeletionAt,
      String newDescription,
      Optional<KeyRotation> newRotation,
      List<TaskId> newChanges) {
    return with()
        .state(newState)
        .version(1 + newRotation.orElse(KeyRotation.NONE).madeAt().size())
        .description(newDescription)
        .deletionAt(newDeletionAt)
        .rotation(newRotation)
        .changes(newChanges)
        .build();
  }

  private LocalKey withRevisionAndFormerState(long newRevision, Optional<KeyState> newFormerState) {
    return with().revision(newRevision).formerState(newFormerState).build();
  }

  /**
   * Returns a copy of this key with the state, rotation interval and revision of {@code newer}. The
   * key versions are unchanged.
   */
  LocalKey withStateOf(KeyDescription newer) {
    KeyRotation newerRotation = newer.rotation().orElse(KeyRotation.NONE);
    KeyRotation mergedRotation =
        new KeyRotation(
            rotation.orElse(KeyRotation.NONE).madeAt(),
            newerRotation.intervalSeconds(),
            newerRotation.nextAt());
    return with(
            newer.state(),
            newer.deletionAt(),
            description,
            mergedRotation.equals(KeyRotation.NONE)
                ? Optional.empty()
                : Optional.of(mergedRotation),
            changes)
        .withRevisionAndFormerState(newer.revision(), newer.formerState());
  }

  /**
   * Returns a copy of this key with one more version for each of the creation times. Works even if
   * the key is not enabled.
   */
  LocalKey withVersionsAt(List<Instant> times, Instant now) {
    KeyRotation before = rotation.orElse(KeyRotation.NONE);
    List<Instant> versionTimes = new ArrayList<>(before.madeAt());
    versionTimes.addAll(times);
    KeyRotation newRotation =
        new KeyRotation(
            versionTimes, before.intervalSeconds(), before.intervalSeconds().map(now::plusSeconds));
    return with(state, deletionAt, description, Optional.of(newRotation), changes);
  }

  /**
   * Whether the key must be rotated automatically now. A rotation date too far in the future came
   * from a wrong clock, and also counts as due.
   */
  boolean isRotationDue(Instant now) {
    KeyRotation schedule = rotation.orElse(KeyRotation.NONE);
    Instant latestPlausible = now.plusSeconds(2 * schedule.intervalSeconds().orElse(0L));
    return canRotate()
        && schedule
            .nextAt()
            .filter(nextAt -> !now.isBefore(nextAt) || nextAt.isAfter(latestPlausible))
            .isPresent();
  }

  Instant madeAt(int number) {
    return number == 1 ? createdAt : rotation.orElseThrow().madeAt().get(number - 2);
  }

  boolean canRotate() {
    return state == KeyState.ENABLED && version < KeyRotation.MAX_VERSIONS;
  }

  /** Returns a copy of this key with a new version, which is used for all future encryption. */
  LocalKey rotated(Instant now) throws KmsException {
    requireEnabled();
    if (version >= KeyRotation.MAX_VERSIONS) {
      throw new IllegalArgumentException(
          "key %s must have at most %d versions".formatted(keyId, KeyRotation.MAX_VERSIONS));
    }
    return withVersionsAt(List.of(now), now);
  }

  LocalKey withRotationInterval(Optional<Long> seconds, Instant now) throws KmsException {
    requireNotPending();
    KeyRotation newRotation =
        new KeyRotation(
            rotation.orElse(KeyRotation.NONE).madeAt(), seconds, seconds.map(now::plusSeconds));
    return with(
        state,
        deletionAt,
        description,
        newRotation.equals(KeyRotation.NONE) ? Optional.empty() : Optional.of(newRotation),
        changes);
  }

  LocalKey withCheckedDescription(String text) throws KmsException {
    requireNotPending();
    return with(state, deletionAt, text, rotation, changes);
  }

  boolean hasApplied(TaskId task) {
    return changes.contains(task);
  }

  LocalKey changedBy(TaskId task) {
    List<TaskId> allChanges = new ArrayList<>(changes);
    allChanges.add(task);
    List<TaskId> recentChanges =
        allChanges.subList(
            Math.max(0, allChanges.size() - MAX_REMEMBERED_CHANGES), allChanges.size());
    return with(state, deletionAt, description, rotation, recentChanges)
        .withRevisionAndFormerState(revision + 1, formerState);
  }

  private KmsException foreignKeyException() {
    return new KmsException(
        FailureCode.KEY_FOREIGN, "key %s belongs to another account".formatted(keyId));
  }

  private KmsException stateException(FailureCode code) {
    return new KmsException(code, "key %s is %s".formatted(keyId, state.description()));
  }
}
