package io.sealift.agent.kms.local;

import io.sealift.model.KeyId;
import io.sealift.protocol.message.DirectiveMessage.KeyKnown;
import io.sealift.protocol.message.DirectiveMessage.KeyRingAccepted;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyRingDifferences;
import io.sealift.protocol.message.KeyRingDifferences.MissingKey;
import io.sealift.protocol.message.KeyRotation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The state of the key ring according to the journal, with methods to compare and reconcile the
 * actual ring.
 *
 * <p>Changes reach the ring before they reach the journal. So a freshly read ring that lacks keys
 * or versions known to the journal must have been restored from a backup.
 */
record ExpectedKeyRing(KeyRingAccepted accepted, List<KeyKnown> keys) {
  boolean accepts(KeyRing ring) {
    return accepted.ringId().equals(Optional.of(ring.ringId()));
  }

  /**
   * Returns the key versions that the journal knows but the ring lacks, except those already
   * declared lost.
   */
  List<MissingKey> missingKeys(KeyRing ring) {
    List<MissingKey> missing = new ArrayList<>();
    for (KeyKnown journalKey : keys) {
      List<Integer> versions =
          ring.missingVersions(journalKey.description()).stream()
              .filter(version -> !journalKey.lostVersions().contains(version))
              .toList();
      if (!versions.isEmpty()) {
        missing.add(new MissingKey(journalKey.description().keyId(), versions));
      }
    }
    return missing;
  }

  KeyRingDifferences differences(KeyRing ring) {
    if (!accepts(ring)) {
      return new KeyRingDifferences(
          ring.ringId(), List.of(), List.of(), builtInKeys(ring).toList());
    }
    Stream<KeyDescription> newerKeys =
        keys.stream()
            .map(KeyKnown::description)
            .flatMap(journalKey ->
                ring
                    .find(journalKey.keyId())
                    .map(entry -> entry.key().describe(ring.region()))
                    .filter(ringKey ->
                        ringKey.revision() > journalKey.revision()
                            || ringKey.version() > journalKey.version())
                    .stream());
    // Find the keys that the ring has destroyed without the journal knowing it yet. The journal
    // records a destruction by marking all versions of the key as lost.
    List<KeyId> destroyed =
        Stream.concat(
                keys.stream()
                    .filter(journalKey ->
                        journalKey.lostVersions().size() < journalKey.description().version())
                    .map(journalKey -> journalKey.description().keyId()),
                accepted.needed().stream())
            .distinct()
            .filter(id -> ring.find(id).isEmpty() && ring.destroyed().contains(id))
            .toList();
    Stream<KeyDescription> neededKeys =
        accepted.needed().stream()
            .filter(id ->
                keys.stream().noneMatch(journalKey -> journalKey.description().keyId().equals(id)))
            .flatMap(id -> ring.find(id).stream())
            .map(entry -> entry.key().describe(ring.region()));
    return new KeyRingDifferences(
        ring.ringId(),
        missingKeys(ring),
        destroyed,
        Stream.concat(builtInKeys(ring), Stream.concat(neededKeys, newerKeys)).toList());
  }

  private static Stream<KeyDescription> builtInKeys(KeyRing ring) {
    return ring.keys().stream()
        .map(KeyRing.Entry::key)
        .filter(key -> key.owner().isEmpty())
        .map(key -> key.describe(ring.region()));
  }

  /** Returns the ring, updated with the key states that are newer in the journal. */
  KeyRing withStates(KeyRing ring) {
    KeyRing updatedRing = ring;
    for (KeyKnown journalKey : keys) {
      KeyDescription journalDescription = journalKey.description();
      Optional<KeyRing.Entry> entry = ring.find(journalDescription.keyId());
      if (entry.isPresent() && isBehind(entry.get().key(), journalDescription)) {
        LocalKey key = entry.get().key();
        updatedRing =
            updatedRing.with(
                new KeyRing.Entry(
                    key.withStateOf(journalDescription.reconciledWith(key.describe(ring.region()))),
                    entry.get().material(),
                    entry.get().forks()));
      }
    }
    return updatedRing;
  }

  private static boolean isBehind(LocalKey key, KeyDescription journalKey) {
    return key.revision() < journalKey.revision()
        || (key.revision() == journalKey.revision() && !hasSameState(key, journalKey));
  }

  private static boolean hasSameState(LocalKey key, KeyDescription journalKey) {
    return key.revision() == journalKey.revision()
        && key.state() == journalKey.state()
        && key.deletionAt().equals(journalKey.deletionAt())
        && key.formerState().equals(journalKey.formerState());
  }

  /**
   * Returns the ring without the keys for which the scheduled deletion time has passed. The journal
   * must show the same deletion, because a ring from a backup may hold one that was cancelled.
   *
   * @param timeLowerBound a lower bound of the current time
   */
  KeyRing withoutExpired(KeyRing ring, Instant timeLowerBound) {
    KeyRing updatedRing = ring;
    for (KeyKnown journalKey : accepted.mayDestroy() ? keys : List.<KeyKnown>of()) {
      KeyId id = journalKey.description().keyId();
      if (ring.find(id)
          .map(KeyRing.Entry::key)
          .filter(
              key -> key.isExpired(timeLowerBound) && hasSameState(key, journalKey.description()))
          .isPresent()) {
        updatedRing = updatedRing.withDestroyed(id);
      }
    }
    return updatedRing;
  }

  /**
   * Returns the ring with a fresh version added to each key whose newest version the journal has
   * declared lost. Lost versions stay as placeholders without key material, so that their numbers
   * are not reused.
   */
  KeyRing withSuccessors(KeyRing ring, Instant now, Supplier<byte[]> newMaterial) {
    KeyRing updatedRing = ring;
    for (KeyKnown journalKey : keys) {
      KeyDescription journalDescription = journalKey.description();
      Optional<KeyRing.Entry> entry = ring.find(journalDescription.keyId());
      int targetVersion = Math.min(journalDescription.version() + 1, KeyRotation.MAX_VERSIONS);
      if (journalKey.lostVersions().contains(journalDescription.version())
          && entry.isPresent()
          && entry.get().key().version() < targetVersion) {
        LocalKey key = entry.get().key();
        List<Instant> versionTimes =
            new ArrayList<>(
                journalDescription
                    .versionTimes()
                    .subList(key.version(), journalDescription.version()));
        List<byte[]> material = new ArrayList<>(entry.get().material());
        material.addAll(Collections.nCopies(versionTimes.size(), new byte[0]));
        if (targetVersion > journalDescription.version()) {
          versionTimes.add(now);
          material.add(newMaterial.get());
        }
        updatedRing =
            updatedRing.with(
                new KeyRing.Entry(
                    key.withVersionsAt(versionTimes, now), material, entry.get().forks()));
      }
    }
    return updatedRing;
  }
}
