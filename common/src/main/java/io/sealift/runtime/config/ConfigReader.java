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
  private static final int LIKELY_TYPO = 2;

  /**
   * Matches the environment variables that Kubernetes sets for a service. If the service is named
   * like {@code sealift-coordinator}, they must not be refused as unknown settings.
   */
  private static final Pattern SERVICE_LINK =
      Pattern.compile("\\w+_(SERVICE_(HOST|PORT)|PORT)(_\\w+)?");

  private final List<ConfigKey<?>> declared;
  private final Optional<PassThroughKeys> openKeys;
  private final List<String> problems = new ArrayList<>();
  private final Set<ConfigKey<?>> setKeys = new HashSet<>();

  private ConfigReader(List<ConfigKey<?>> declared, Optional<PassThroughKeys> openKeys) {
    this.declared = List.copyOf(declared);
    this.openKeys = openKeys;
  }

  /**
   * Reads all settings.
   *
   * @param file the configuration file; without it, only the environment is read
   * @throws ConfigException with every problem that was found
   */
  public static ConfigValues read(
      List<ConfigKey<?>> declared, Optional<Path> file, Map<String, String> environment)
      throws ConfigException {
    return new ConfigReader(declared, Optional.empty()).readAll(List.of(), file, environment);
  }

  /**
   * Reads all settings, and also accepts the prefixed keys that are passed on to a library, such as
   * Kafka's client.
   *
   * @throws ConfigException with every problem that was found
   */
  public static ConfigValues read(
      List<ConfigKey<?>> declared,
      PassThroughKeys openKeys,
      List<ConfigCheck> checks,
      Optional<Path> file,
      Map<String, String> environment)
      throws ConfigException {
    return new ConfigReader(declared, Optional.of(openKeys)).readAll(checks, file, environment);
  }

  private ConfigValues readAll(
      List<ConfigCheck> checks, Optional<Path> file, Map<String, String> environment)
      throws ConfigException {
    Map<String, String> entries =
        file.map(path -> ConfigFileReader.entries(path, problems)).orElse(Map.of());
    refuseUnknown(entries, environment);
    Map<ConfigKey<?>, Object> values = new HashMap<>();
    for (ConfigKey<?> key : declared) {
      parse(key, entries, environment).ifPresent(value -> values.put(key, value));
    }
    Map<String, String> open =
        openKeys.map(keys -> open(keys, entries, environment)).orElse(Map.of());
    ConfigValues read = new ConfigValues(values, setKeys, open);
    checks.forEach(check -> problems.addAll(check.problems(read)));
    if (!problems.isEmpty()) {
      throw new ConfigException(problems);
    }
    return read;
  }

  private Optional<Object> parse(
      ConfigKey<?> key, Map<String, String> entries, Map<String, String> environment) {
    int before = problems.size();
    Optional<String> text = given(key, entries, environment);
    if (text.isPresent()) {
      setKeys.add(key);
    }
    if (problems.size() > before) {
      return Optional.empty();
    }
    if (text.isEmpty() && key.isRequired()) {
      problems.add("%s: is required (or set %s)".formatted(key.name(), key.variable()));
    }
    try {
      Optional<Object> value =
          text.or(key::defaultText).map(given -> key.type().parser().apply(given));
      if (value.orElse(null) instanceof Path path) {
        RootPathChecks.requireSafeLocation(path);
      }
      return value;
    } catch (IllegalArgumentException | IOException e) {
      problems.add("%s: %s".formatted(key.name(), e.getMessage()));
      return Optional.empty();
    }
  }

  private Optional<String> given(
      ConfigKey<?> key, Map<String, String> entries, Map<String, String> environment) {
    Optional<String> direct = Optional.ofNullable(environment.get(key.variable()));
    Optional<String> reference = Optional.ofNullable(environment.get(key.fileVariable()));
    if (direct.isEmpty() && reference.isEmpty()) {
      direct = Optional.ofNullable(entries.get(key.name()));
      reference = Optional.ofNullable(entries.get(key.fileName()));
    }
    if (direct.isPresent() && reference.isPresent()) {
      problems.add("%s: is set both directly and by %s".formatted(key.name(), key.fileName()));
    }
    Optional<String> text =
        reference.isPresent() ? content(key.fileName(), reference.get()) : direct;
    if (text.isPresent() && text.get().isBlank()) {
      problems.add(key.name() + ": is empty");
    }
    return text.map(String::strip);
  }

  private Optional<String> content(String name, String file) {
    try {
      return Optional.of(ConfigFileReader.secret(ConfigType.PATH.parser().apply(file)));
    } catch (IOException e) {
      problems.add("%s: %s".formatted(name, ConfigFileReader.reason(e)));
    } catch (IllegalArgumentException e) {
      problems.add("%s: %s".formatted(name, e.getMessage()));
    }
    return Optional.empty();
  }

  private void refuseUnknown(Map<String, String> entries, Map<String, String> environment) {
    List<String> names =
        declared.stream().flatMap(key -> Stream.of(key.name(), key.fileName())).toList();
    for (String given : entries.keySet()) {
      if (!names.contains(given)
          && openKeys.map(PassThroughKeys::prefix).filter(given::startsWith).isEmpty()) {
        refuse(given, names, Math.max(LIKELY_TYPO, given.length() / 3));
      }
    }
    List<String> variables = names.stream().map(ConfigKey::variable).toList();
    for (String given : new TreeSet<>(environment.keySet())) {
      // Other Sealift programs also use SEALIFT_* variables. If a variable is not clearly meant for
      // this
      // program, refuse it only if it looks like a typo.
      if (given.startsWith("SEALIFT_")
          && !variables.contains(given)
          && (isOurs(given)
              || SpellingSuggestion.find(given, variables, LIKELY_TYPO).isPresent())) {
        refuse(given, variables, LIKELY_TYPO);
      }
    }
  }

  /**
   * Whether the environment variable has the prefix of a settings group that only this process
   * uses, such as {@code SEALIFT_AGENT_}.
   */
  private boolean isOurs(String variable) {
    return !SERVICE_LINK.matcher(variable).matches()
        && declared.stream()
            .map(key -> key.name().substring(0, key.name().indexOf('.') + 1))
            .filter(group -> !group.isEmpty())
            .filter(group -> openKeys.filter(open -> open.prefix().startsWith(group)).isEmpty())
            .anyMatch(group -> variable.startsWith(ConfigKey.variable(group)));
  }

  private void refuse(String given, List<String> names, int distance) {
    String advice =
        SpellingSuggestion.find(given, names, distance)
            .map(name -> ", did you mean %s?".formatted(name))
            // Mention the version: after a downgrade, a setting may belong to a newer Sealift.
            .orElse(" of Sealift " + ProgramRelease.CURRENT.version());
    problems.add("%s: is not a setting%s".formatted(printable(given), advice));
  }

  private Map<String, String> open(
      PassThroughKeys keys, Map<String, String> entries, Map<String, String> environment) {
    String prefix = keys.prefix();
    Map<String, String> open = new TreeMap<>();
    entries.forEach((name, value) -> putOpen(open, prefix, name, value));
    String variablePrefix = ConfigKey.variable(prefix);
    environment.forEach(
        (variable, value) -> {
          if (variable.startsWith(variablePrefix)) {
            String rest =
                variable
                    .substring(variablePrefix.length())
                    .toLowerCase(Locale.ROOT)
                    .replace('_', '.');
            putOpen(open, prefix, prefix + rest, value);
          }
        });
    open.forEach(
        (key, value) ->
            keys.problem()
                .apply(key, value)
                .ifPresent(
                    problem -> problems.add("%s: %s".formatted(printable(prefix + key), problem))));
    return open;
  }

  private void putOpen(Map<String, String> open, String prefix, String name, String value) {
    if (!name.startsWith(prefix)) {
      return;
    }
    String rest = name.substring(prefix.length());
    if (rest.endsWith(".file")) {
      content(name, value)
          .ifPresent(text -> open.put(rest.substring(0, rest.length() - ".file".length()), text));
    } else {
      open.put(rest, value);
    }
  }

  private static String printable(String name) {
    String clean = name.replaceAll("\\P{Print}", "?");
    return clean.length() <= 100 ? clean : clean.substring(0, 100) + "…";
  }
}
