package io.sealift.cli.command.job;

import io.sealift.cli.argument.ByteCountConverter;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses a rate limit in bytes per second, such as {@code 50M}. {@code none} becomes 0, which the
 * API takes as unlimited.
 */
final class RateLimitConverter implements ITypeConverter<Long> {
  private static final String NONE = "none";

  @Override
  public Long convert(String text) {
    try {
      return text.equals(NONE) ? Long.valueOf(0) : new ByteCountConverter().convert(text);
    } catch (TypeConversionException e) {
      throw new TypeConversionException(e.getMessage() + "; none removes the limit");
    }
  }
}
