package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;

/**
 * The highest version number of a name that a site has proved to be used after a restore. It is no
 * part of {@link NameRecord#deletedUpTo}, because versions up to this number may still come back.
 */
@JsonTypeName("used-number")
public record HighestUsedVersion(ImageNameId id, int number) implements Entity {
  public static final String KIND = "used-number/";

  @Override
  public String key() {
    return KIND + id;
  }

  /** Returns the highest version number that a site has proved for the name; 0 if there is none. */
  public static int of(Entities state, ImageNameId id) {
    return state
        .find(HighestUsedVersion.class, KIND + id)
        .map(HighestUsedVersion::number)
        .orElse(0);
  }
}
