package io.sealift.runtime.config;

import io.sealift.model.release.ProgramRelease;
import io.sealift.runtime.privilege.RootPathChecks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads declared settings from a file and the environment. The environment overrides the file. All
 * problems are reported together. An unknown key is refused, and the message suggests the most
 * similar known key.
 *
 * <p>The file uses the syntax of {@link java.util.Properties}: {@code agent.slots=4}, and {@code #}
 * starts a comment. In the environment, the same setting is {@code SEALIFT_AGENT_SLOTS}. Any value
 * can be in a separate file: {@code <key>.file} is the path of this file.
 */
public final class ConfigReader {
  private static final int MAX_TYPO_DISTANCE = 2;

  /**
   * Matches the environment variables that Kubernetes sets for a service. If the service is named
   * like {@code sealift-coordinator}, they must not be refused as unknown settings.
   */
  private static final Pattern SERVICE_LINK =
      Pattern.compile("\\w+_(SERVICE_(HOST|PORT)|PORT)(_\\w+)?");

  private final List<ConfigKey<?>> declaredKeys;
  private final Optional<PassThroughKeys> passThroughKeys;
  private final List<String> problems = new ArrayList<>();
  private final Set<ConfigKey<?>> setKeys = new HashSet<>();

  private ConfigReader(List<ConfigKey<?>> declaredKeys, Optional<PassThroughKeys> passThroughKeys) {
    this.declaredKeys = List.copyOf(declaredKeys);
    this.passThroughKeys = passThroughKeys;
  }

  /**
   * Reads all settings.
   *
   * @param file the configuration file; without it, only the environment is read
   * @throws ConfigException with every problem that was found
   */
  public static ConfigValues read(
      List<ConfigKey<?>> declaredKeys, Optional<Path> file, Map<String, String> environment)
      throws ConfigException {
    return new ConfigReader(declaredKeys, Optional.empty()).readAll(List.of(), file, environment);
  }

  /**
   * Reads all settings, and also accepts the prefixed keys that are passed on to a library, such as
   * Kafka's client.
   *
   * @throws ConfigException with every problem that was found
   */
  public static ConfigValues read(
      List<ConfigKey<?>> declaredKeys,
      PassThroughKeys passThroughKeys,
      List<ConfigCheck> checks,
      Optional<Path> file,
      Map<String, String> environment)
      throws ConfigException {
    return new ConfigReader(declaredKeys, Optional.of(passThroughKeys))
        .readAll(checks, file, environment);
  }

  private ConfigValues readAll(
      List<ConfigCheck> checks, Optional<Path> file, Map<String, String> environment)
      throws ConfigException {
    Map<String, String> entries =
        file.map(path -> ConfigFileReader.readEntries(path, problems)).orElse(Map.of());
    reportUnknownKeys(entries, environment);
    Map<ConfigKey<?>, Object> values = new HashMap<>();
    for (ConfigKey<?> key : declaredKeys) {
      parse(key, entries, environment).ifPresent(value -> values.put(key, value));
    }
    Map<String, String> passThrough =
        passThroughKeys.map(keys -> readPassThrough(keys, entries, environment)).orElse(Map.of());
    ConfigValues configValues = new ConfigValues(values, setKeys, passThrough);
    checks.forEach(check -> problems.addAll(check.problems(configValues)));
    if (!problems.isEmpty()) {
      throw new ConfigException(problems);
    }
    return configValues;
  }

  private Optional<Object> parse(
      ConfigKey<?> key, Map<String, String> entries, Map<String, String> environment) {
    int problemCountBefore = problems.size();
    Optional<String> text = findRawValue(key, entries, environment);
    if (text.isPresent()) {
      setKeys.add(key);
    }
    if (problems.size() > problemCountBefore) {
      return Optional.empty();
    }
    if (text.isEmpty() && key.isRequired()) {
      problems.add("%s: is required (or set %s)".formatted(key.name(), key.variable()));
    }
    try {
      Optional<Object> value =
          text.or(key::defaultText).map(rawValue -> key.type().parser().apply(rawValue));
      if (value.orElse(null) instanceof Path path) {
        RootPathChecks.requireSafeLocation(path);
      }
      return value;
    } catch (IllegalArgumentException | IOException e) {
      problems.add("%s: %s".formatted(key.name(), e.getMessage()));
      return Optional.empty();
    }
  }

  private Optional<String> findRawValue(
      ConfigKey<?> key, Map<String, String> entries, Map<String, String> environment) {
    Optional<String> directValue = Optional.ofNullable(environment.get(key.variable()));
    Optional<String> fileReference = Optional.ofNullable(environment.get(key.fileVariable()));
    if (directValue.isEmpty() && fileReference.isEmpty()) {
      directValue = Optional.ofNullable(entries.get(key.name()));
      fileReference = Optional.ofNullable(entries.get(key.fileName()));
    }
    if (directValue.isPresent() && fileReference.isPresent()) {
      problems.add("%s: is set both directly and by %s".formatted(key.name(), key.fileName()));
    }
    Optional<String> text =
        fileReference.isPresent()
            ? readValueFile(key.fileName(), fileReference.get())
            : directValue;
    if (text.isPresent() && text.get().isBlank()) {
      problems.add(key.name() + ": is empty");
    }
    return text.map(String::strip);
  }

  private Optional<String> readValueFile(String name, String file) {
    try {
      return Optional.of(ConfigFileReader.readSecret(ConfigType.PATH.parser().apply(file)));
    } catch (IOException e) {
      problems.add("%s: %s".formatted(name, ConfigFileReader.reason(e)));
    } catch (IllegalArgumentException e) {
      problems.add("%s: %s".formatted(name, e.getMessage()));
    }
    return Optional.empty();
  }

  private void reportUnknownKeys(Map<String, String> entries, Map<String, String> environment) {
    List<String> names =
        declaredKeys.stream().flatMap(key -> Stream.of(key.name(), key.fileName())).toList();
    for (String suppliedName : entries.keySet()) {
      if (!names.contains(suppliedName)
          && passThroughKeys
              .map(PassThroughKeys::prefix)
              .filter(suppliedName::startsWith)
              .isEmpty()) {
        reportUnknownKey(
            suppliedName, names, Math.max(MAX_TYPO_DISTANCE, suppliedName.length() / 3));
      }
    }
    List<String> variables = names.stream().map(ConfigKey::variable).toList();
    for (String suppliedName : new TreeSet<>(environment.keySet())) {
      // Other Sealift programs also use SEALIFT_* variables. If a variable is not clearly meant for
      // this program, refuse it only if it looks like a typo.
      if (suppliedName.startsWith("SEALIFT_")
          && !variables.contains(suppliedName)
          && (hasOwnGroupPrefix(suppliedName)
              || SpellingSuggestion.find(suppliedName, variables, MAX_TYPO_DISTANCE).isPresent())) {
        reportUnknownKey(suppliedName, variables, MAX_TYPO_DISTANCE);
      }
    }
  }

  /**
   * Whether the environment variable has the prefix of a settings group that only this process
   * uses, such as {@code SEALIFT_AGENT_}.
   */
  private boolean hasOwnGroupPrefix(String variable) {
    return !SERVICE_LINK.matcher(variable).matches()
        && declaredKeys.stream()
            .map(key -> key.name().substring(0, key.name().indexOf('.') + 1))
            .filter(group -> !group.isEmpty())
            .filter(
                group -> passThroughKeys.filter(keys -> keys.prefix().startsWith(group)).isEmpty())
            .anyMatch(group -> variable.startsWith(ConfigKey.variable(group)));
  }

  private void reportUnknownKey(String suppliedName, List<String> names, int maxDistance) {
    String hint =
        SpellingSuggestion.find(suppliedName, names, maxDistance)
            .map(name -> ", did you mean %s?".formatted(name))
            // Mention the version: after a downgrade, a setting may belong to a newer Sealift.
            .orElse(" of Sealift " + ProgramRelease.CURRENT.version());
    problems.add("%s: is not a setting%s".formatted(printable(suppliedName), hint));
  }

  private Map<String, String> readPassThrough(
      PassThroughKeys keys, Map<String, String> entries, Map<String, String> environment) {
    String prefix = keys.prefix();
    Map<String, String> passThrough = new TreeMap<>();
    entries.forEach((name, value) -> putPassThrough(passThrough, prefix, name, value));
    String variablePrefix = ConfigKey.variable(prefix);
    environment.forEach((variable, value) -> {
      if (variable.startsWith(variablePrefix)) {
        String key =
            variable.substring(variablePrefix.length()).toLowerCase(Locale.ROOT).replace('_', '.');
        putPassThrough(passThrough, prefix, prefix + key, value);
      }
    });
    passThrough.forEach((key, value) ->
        keys.validator()
            .apply(key, value)
            .ifPresent(
                problem -> problems.add("%s: %s".formatted(printable(prefix + key), problem))));
    return passThrough;
  }

  private void putPassThrough(
      Map<String, String> passThrough, String prefix, String name, String value) {
    if (!name.startsWith(prefix)) {
      return;
    }
    String key = name.substring(prefix.length());
    if (key.endsWith(".file")) {
      readValueFile(name, value)
          .ifPresent(
              text -> passThrough.put(key.substring(0, key.length() - ".file".length()), text));
    } else {
      passThrough.put(key, value);
    }
  }

  /**
   * Returns a setting's name for a message. The rest of a wrapped JAAS line looks like a name, and
   * may have a password.
   */
  public static String printable(String name) {
    if (name.contains("\"") || name.contains(";")) {
      return "a line that may be the rest of a wrapped login";
    }
    String sanitized = name.replaceAll("\\P{Print}", "?");
    return sanitized.length() <= 100 ? sanitized : sanitized.substring(0, 100) + "…";
  }
}
