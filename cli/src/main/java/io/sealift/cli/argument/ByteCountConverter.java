package io.sealift.cli.argument;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads a number of bytes, or of bytes per second: {@code 1048576}, {@code 50M} or {@code 50MiB}
 * (binary, as in rclone), {@code 50MB} (decimal), {@code 20Mbit} or {@code 20Mbps} (decimal bits,
 * as links are sold).
 */
public final class ByteCountConverter implements ITypeConverter<Long> {
  private static final Pattern PATTERN =
      Pattern.compile(
          "([0-9]{1,18}(?:\\.[0-9]{1,6})?)\\s*([kmgt]?)(i?)(b|bits?|bps)?(?:/s)?",
          Pattern.CASE_INSENSITIVE);
  private static final Pattern AMBIGUOUS_RATE =
      Pattern.compile("(?:.*=)?\\s*([0-9.]+\\s*(?i:[kmgt]i?))b(?:/s)?\\s*");
  private static final String PREFIXES = " kmgt";

  @Override
  public Long convert(String text) {
    Matcher matcher = PATTERN.matcher(text);
    if (!matcher.matches()) {
      throw new TypeConversionException(
          "must be a number of bytes, as 1048576, 50M, 50MB or 400Mbit");
    }
    String prefix = matcher.group(2).toLowerCase(Locale.ROOT);
    int power = prefix.isEmpty() ? 0 : PREFIXES.indexOf(prefix);
    String unit = Objects.requireNonNullElse(matcher.group(4), "");
    boolean isBits = unit.length() > 1 && !unit.equals("Bps");
    boolean isDecimal = !unit.isEmpty() && matcher.group(3).isEmpty();
    try {
      long bytes =
          new BigDecimal(matcher.group(1))
              .multiply(BigDecimal.valueOf(isDecimal ? 1_000 : 1_024).pow(power))
              .toBigInteger()
              .divide(BigInteger.valueOf(isBits ? Byte.SIZE : 1))
              .longValueExact();
      if (bytes > 0) {
        return bytes;
      }
    } catch (ArithmeticException e) {
      throw new TypeConversionException("is larger than any rate or size");
    }
    throw new TypeConversionException("must be more than 0");
  }

  /**
   * Returns a warning for each rate such as {@code 10Mb} in the command's options with the label
   * RATE. It counts as bytes, as in release 0.1.0, but network providers mean bits by it.
   */
  public static List<String> warnings(CommandSpec command) {
    List<String> warnings = new ArrayList<>();
    for (OptionSpec option : command.options()) {
      for (String value : option.originalStringValues()) {
        Matcher rate = AMBIGUOUS_RATE.matcher(value);
        if (option.paramLabel().endsWith("RATE") && rate.matches()) {
          warnings.add(
              "%s: %2$sb counts as %2$sB (bytes) per second, which is eight times %2$sbit; if you mean bits, write %2$sbit"
                  .formatted(option.longestName(), rate.group(1)));
        }
      }
    }
    return warnings;
  }
}
