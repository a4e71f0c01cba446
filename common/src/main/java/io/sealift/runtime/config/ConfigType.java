package io.sealift.runtime.config;

import io.sealift.model.RegionId;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Parses the text of a setting, and describes the valid texts to users. A parser refuses a text
 * with an {@link IllegalArgumentException}. Its message, such as {@code must be 1 to 64}, is
 * printed after the setting's key, and must never quote the text, which may be a misplaced secret.
 *
 * @param syntax the valid texts in words, for the reference page
 * @param parser reads the text
 */
public record ConfigType<T>(String syntax, Function<String, T> parser) {
  private static final Pattern DURATION = Pattern.compile("(\\d{1,9})(ms|s|m|h|d)");
  public static final ConfigType<String> TEXT = new ConfigType<>("text", text -> text);
  public static final ConfigType<RegionId> REGION = new ConfigType<>("region id", RegionId::new);

  /** A file or directory. A relative path starts at the working directory. */
  public static final ConfigType<Path> PATH = new ConfigType<>("path", ConfigType::parsePath);

  public static final ConfigType<Boolean> BOOLEAN =
      new ConfigType<>("true or false", ConfigType::parseBoolean);

  public static ConfigType<Integer> integer(int min, int max) {
    String syntax = "%d to %d".formatted(min, max);
    return new ConfigType<>(
        syntax, text -> requireInRange(parseInteger(text, syntax), min, max, syntax));
  }

  public static ConfigType<Duration> duration(Duration min, Duration max) {
    String syntax = "%s to %s".formatted(format(min), format(max));
    return new ConfigType<>(syntax, text -> requireInRange(parseDuration(text), min, max, syntax));
  }

  public static ConfigType<ByteSize> size(ByteSize min, ByteSize max) {
    String syntax = "%s to %s".formatted(min, max);
    return new ConfigType<>(syntax, text -> requireInRange(ByteSize.parse(text), min, max, syntax));
  }

  /** One of an enum's constants, in lower case with hyphens. */
  public static <E extends Enum<E>> ConfigType<E> oneOf(Class<E> enumType) {
    String syntax =
        Arrays.stream(enumType.getEnumConstants())
            .map(ConfigType::format)
            .collect(Collectors.joining(", "));
    return new ConfigType<>(
        "one of " + syntax,
        text ->
            Arrays.stream(enumType.getEnumConstants())
                .filter(constant -> format(constant).equals(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("must be one of " + syntax)));
  }

  /** One or more values, separated by commas, without duplicates. */
  public static <T> ConfigType<List<T>> listOf(ConfigType<T> element) {
    return new ConfigType<>("%s, …".formatted(element.syntax), text -> parseList(text, element));
  }

  private static Path parsePath(String text) {
    try {
      return Path.of(text);
    } catch (InvalidPathException e) {
      throw new IllegalArgumentException("must be a path", e);
    }
  }

  private static boolean parseBoolean(String text) {
    return switch (text) {
      case "true" -> true;
      case "false" -> false;
      default -> throw new IllegalArgumentException("must be true or false");
    };
  }

  private static int parseInteger(String text, String syntax) {
    try {
      return Integer.parseInt(text);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("must be a whole number, " + syntax, e);
    }
  }

  private static Duration parseDuration(String text) {
    Matcher matcher = DURATION.matcher(text);
    if (!matcher.matches()) {
      throw new IllegalArgumentException("must be a whole number with a unit ms, s, m, h or d");
    }
    long number = Long.parseLong(matcher.group(1));
    return switch (matcher.group(2)) {
      case "ms" -> Duration.ofMillis(number);
      case "s" -> Duration.ofSeconds(number);
      case "m" -> Duration.ofMinutes(number);
      case "h" -> Duration.ofHours(number);
      default -> Duration.ofDays(number);
    };
  }

  private static <T> List<T> parseList(String text, ConfigType<T> element) {
    LinkedHashSet<T> values = new LinkedHashSet<>();
    for (String part : text.split(",", -1)) {
      if (part.isBlank()) {
        throw new IllegalArgumentException("must not have empty entries");
      }
      if (!values.add(element.parser.apply(part.strip()))) {
        throw new IllegalArgumentException("must not name the same entry twice");
      }
    }
    return List.copyOf(values);
  }

  private static <C extends Comparable<C>> C requireInRange(C value, C min, C max, String syntax) {
    if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
      throw new IllegalArgumentException("must be " + syntax);
    }
    return value;
  }

  private static String format(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static String format(Duration duration) {
    long millis = duration.toMillis();
    long[] units = {86_400_000, 3_600_000, 60_000, 1_000};
    String[] names = {"d", "h", "m", "s"};
    for (int i = 0; i < units.length; i++) {
      if (millis > 0 && millis % units[i] == 0) {
        return millis / units[i] + names[i];
      }
    }
    return millis + "ms";
  }
}
