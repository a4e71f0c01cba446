package io.sealift.model;

/** Formats a count with the singular or plural of its noun. */
public final class Plurals {
  private Plurals() {}

  /** Formats a count with a regular noun, for example {@code 1 image} or {@code 2 images}. */
  public static String of(long number, String one) {
    return of(number, one, one + "s");
  }

  /** Formats a count of a noun with an irregular plural. */
  public static String of(long number, String one, String many) {
    return number + " " + (number == 1 ? one : many);
  }
}
