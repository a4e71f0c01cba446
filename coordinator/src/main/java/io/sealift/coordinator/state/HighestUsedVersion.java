package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;

/**
 * The highest version number of an image name that a site has proved to be in use after a restore.
 * New versions get higher numbers. It is separate from {@link ImageNameRecord#deletedUpTo}, because
 * these versions were not deleted, and may still be recovered.
 */
@JsonTypeName("used-number")
public record HighestUsedVersion(ImageNameId id, int number) implements Entity {
  public static final String KIND = "used-number/";

  @Override
  public String key() {
    return KIND + id;
  }

  /**
   * Returns the name's highest version number that a site has proved to be in use after a restore;
   * 0 if there is none.
   */
  public static int of(EntityLookup state, ImageNameId id) {
    return state
        .find(HighestUsedVersion.class, KIND + id)
        .map(HighestUsedVersion::number)
        .orElse(0);
  }
}
