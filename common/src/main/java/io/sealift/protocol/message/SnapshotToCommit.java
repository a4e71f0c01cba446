package io.sealift.protocol.message;

import java.util.List;

/**
 * One snapshot to commit: its plan, its key, and the file of each segment that holds data, in
 * ascending order.
 *
 * @param catalog the catalogue entry to store in the manifest
 */
public record SnapshotToCommit(
    SnapshotPlan plan,
    PreparedSnapshot prepared,
    List<SegmentToCommit> segments,
    SerializedCatalogEntry catalog) {
  public SnapshotToCommit {
    segments = List.copyOf(segments);
  }
}
