package io.sealift.protocol.message;

import io.sealift.model.AccountId;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Describes a key, without the key itself. {@code owner} is empty for the region's own keys.
 *
 * @param version the newest version, from 1. Only the newest version encrypts, but all versions
 *     decrypt
 * @param rotation absent for a key with one version and no automatic rotation
 * @param revision counts the changes of the key, from 0. It tells whether the journal or the key
 *     ring is older. An automatic rotation does not count
 * @param formerState the state before the deletion was scheduled. Absent if no deletion is
 *     scheduled, or if that state is unknown
 */
@RecordBuilder
public record KeyDescription(
    KeyId keyId,
    RegionId region,
    Optional<AccountId> owner,
    KeyState state,
    int version,
    String description,
    Instant createdAt,
    Optional<Instant> deletionAt,
    Optional<KeyRotation> rotation,
    long revision,
    Optional<KeyState> formerState)
    implements KeyDescriptionBuilder.With {
  public static final int MAX_DESCRIPTION_LENGTH = 8_192;

  public KeyDescription {
    description = TextSanitizer.of(description, MAX_DESCRIPTION_LENGTH);
    formerState = state == KeyState.PENDING_DELETION ? formerState : Optional.empty();
  }

  /** Describes a key without a former state. */
  @SuppressWarnings("checkstyle:ParameterNumber") // The record's components.
  public KeyDescription(
      KeyId keyId,
      RegionId region,
      Optional<AccountId> owner,
      KeyState state,
      int version,
      String description,
      Instant createdAt,
      Optional<Instant> deletionAt,
      Optional<KeyRotation> rotation,
      long revision) {
    this(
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
        Optional.empty());
  }

  /** Returns the state that the key has once a scheduled deletion is cancelled. */
  public KeyState stateWithoutDeletion() {
    return state.withoutDeletion(formerState);
  }

  /**
   * Returns this description with the key versions of {@code other}, if {@code other} lists more
   * versions.
   */
  public KeyDescription withVersionsOf(KeyDescription other) {
    return other.version <= version ? this : withRotationOf(other);
  }

  /** Returns the same key with the versions and the rotation interval of {@code other}. */
  public KeyDescription withRotationOf(KeyDescription other) {
    return withVersion(other.version).withRotation(other.rotation);
  }

  /**
   * Returns a copy in which a scheduled deletion is postponed to this time, if it was due earlier.
   */
  public KeyDescription notDeletedBefore(Instant time) {
    return deletionAt.filter(time::isAfter).isEmpty()
        ? this
        : withDeletionAt(Optional.of(time)).withRevision(revision + 1);
  }

  /**
   * Merges this description with an older one from a backup, so that the key is enabled only if
   * both say so. If only the backup shows the key as disabled or scheduled for deletion, the result
   * is disabled, with no deletion scheduled. Likewise, a cancelled deletion enables the key only if
   * both say so.
   */
  public KeyDescription reconciledWith(KeyDescription older) {
    if (formerState.equals(Optional.of(KeyState.ENABLED))
        && older.stateWithoutDeletion() != KeyState.ENABLED) {
      return withFormerState(Optional.of(KeyState.DISABLED)).withRevision(revision + 1);
    }
    return state != KeyState.ENABLED || older.state == KeyState.ENABLED
        ? this
        : withState(KeyState.DISABLED).withDeletionAt(Optional.empty()).withRevision(revision + 1);
  }

  /**
   * Returns when each version of the key was created, oldest first. If two key rings each created a
   * version with the same number, the times show that these versions differ.
   */
  public List<Instant> versionTimes() {
    return Stream.concat(Stream.of(createdAt), rotation.orElse(KeyRotation.NONE).madeAt().stream())
        .toList();
  }
}
