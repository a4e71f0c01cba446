package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;

/**
 * A snapshot to be deleted from its region's store. The record is removed once the agents confirm
 * the deletion.
 *
 * @param unfinished true if, according to the journal, the snapshot was never committed. If agents
 *     find a manifest anyway, the journal was rolled back, and they keep the files
 */
@JsonTypeName("garbage")
public record PendingSnapshotDeletion(RegionId region, SnapshotId snapshotId, boolean unfinished)
    implements Entity {
  public static final String KIND = "garbage/";

  @Override
  public String key() {
    return key(snapshotId);
  }

  public static String key(SnapshotId snapshotId) {
    return KIND + snapshotId;
  }
}
