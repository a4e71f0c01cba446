package io.sealift.coordinator.job;

/** Numbers of things in messages. */
final class Counted {
  private Counted() {}

  /** For example {@code 1 image} or {@code 2 images}. */
  static String of(long number, String one, String many) {
    return number + " " + (number == 1 ? one : many);
  }
}
