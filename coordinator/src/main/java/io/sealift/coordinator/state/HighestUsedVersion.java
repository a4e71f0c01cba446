package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;

/**
 * The highest version number known to be in use for an image name, based on proof from a site after
 * a restore. New versions get higher numbers. Unlike {@link ImageNameRecord#deletedUpTo}, it covers
 * versions that were not deleted and may still be recovered.
 */
@JsonTypeName("used-number")
public record HighestUsedVersion(ImageNameId id, int number) implements Entity {
  public static final String KIND = "used-number/";

  @Override
  public String key() {
    return KIND + id;
  }

  /**
   * Returns the highest version number of this image name that is known to be in use, based on
   * proof from the sites after a restore. Returns 0 if there is none.
   */
  public static int of(EntityLookup state, ImageNameId id) {
    return state
        .find(HighestUsedVersion.class, KIND + id)
        .map(HighestUsedVersion::number)
        .orElse(0);
  }
}
