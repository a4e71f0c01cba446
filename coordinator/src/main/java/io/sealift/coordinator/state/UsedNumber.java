package io.sealift.coordinator.state;

/**
 * The highest number of a name that a site has proved to be used after a restore. It is no part of
 * {@link NameRecord#deletedUpTo}, because versions up to this number may still come back.
 */
public record UsedNumber(NameId id, int number) implements Entity {
  public static final String KIND = "used-number/";

  @Override
  public String key() {
    return KIND + id;
  }

  /** Returns 0 if no site has proved a number. */
  public static int of(Entities state, NameId id) {
    return state.find(UsedNumber.class, KIND + id).map(UsedNumber::number).orElse(0);
  }
}
