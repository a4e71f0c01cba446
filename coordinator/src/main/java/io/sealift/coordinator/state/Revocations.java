package io.sealift.coordinator.state;

import io.sealift.model.RegionId;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.view.DecisionSequenceNumber;
import io.sealift.runtime.json.StrictJson;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A revocation list: either of access keys, or of one image name's withdrawn builds and removed
 * shares. Sites keep a signed copy, and send it back if the journal has lost records. When lists
 * are merged, the later entry for each object wins, so the order in which sites answer does not
 * matter.
 *
 * @param name the image name that the list is about; empty for the list of access keys
 * @param entries at most one for each access key, share or build, the newest first
 */
public record Revocations(Optional<ImageNameId> name, List<Entry> entries) implements Entity {
  public static final String KIND = "revocations/";

  /**
   * The maximum number of entries of each kind. It is small because sites download the whole list
   * after every change.
   */
  public static final int MAX_ENTRIES_PER_KIND = 64;

  /** The type of the revoked object. */
  public enum Kind {
    ACCESS_KEY,
    SHARE,
    BUILD
  }

  /**
   * The most recent revocation or reinstatement of one access key, share or build.
   *
   * @param id the id of the access key or share, or a hash of the build
   * @param build the withdrawn build and its version number; only for {@link Kind#BUILD}
   * @param revoked false if a later decision has lifted the revocation
   * @param recovery present if the journal had lost this revocation, and a site has brought it back
   */
  public record Entry(
      Kind kind,
      String id,
      Optional<ImageNameRecord.WithdrawnBuild> build,
      boolean revoked,
      DecisionSequenceNumber stamp,
      Optional<Recovery> recovery) {
    public Entry with(Optional<Recovery> newRecovery) {
      return new Entry(kind, id, build, revoked, stamp, newRecovery);
    }
  }

  /**
   * Records that a revocation was missing from the journal, and was recovered from a site's signed
   * revocation list.
   *
   * @param subject the revoked object's name, as {@code confirm-restore} shows it
   * @param journal identifies the restored journal by its {@link JournalRevision#journalEpoch}
   *     timestamp
   */
  public record Recovery(String subject, RegionId provedBy, long journal) {}

  public Revocations {
    entries = List.copyOf(entries);
  }

  public static Revocations of(EntityLookup state, Optional<ImageNameId> name) {
    Revocations emptyList = new Revocations(name, List.of());
    return state.find(Revocations.class, emptyList.key()).orElse(emptyList);
  }

  /** Returns all revocation lists: the one for access keys, and one for each image name. */
  public static List<Revocations> all(EntityLookup state) {
    return List.copyOf(state.all(Revocations.class, KIND));
  }

  /**
   * Returns the revocations that the journal had lost, and that were recovered from sites since the
   * last restore.
   */
  public Stream<Entry> recovered(EntityLookup state) {
    long journal = JournalRevision.journalEpoch(state);
    return entries.stream()
        .filter(entry -> entry.recovery.isPresent() && entry.recovery.get().journal == journal);
  }

  /** Returns a list with only the entries that were decided since the last restore. */
  public Revocations decidedSinceRestore(EntityLookup state) {
    long journal = JournalRevision.journalEpoch(state);
    return new Revocations(
        name, entries.stream().filter(entry -> entry.stamp.journal() == journal).toList());
  }

  @Override
  public String key() {
    return KIND + name.map(id -> "name/" + id).orElse("access-keys");
  }

  public Optional<Entry> find(Kind kind, String id) {
    return entries.stream().filter(entry -> entry.kind == kind && entry.id.equals(id)).findAny();
  }

  /**
   * Returns a copy with the entry added, replacing any entry for the same object. Beyond {@link
   * #MAX_ENTRIES_PER_KIND} entries of that kind, the oldest is evicted.
   */
  public Revocations with(Entry added) {
    List<Entry> updatedEntries = new ArrayList<>(entries);
    find(added.kind, added.id).ifPresent(updatedEntries::remove);
    updatedEntries.add(added);
    updatedEntries.sort(Comparator.comparing(Entry::stamp).reversed());
    updatedEntries.removeAll(
        updatedEntries.stream()
            .filter(entry -> entry.kind == added.kind)
            .skip(MAX_ENTRIES_PER_KIND)
            .toList());
    return new Revocations(name, updatedEntries);
  }

  /** Whether the list has reached its size limit, so that older entries may have been evicted. */
  public boolean mayHaveEvictedEntries() {
    return entries.size() >= MAX_ENTRIES_PER_KIND;
  }

  /**
   * Serializes the list as the JSON that sites store, omitting which site each entry was recovered
   * from.
   */
  public String text() {
    List<Entry> strippedEntries =
        entries.stream().map(entry -> entry.with(Optional.empty())).toList();
    return StrictJson.text(new Revocations(name, strippedEntries));
  }

  /** Parses the output of {@link #text}. Empty if this Sealift release cannot read it. */
  public static Optional<Revocations> parse(String text) {
    try {
      return Optional.of(
          JsonMessageCodec.decodePartially(
              text.getBytes(StandardCharsets.UTF_8), Revocations.class));
    } catch (MessageFormatException e) {
      return Optional.empty();
    }
  }
}
