package io.sealift.cli.argument;

import io.sealift.runtime.config.ConfigType;
import java.time.Duration;
import picocli.CommandLine.TypeConversionException;

/** Reads a length of time, as {@code 30s}, {@code 12h} or {@code 90d}. */
public final class DurationArgumentParser {
  private DurationArgumentParser() {}

  /**
   * Parses a duration between {@code minSeconds} seconds and {@code maxDays} days.
   *
   * @throws TypeConversionException if the text is malformed or out of range
   */
  public static Duration parse(String text, int minSeconds, int maxDays) {
    try {
      return ConfigType.duration(Duration.ofSeconds(minSeconds), Duration.ofDays(maxDays))
          .parser()
          .apply(text);
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(
          "must be %ds to %dd with a unit s, m, h or d".formatted(minSeconds, maxDays));
    }
  }
}
