package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.sealift.model.SnapshotId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Map;
import java.util.Optional;

/**
 * The optional attributes of a snapshot, such as its description and tags. This record is deleted
 * with its snapshot.
 *
 * @param retentionDays how long the owner wants to keep the snapshot; empty means without limit
 */
@JsonTypeName("snapshot-profile")
@RecordBuilder
public record SnapshotAttributes(
    SnapshotId snapshotId,
    Optional<String> description,
    Optional<String> resourceGroup,
    Map<String, String> tags,
    Optional<Integer> retentionDays)
    implements Entity, SnapshotAttributesBuilder.With {
  public static final String KIND = "snapshot-profile/";

  public SnapshotAttributes {
    tags = Map.copyOf(tags);
  }

  public static SnapshotAttributes of(EntityLookup state, SnapshotId snapshotId) {
    return state
        .find(SnapshotAttributes.class, KIND + snapshotId)
        .orElseGet(() ->
            new SnapshotAttributes(
                snapshotId, Optional.empty(), Optional.empty(), Map.of(), Optional.empty()));
  }

  @Override
  public String key() {
    return KIND + snapshotId;
  }
}
