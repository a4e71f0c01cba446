package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;

/**
 * Prevents the reuse of version numbers that were assigned after the restored backup was made.
 * Holds the highest number of an image name that a site has proved to exist; new versions get
 * higher numbers. Unlike {@link ImageNameRecord#deletedUpTo}, it does not mark versions as deleted,
 * so they can still be recovered.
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
