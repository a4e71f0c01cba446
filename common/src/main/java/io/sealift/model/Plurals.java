package io.sealift.model;

/** Formats a count with the singular or plural of its noun. */
public final class Plurals {
  private Plurals() {}

  /** Formats a count with a regular noun, for example {@code 1 image} or {@code 2 images}. */
  public static String of(long count, String singular) {
    return of(count, singular, singular + "s");
  }

  /** Formats a count of a noun with an irregular plural. */
  public static String of(long count, String singular, String plural) {
    return count + " " + (count == 1 ? singular : plural);
  }
}
