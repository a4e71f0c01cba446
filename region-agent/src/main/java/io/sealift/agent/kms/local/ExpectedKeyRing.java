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
  List<MissingKey> missing(KeyRing ring) {
    List<MissingKey> missing = new ArrayList<>();
    for (KeyKnown known : keys) {
      List<Integer> versions =
          ring.lacking(known.description()).stream()
              .filter(version -> !known.lostVersions().contains(version))
              .toList();
      if (!versions.isEmpty()) {
        missing.add(new MissingKey(known.description().keyId(), versions));
      }
    }
    return missing;
  }

  KeyRingDifferences findings(KeyRing ring) {
    if (!accepts(ring)) {
      return new KeyRingDifferences(ring.ringId(), List.of(), List.of(), ownKeys(ring).toList());
    }
    Stream<KeyDescription> newer =
        keys.stream()
            .map(KeyKnown::description)
            .flatMap(
                known ->
                    ring
                        .find(known.keyId())
                        .map(entry -> entry.key().describe(ring.region()))
                        .filter(
                            own ->
                                own.revision() > known.revision()
                                    || own.version() > known.version())
                        .stream());
    // Find the keys that the ring has destroyed without the journal knowing it yet. The journal
    // records a destruction by marking all versions of the key as lost.
    List<KeyId> destroyed =
        Stream.concat(
                keys.stream()
                    .filter(known -> known.lostVersions().size() < known.description().version())
                    .map(known -> known.description().keyId()),
                accepted.needed().stream())
            .distinct()
            .filter(id -> ring.find(id).isEmpty() && ring.destroyed().contains(id))
            .toList();
    Stream<KeyDescription> found =
        accepted.needed().stream()
            .filter(id -> keys.stream().noneMatch(known -> known.description().keyId().equals(id)))
            .flatMap(id -> ring.find(id).stream())
            .map(entry -> entry.key().describe(ring.region()));
    return new KeyRingDifferences(
        ring.ringId(),
        missing(ring),
        destroyed,
        Stream.concat(ownKeys(ring), Stream.concat(found, newer)).toList());
  }

  private static Stream<KeyDescription> ownKeys(KeyRing ring) {
    return ring.keys().stream()
        .map(KeyRing.Entry::key)
        .filter(key -> key.owner().isEmpty())
        .map(key -> key.describe(ring.region()));
  }

  /** Returns the ring, updated with the key states that are newer in the journal. */
  KeyRing withStates(KeyRing ring) {
    KeyRing changed = ring;
    for (KeyKnown known : keys) {
      KeyDescription theirs = known.description();
      Optional<KeyRing.Entry> entry = ring.find(theirs.keyId());
      if (entry.isPresent() && isBehind(entry.get().key(), theirs)) {
        LocalKey key = entry.get().key();
        changed =
            changed.with(
                new KeyRing.Entry(
                    key.following(theirs.reconciledWith(key.describe(ring.region()))),
                    entry.get().material()));
      }
    }
    return changed;
  }

  private static boolean isBehind(LocalKey key, KeyDescription known) {
    return key.revision() < known.revision()
        || (key.revision() == known.revision() && !agrees(key, known));
  }

  private static boolean agrees(LocalKey key, KeyDescription known) {
    return key.revision() == known.revision()
        && key.state() == known.state()
        && key.deletionAt().equals(known.deletionAt());
  }

  /**
   * Returns the ring without the keys for which the scheduled deletion time has passed. The journal
   * must show the same deletion, because a ring from a backup may hold one that was cancelled.
   *
   * @param certain a lower bound of the current time
   */
  KeyRing withoutExpired(KeyRing ring, Instant certain) {
    KeyRing changed = ring;
    for (KeyKnown known : accepted.mayDestroy() ? keys : List.<KeyKnown>of()) {
      KeyId id = known.description().keyId();
      if (ring.find(id)
          .map(KeyRing.Entry::key)
          .filter(key -> key.isExpired(certain) && agrees(key, known.description()))
          .isPresent()) {
        changed = changed.destroying(id);
      }
    }
    return changed;
  }

  /**
   * Returns the ring with a fresh version added to each key whose newest version the journal has
   * declared lost. Lost versions stay as placeholders without key material, so that their numbers
   * are not reused.
   */
  KeyRing withSuccessors(KeyRing ring, Instant now, Supplier<byte[]> newMaterial) {
    KeyRing changed = ring;
    for (KeyKnown known : keys) {
      KeyDescription theirs = known.description();
      Optional<KeyRing.Entry> entry = ring.find(theirs.keyId());
      int wanted = Math.min(theirs.version() + 1, KeyRotation.MAX_VERSIONS);
      if (known.lostVersions().contains(theirs.version())
          && entry.isPresent()
          && entry.get().key().version() < wanted) {
        LocalKey key = entry.get().key();
        List<Instant> times =
            new ArrayList<>(theirs.versionTimes().subList(key.version(), theirs.version()));
        List<byte[]> material = new ArrayList<>(entry.get().material());
        material.addAll(Collections.nCopies(times.size(), new byte[0]));
        if (wanted > theirs.version()) {
          times.add(now);
          material.add(newMaterial.get());
        }
        changed = changed.with(new KeyRing.Entry(key.withVersionsAt(times, now), material));
      }
    }
    return changed;
  }
}
