package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;

/**
 * A snapshot to be deleted from its region's store. The record is removed once the agents confirm
 * the deletion.
 *
 * @param unfinished whether the journal never asked for its manifest. If the store has a manifest
 *     nevertheless, the journal was rolled back, and agents keep the files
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
