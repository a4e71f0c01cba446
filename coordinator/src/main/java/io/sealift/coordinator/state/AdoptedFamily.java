package io.sealift.coordinator.state;

/**
 * An administrator has adopted unsigned entries of this family. So a rebuild also accepts the
 * unsigned copies of its versions in other regions.
 *
 * @param upTo the highest adopted number. Later versions have signed entries
 */
public record AdoptedFamily(FamilyId id, int upTo) implements Entity {
  public static final String KIND = "adopted-family/";

  /** Returns the highest adopted number; 0 if there is none. */
  public static int highest(ClusterState state, FamilyId id) {
    return state.find(AdoptedFamily.class, KIND + id).map(AdoptedFamily::upTo).orElse(0);
  }

  @Override
  public String key() {
    return KIND + id;
  }
}
