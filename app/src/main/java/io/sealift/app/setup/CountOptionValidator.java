package io.sealift.app.setup;

import io.sealift.client.report.CommandFailure;

/** Checks that a numeric option is between 1 and a given limit. */
final class CountOptionValidator {
  private CountOptionValidator() {}

  /** Refuses a value below 1 or above the limit. */
  static void requireUpTo(int max, String option, int value) throws CommandFailure {
    if (value < 1 || value > max) {
      throw CommandFailure.usage("%s: must be 1 to %d, not %d".formatted(option, max, value));
    }
  }
}
