package io.sealift.coordinator.state.index;

import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.EntityLookup;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds a region's available snapshots that equal a disk (same digest) or resemble it (their
 * sketches share a sampled value). Results are capped, so search time does not grow with the number
 * of snapshots.
 */
public final class SnapshotSimilarityIndex {
  /**
   * How many samples of a sketch are indexed: enough to find a disk that shares a fifth of its
   * data, in 97 of 100 cases.
   */
  private static final int INDEXED_SAMPLES = 32;

  /**
   * The maximum number of snapshots, newest first, that a search returns for each sketch sample.
   * Older snapshots are still found through samples that few snapshots share.
   */
  private static final int MAX_RESULTS_PER_SAMPLE = 8;

  private static final int MAX_RESULTS_PER_DIGEST = 100;

  private record SketchSampleKey(AccountId account, RegionId region, int number, int value) {}

  /** The index key of a region's snapshots with one digest. An empty account means all accounts. */
  private record DigestKey(Optional<AccountId> account, RegionId region, DiskDigest digest) {}

  private record Entry(Instant createdAt, SnapshotId id) implements Comparable<Entry> {
    @Override
    public int compareTo(Entry other) {
      int byAge = createdAt.compareTo(other.createdAt);
      return byAge == 0 ? id.compareTo(other.id) : byAge;
    }
  }

  private final EntityLookup state;
  private final Map<Record, Set<Entry>> entriesByKey = new HashMap<>();

  SnapshotSimilarityIndex(EntityLookup state) {
    this.state = state;
  }

  void onChange(@Nullable Entity before, @Nullable Entity after) {
    forEachKey(before, (key, entry) -> SetMultimaps.removeAdded(entriesByKey, key, entry));
    forEachKey(after, (key, entry) -> SetMultimaps.add(entriesByKey, key, entry));
  }

  private static void forEachKey(@Nullable Entity entity, BiConsumer<Record, Entry> action) {
    if (entity instanceof Snapshot disk && disk.status() == Snapshot.Status.AVAILABLE) {
      Entry entry = new Entry(disk.createdAt(), disk.snapshotId());
      Stream.concat(
              digestKeys(disk.account(), disk.region(), disk),
              sampleKeys(disk.account(), disk.region(), disk))
          .forEach(key -> action.accept(key, entry));
    }
  }

  private static Stream<Record> digestKeys(AccountId account, RegionId region, Snapshot disk) {
    return Stream.of(
        new DigestKey(Optional.of(account), region, disk.digest()),
        new DigestKey(Optional.empty(), region, disk.digest()));
  }

  private static Stream<Record> sampleKeys(AccountId account, RegionId region, Snapshot disk) {
    return disk.sketch().stream()
        .flatMap(sketch ->
            IntStream.range(0, INDEXED_SAMPLES)
                .filter(number -> sketch.sample(number) != 0)
                .mapToObj(
                    number -> new SketchSampleKey(account, region, number, sketch.sample(number))));
  }

  /**
   * Returns snapshots in the region that have the disk's digest: first the account's own, then
   * those of other accounts.
   */
  public Stream<Snapshot> equalIn(AccountId account, RegionId region, Snapshot disk) {
    return newest(digestKeys(account, region, disk), MAX_RESULTS_PER_DIGEST);
  }

  /**
   * Returns the account's snapshots in the region that are probably similar to the disk, because
   * their sketches have a sample in common.
   */
  public Stream<Snapshot> similarIn(AccountId account, RegionId region, Snapshot disk) {
    return newest(sampleKeys(account, region, disk), MAX_RESULTS_PER_SAMPLE);
  }

  private Stream<Snapshot> newest(Stream<Record> keys, int maxPerKey) {
    return keys.flatMap(key -> SetMultimaps.descending(entriesByKey, key).limit(maxPerKey))
        .distinct()
        .flatMap(entry -> state.snapshot(entry.id()).stream());
  }
}
