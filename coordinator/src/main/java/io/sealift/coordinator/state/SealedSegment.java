package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.SegmentReceipt;

/**
 * A finished segment of a snapshot that is being created. If several attempts wrote the segment,
 * the receipt identifies the accepted file. This record is removed once the snapshot's manifest is
 * durable and lists that file.
 *
 * @param transferredBytes how many bytes the region received for the segment; the rest came from an
 *     older version of the disk
 */
@JsonTypeName("segment")
public record SealedSegment(SnapshotId snapshotId, SegmentReceipt receipt, long transferredBytes)
    implements Entity {
  public static final String KIND = "segment/";

  @Override
  public String key() {
    return key(snapshotId, receipt.segment());
  }

  public static String key(SnapshotId snapshotId, int segment) {
    return KIND + snapshotId + "/" + segment;
  }
}
