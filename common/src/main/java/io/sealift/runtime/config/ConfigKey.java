package io.sealift.runtime.config;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One declared setting. A role declares its settings as constants:
 *
 * <pre>{@code
 * static final ConfigKey<Integer> SLOTS =
 *     ConfigKey.withDefault("agent.slots", ConfigType.integer(1, 256), "4", "How many attempts run at once.");
 * }</pre>
 *
 * @param name lower-case words, joined by hyphens and dots
 * @param defaultText the default, written as a user would write it
 * @param description one or two sentences for the reference page
 */
public record ConfigKey<T>(
    String name,
    ConfigType<T> type,
    boolean isRequired,
    Optional<String> defaultText,
    String description) {
  private static final Pattern NAME_PATTERN = Pattern.compile("[a-z0-9]+([.-][a-z0-9]+)*");
  private static final String FILE_SUFFIX = ".file";

  public ConfigKey {
    // Every setting x has an implicit "x.file", which is read once at startup. Declare a name
    // ending in ".file" only as the path of a secret that must be reread at runtime.
    if (!NAME_PATTERN.matcher(name).matches()
        || (name.endsWith(FILE_SUFFIX) && !type.equals(ConfigType.PATH))) {
      throw new IllegalArgumentException("not a name for a setting: " + name);
    }
    // Parse the default now, so that an invalid one is found when the class is loaded, not by a
    // user.
    if (defaultText.isPresent()) {
      var _ = type.parser().apply(defaultText.get());
    }
  }

  public static <T> ConfigKey<T> required(String name, ConfigType<T> type, String description) {
    return new ConfigKey<>(name, type, true, Optional.empty(), description);
  }

  public static <T> ConfigKey<T> optional(String name, ConfigType<T> type, String description) {
    return new ConfigKey<>(name, type, false, Optional.empty(), description);
  }

  /**
   * Declares a setting with a default value.
   *
   * @param defaultText the default, in the syntax of the configuration file
   */
  public static <T> ConfigKey<T> withDefault(
      String name, ConfigType<T> type, String defaultText, String description) {
    return new ConfigKey<>(name, type, false, Optional.of(defaultText), description);
  }

  /**
   * Returns the name of this setting's {@code .file} variant, which reads the value from a file.
   */
  public String fileName() {
    return name + FILE_SUFFIX;
  }

  /**
   * Returns the name of the environment variable that overrides this setting's value in the file,
   * such as {@code SEALIFT_AGENT_SLOTS} for {@code agent.slots}.
   */
  public String variable() {
    return variable(name);
  }

  /** The environment variable for the path of a file that contains the value. */
  public String fileVariable() {
    return variable(fileName());
  }

  public static String variable(String name) {
    return "SEALIFT_" + name.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
  }
}
