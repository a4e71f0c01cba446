package io.sealift.app.layout;

import io.sealift.agent.config.RegionAgentConfig;
import io.sealift.app.broker.BrokerConfig;
import io.sealift.client.report.CommandFailure;
import io.sealift.coordinator.CoordinatorSettings;
import io.sealift.runtime.config.ConfigException;
import io.sealift.runtime.config.ConfigKey;
import io.sealift.runtime.config.ConfigReader;
import io.sealift.runtime.config.ConfigValues;
import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The roles that a machine can run as services. */
public enum Role {
  KAFKA("kafka", "broker.host"),
  COORDINATOR("coordinator", "regions"),
  AGENT("region-agent", "agent.region");

  private final String command;

  /**
   * The name of a setting whose presence marks the role as configured. The Debian package's
   * template leaves it unset.
   */
  private final String markerSetting;

  Role(String command, String markerSetting) {
    this.command = command;
    this.markerSetting = markerSetting;
  }

  public String service() {
    return "sealift-" + command;
  }

  public Path fileIn(Path directory) {
    return directory.resolve(command + ".properties");
  }

  /** Returns the site that has this settings file, if the file has the role's standard name. */
  Optional<MachineLayout> siteOf(Path config) {
    Path directory = Directories.parentOf(config);
    return fileIn(directory).equals(config.toAbsolutePath())
        ? Optional.of(MachineLayout.in(directory))
        : Optional.empty();
  }

  public static List<Path> filesIn(Path directory) {
    return Stream.of(values()).map(role -> role.fileIn(directory)).toList();
  }

  /** Returns the roles that are configured in the directory, each with its settings file. */
  public static Map<Role, Path> configuredIn(Path directory) throws IOException {
    Map<Role, Path> files = new EnumMap<>(Role.class);
    for (Role role : values()) {
      Path file = role.fileIn(directory);
      if (Files.exists(file) && role.isSetIn(read(file))) {
        files.put(role, file);
      }
    }
    return files;
  }

  public static Properties read(Path file) throws IOException {
    Properties settings = new Properties();
    try (Reader reader = Files.newBufferedReader(file)) {
      settings.load(reader);
    }
    return settings;
  }

  public boolean isSetIn(Properties settings) {
    return settings.containsKey(markerSetting) || settings.containsKey(markerSetting + ".file");
  }

  public boolean isSetIn(Map<String, String> environment) {
    return environment.containsKey(ConfigKey.variable(markerSetting))
        || environment.containsKey(ConfigKey.variable(markerSetting + ".file"));
  }

  public String command() {
    return command;
  }

  /** All settings of the role. */
  public List<ConfigKey<?>> keys() {
    return switch (this) {
      case KAFKA -> BrokerConfig.KEYS;
      case COORDINATOR -> CoordinatorSettings.KEYS;
      case AGENT -> RegionAgentConfig.KEYS;
    };
  }

  /**
   * Reads and checks the role's settings. The environment wins over the file.
   *
   * @throws ConfigException with all missing or invalid settings
   */
  public ConfigValues settings(Optional<Path> file, Map<String, String> environment)
      throws ConfigException {
    return switch (this) {
      case KAFKA -> ConfigReader.read(BrokerConfig.KEYS, file, environment);
      case COORDINATOR -> CoordinatorSettings.read(file, environment);
      case AGENT -> RegionAgentConfig.read(file, environment);
    };
  }

  /**
   * Converts invalid settings to a usage error. Each problem is prefixed with the file's name, if
   * any.
   */
  public static CommandFailure usageError(Optional<Path> file, ConfigException cause) {
    String prefix = file.map(name -> name + ": ").orElse("");
    return CommandFailure.usage(
        cause.problems().stream()
            .map(problem -> prefix + problem)
            .collect(Collectors.joining("\n")),
        cause);
  }
}
