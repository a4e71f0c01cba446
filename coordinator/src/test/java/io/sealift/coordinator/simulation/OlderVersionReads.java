package io.sealift.coordinator.simulation;

import io.sealift.model.DataKeyId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.SegmentFileName;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/** Reads segments of older versions, as agents do. */
final class OlderVersionReads {
  /** The result of one read. Only an equal segment is not transferred. */
  enum Result {
    EQUAL,
    CHANGED,
    DELETED,
    UNUSABLE_KEY
  }

  private final Cluster cluster;

  /** The results so far. */
  final Set<Result> seen = EnumSet.noneOf(Result.class);

  OlderVersionReads(Cluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Returns the plain text of the older version's segment if it equals the wanted segment: both
   * have the same digest under the same key.
   */
  Optional<String> equal(
      SimulatedRegion region, SnapshotId older, int segment, SimulatedStore.Content wanted) {
    Optional<SimulatedStore.Directory> directory =
        Optional.ofNullable(region.store.directories.get(older))
            .filter(found -> found.manifest.isPresent());
    if (directory.isEmpty()) {
      seen.add(Result.DELETED);
      return Optional.empty();
    }
    DataKeyId key;
    try {
      key = region.keys.unwrap(cluster.prepared(older).wrappedKey());
    } catch (SimulatedFailure e) {
      seen.add(Result.UNUSABLE_KEY);
      return Optional.empty();
    }
    Optional<SegmentFileName> file = directory.get().manifest.orElseThrow().segment(segment);
    Optional<String> equal =
        file.map(directory.get().files::get)
            .filter(content -> content.complete() && content.dataKey().equals(key))
            .map(SimulatedStore.Content::plain)
            .filter(plain -> wanted.withPlain(plain).digest().equals(wanted.digest()));
    seen.add(equal.isPresent() ? Result.EQUAL : Result.CHANGED);
    return equal;
  }
}
