package io.sealift.coordinator.state;

import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.model.digest.Hashes;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Marks a journal that was restored from a backup, that has lost decisions, or that got images from
 * a rebuild. The record is removed when all regions are compared and an administrator has confirmed
 * the restore.
 *
 * @param at the time of the restore
 * @param compared the regions that were compared with their stores and key rings since then
 * @param confirmed whether an administrator has confirmed the restore
 * @param highestVersion the highest version number of any image in the backup; 0 if there is none
 * @param loss one sentence for users, present if the head office has detected that journal records
 *     were lost
 * @param witnesses the regions that have reported their {@link Revocations}; absent if none has
 */
@RecordBuilder
public record Restore(
    Instant at,
    List<RegionId> compared,
    boolean confirmed,
    int highestVersion,
    Optional<String> loss,
    Optional<List<RegionId>> witnesses)
    implements Entity, RestoreBuilder.With {
  public static final String KEY = "engine/restore";

  /**
   * The message for work that waits because its region's store has not been compared with the
   * restored journal yet.
   */
  public static final String AWAITING_COMPARISON_MESSAGE =
      "the region has not reported its images since the restore";

  public Restore {
    compared = List.copyOf(compared);
  }

  /**
   * Creates the record of a new restore, before any region has reported its {@link Revocations}.
   */
  public Restore(
      Instant at,
      List<RegionId> compared,
      boolean confirmed,
      int highestVersion,
      Optional<String> loss) {
    this(at, compared, confirmed, highestVersion, loss, Optional.empty());
  }

  @Override
  public String key() {
    return KEY;
  }

  public static Optional<Restore> of(EntityLookup state) {
    return state.find(Restore.class, KEY);
  }

  /**
   * Whether the region's store has not been compared with the journal since a restore. Until then,
   * no work starts in the region, and nothing is deleted there.
   */
  public static boolean awaitsComparison(EntityLookup state, RegionId region) {
    return of(state).filter(restore -> !restore.compared.contains(region)).isPresent();
  }

  /**
   * Whether a restore is waiting for an administrator's confirmation. Until then, key destruction
   * is paused, as are releases and deletions by replication rules.
   */
  public static boolean isUnconfirmed(EntityLookup state) {
    return of(state).filter(restore -> !restore.confirmed).isPresent();
  }

  /**
   * Returns the id of the operation that compares the region's store with the journal after this
   * restore. All coordinators derive the same id.
   */
  public CopyJobId comparisonOperationId(RegionId region) {
    String hash = Hashes.sha256Hex((at + "/" + region).getBytes(StandardCharsets.UTF_8));
    return new CopyJobId(CopyJobId.PREFIX + hash.substring(0, 20));
  }

  public Restore plusCompared(RegionId region) {
    return withCompared(Stream.concat(compared.stream(), Stream.of(region)).toList());
  }

  public Restore plusWitness(RegionId region) {
    return withWitnesses(
        Optional.of(
            Stream.concat(witnesses.orElse(List.of()).stream(), Stream.of(region))
                .distinct()
                .toList()));
  }

  /**
   * Returns a description of the detected loss of journal records. Empty if there was no loss, or
   * if an administrator has confirmed the restore.
   */
  public static Optional<String> unconfirmedLoss(EntityLookup state) {
    return of(state).filter(restore -> !restore.confirmed).flatMap(Restore::loss);
  }

  /**
   * Returns the timestamp for a new restore: {@code now}, but always later than {@code
   * journalEpoch}, the previous journal's creation time in epoch milliseconds. Sites and hosts
   * order journals by this timestamp, so it must increase even if a clock was wrong.
   */
  public static Instant timeAfter(long journalEpoch, Instant now) {
    return now.toEpochMilli() > journalEpoch ? now : Instant.ofEpochMilli(journalEpoch + 1);
  }
}
