package io.sealift.cli.argument;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads a number of bytes, or of bytes per second: {@code 1048576}, {@code 50M} or {@code 50MiB}
 * (binary, as in rclone), {@code 50MB} (decimal), {@code 20Mbit} (decimal bits, as links are sold).
 */
public final class ByteCountConverter implements ITypeConverter<Long> {
  private static final Pattern FORM =
      Pattern.compile(
          "([0-9]{1,18}(?:\\.[0-9]{1,6})?)\\s*([kmgt]?)(i?b|bit)?(?:/s)?",
          Pattern.CASE_INSENSITIVE);
  private static final String PREFIXES = " kmgt";

  @Override
  public Long convert(String text) {
    Matcher matcher = FORM.matcher(text);
    if (!matcher.matches()) {
      throw new TypeConversionException(
          "must be a number of bytes, as 1048576, 50M, 50MB or 400Mbit");
    }
    String prefix = matcher.group(2).toLowerCase(Locale.ROOT);
    int power = prefix.isEmpty() ? 0 : PREFIXES.indexOf(prefix);
    boolean isBits = "bit".equalsIgnoreCase(matcher.group(3));
    boolean isDecimal = isBits || "b".equalsIgnoreCase(matcher.group(3));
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
}
