package io.sealift.coordinator.state;

/**
 * The highest version number of a name that a site has proved to be used after a restore. It is no
 * part of {@link NameRecord#deletedUpTo}, because versions up to this number may still come back.
 */
public record UsedNumber(NameId id, int number) implements Entity {
  public static final String KIND = "used-number/";

  @Override
  public String key() {
    return KIND + id;
  }

  /** Returns the highest version number that a site has proved for the name; 0 if there is none. */
  public static int of(Entities state, NameId id) {
    return state.find(UsedNumber.class, KIND + id).map(UsedNumber::number).orElse(0);
  }
}
