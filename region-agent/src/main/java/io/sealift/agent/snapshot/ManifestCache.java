package io.sealift.agent.snapshot;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.sealift.agent.envelope.Manifest;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.model.SnapshotId;
import io.sealift.runtime.schedule.Time;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * The manifests that were used last. A manifest never changes, so a cached one is correct unless
 * its snapshot was deleted. After a restore, the old journal's copy can create a deleted snapshot
 * again, with another manifest. Safe for use by many threads.
 */
public final class ManifestCache {
  /**
   * The cache's capacity, in segments. The largest disk has 32,768 segments. Each needs about 450
   * bytes.
   */
  private static final int MAX_SEGMENTS = 40_000;

  /** A cached manifest. The hashes are present only if it was verified. */
  record Entry(Manifest manifest, Optional<DiskHashes> hashes) {}

  final Time time;
  private final Cache<SnapshotId, Entry> entries;

  public ManifestCache(Time time) {
    this.time = time;
    this.entries = ManifestCache.<SnapshotId, Entry>boundedBuilder(time, Entry::manifest).build();
  }

  /**
   * Returns a cache builder for values that each hold a manifest. It limits the total number of
   * segments, and expires unused entries after a minute.
   */
  public static <K, V> Caffeine<K, V> boundedBuilder(Time time, Function<V, Manifest> manifestOf) {
    return Caffeine.newBuilder()
        .ticker(time::nanoTime)
        .executor(Runnable::run)
        // Expire unused entries, or Caffeine's frequency-based eviction could keep a finished
        // copy's manifest instead of a new one.
        .expireAfterAccess(Duration.ofMinutes(1))
        .maximumWeight(MAX_SEGMENTS)
        .weigher((key, value) -> 1 + manifestOf.apply(value).segments().size());
  }

  /** Returns the snapshot's cached manifest, which has not necessarily been authenticated. */
  Optional<Manifest> getUnverified(SnapshotId snapshot) {
    return Optional.ofNullable(entries.getIfPresent(snapshot)).map(Entry::manifest);
  }

  /** Returns a manifest that was authenticated before. */
  Optional<Entry> getVerified(SnapshotId snapshot) {
    return Optional.ofNullable(entries.getIfPresent(snapshot))
        .filter(entry -> entry.hashes().isPresent());
  }

  void remove(SnapshotId snapshot) {
    entries.invalidate(snapshot);
  }

  void putUnverified(Manifest manifest) {
    entries.put(manifest.snapshotId(), new Entry(manifest, Optional.empty()));
  }

  void putVerified(Manifest manifest, DiskHashes hashes) {
    entries.put(manifest.snapshotId(), new Entry(manifest, Optional.of(hashes)));
  }
}
