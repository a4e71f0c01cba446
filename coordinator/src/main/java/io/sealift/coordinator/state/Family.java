package io.sealift.coordinator.state;

import java.util.Optional;

/**
 * The facts about a family that its images do not hold. Most families have no record. The record of
 * a name is never removed, so that no number is given twice.
 *
 * @param deletedUpTo the highest number that was deleted while it was the newest; 0 if there is
 *     none
 */
public record Family(FamilyId id, int deletedUpTo, Optional<ReplicationRule> rule)
    implements Entity {

  public static final String KIND = "family/";

  public static Family of(ClusterState state, FamilyId id) {
    return state.find(Family.class, KIND + id).orElseGet(() -> new Family(id, 0, Optional.empty()));
  }

  @Override
  public String key() {
    return KIND + id;
  }

  public Family with(Optional<ReplicationRule> other) {
    return new Family(id, deletedUpTo, other);
  }
}
