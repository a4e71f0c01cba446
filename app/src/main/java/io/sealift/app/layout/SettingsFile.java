package io.sealift.app.layout;

import io.sealift.app.broker.FreePortFinder;
import io.sealift.client.report.CommandFailure;
import io.sealift.coordinator.CoordinatorSettings;
import io.sealift.model.AgentId;
import io.sealift.model.RegionId;
import io.sealift.runtime.config.ConfigException;
import io.sealift.runtime.config.ConfigKey;
import io.sealift.runtime.config.ConfigValues;
import io.sealift.runtime.file.ClasspathResources;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Edits the properties file of one role, preserving comments and unchanged lines. If the file is
 * missing, editing starts from the Debian package's template. Confined to one thread.
 */
public final class SettingsFile {
  public static final String STORE = "agent.store-directory";
  public static final String KEY_RING = "agent.key-ring-directory";
  public static final String REGION = "agent.region";
  public static final String AGENT_ID = "agent.id";
  public static final String HOST = "agent.advertised-host";
  public static final String KAFKA = "kafka.bootstrap-servers";

  private static final int FIRST_UNPRIVILEGED_PORT = 1024;

  private final Role role;
  private final MachineLayout layout;
  private final boolean isNew;
  private String text;

  public SettingsFile(Role role, MachineLayout layout) throws IOException {
    this.role = role;
    this.layout = layout;
    this.text = Files.exists(path()) ? Files.readString(path()) : template();
    this.isNew = !role.isSetIn(properties());
  }

  private String template() {
    Map<String, Path> replacements =
        Map.of(
            MachineLayout.PACKAGE.settings().toString(),
            layout.settings(),
            MachineLayout.PACKAGE.data().toString(),
            layout.data());
    return Pattern.compile(String.join("|", replacements.keySet()))
        .matcher(ClasspathResources.text(SettingsFile.class, String.valueOf(path().getFileName())))
        .replaceAll(match ->
            Matcher.quoteReplacement(escape(String.valueOf(replacements.get(match.group())))));
  }

  Role role() {
    return role;
  }

  Path path() {
    return role.fileIn(layout.settings());
  }

  /** Whether the role was not set up when the file was read. */
  public boolean isNew() {
    return isNew;
  }

  private Properties properties() throws IOException {
    Properties properties = new Properties();
    properties.load(new StringReader(text));
    return properties;
  }

  /** Returns the value of a setting, else its default, else an empty text. */
  public String get(String name) throws IOException {
    return properties()
        .getProperty(name, key(name).flatMap(ConfigKey::defaultText).orElse(""))
        .strip();
  }

  /** Returns the declaration of the named setting; empty if the role has no such setting. */
  public Optional<ConfigKey<?>> key(String name) {
    return role.keys().stream().filter(key -> key.name().equals(name)).findFirst();
  }

  /**
   * Sets a value by replacing the setting's line, or else its commented-out example. Appends a line
   * if neither exists.
   */
  public void set(String name, Object value) {
    String line = name + " = " + escape(value.toString());
    for (String linePrefix : List.of("[ \\t]*", "#")) {
      Matcher matcher =
          Pattern.compile("(?m)^" + linePrefix + Pattern.quote(name) + "[ \\t=:].*$").matcher(text);
      if (matcher.find()) {
        // Replace every active line of the setting, because a later duplicate would win.
        String replacement = Matcher.quoteReplacement(line);
        text =
            linePrefix.equals("#")
                ? matcher.replaceFirst(replacement)
                : matcher.replaceAll(replacement);
        return;
      }
    }
    text = text.stripTrailing() + "\n" + line + "\n";
  }

  /** Escapes a value for use in a properties file. */
  public static String escape(String value) {
    return value.replace("\\", "\\\\").replace("\n", "\\n").replace("\r", "\\r");
  }

  public void remove(String name) {
    text = text.replaceAll("(?m)^[ \\t]*" + Pattern.quote(name) + "[ \\t=:].*\\n?", "");
  }

  /** Returns the file's {@code s3.*} and {@code keys.*} settings, keyed by setting name. */
  public Map<String, String> storeAndKeys() throws IOException {
    Map<String, String> settings = new HashMap<>();
    Properties properties = properties();
    for (ConfigKey<?> key : StoreAndKeySettings.KEYS) {
      if (properties.containsKey(key.name())) {
        settings.put(key.name(), get(key.name()));
      }
    }
    return settings;
  }

  /** Returns the directories that the role writes to, excluding certificate directories. */
  public List<Path> directories() throws IOException {
    List<Path> directories = new ArrayList<>();
    for (String name : properties().stringPropertyNames()) {
      if (name.matches(".*(data-|store-|key-ring-)directory")) {
        directories.add(Path.of(get(name)).toAbsolutePath());
      }
    }
    return directories.stream().sorted().toList();
  }

  /**
   * Returns the configured backup directory, if any. Set-up never creates it, so it may not exist.
   */
  Optional<Path> backupDirectory() throws IOException {
    String path = get(CoordinatorSettings.BACKUP_DIRECTORY.name());
    return path.isEmpty() ? Optional.empty() : Optional.of(Path.of(path));
  }

  /** Returns the names of the settings that configure the role's listening ports. */
  public List<String> portSettingNames() throws IOException {
    return properties().stringPropertyNames().stream()
        .filter(name -> name.matches("(?!.*advertised).*[.-]port"))
        .sorted()
        .toList();
  }

  /**
   * Checks that the ports of a new role are free.
   *
   * @throws CommandFailure with {@code REFUSED} if a port is in use
   */
  public void requireFreePorts() throws IOException, CommandFailure {
    List<String> problems = new ArrayList<>();
    for (String name : portSettingNames()) {
      int port = Integer.parseInt(get(name));
      // This user may be unable to bind a privileged port, although the coordinator's unit can.
      boolean isPrivileged = port > 0 && port < FIRST_UNPRIVILEGED_PORT;
      if (isNew
          && (isPrivileged ? FreePortFinder.hasListener(port) : !FreePortFinder.isFree(port))) {
        problems.add(
            "port %d is in use: stop its program, or add --set %s=PORT".formatted(port, name));
      }
    }
    if (!problems.isEmpty()) {
      throw CommandFailure.refused(String.join("\n", problems));
    }
  }

  /**
   * Checks the settings against the systemd sandbox of the package's services.
   *
   * @throws CommandFailure with {@code USAGE} for a directory that is inaccessible in the sandbox,
   *     or a port below 1024 of another role than the coordinator
   */
  public void requireAllowed() throws IOException, CommandFailure {
    if (!layout.isPackage()) {
      return;
    }
    requireVisible(directories());
    requireVisible(backupDirectory().stream().toList());
    for (String name : portSettingNames()) {
      int port = Integer.parseInt(get(name));
      if (port > 0 && port < FIRST_UNPRIVILEGED_PORT && role != Role.COORDINATOR) {
        throw CommandFailure.usage(
            "%s: this service needs a port above 1023; forward port %d to it"
                .formatted(name, port));
      }
    }
  }

  /**
   * Checks that the paths are accessible from inside the services' systemd sandbox.
   *
   * @throws CommandFailure with {@code USAGE} for a path in a home or temporary directory
   */
  public void requireVisible(Collection<Path> paths) throws CommandFailure {
    for (Path path : paths) {
      if (layout.isPackage()
          && Stream.of("/home", "/root", "/tmp", "/var/tmp").anyMatch(path::startsWith)) {
        throw CommandFailure.usage(
            "the services cannot see %s; use a directory below /srv or /mnt".formatted(path));
      }
    }
  }

  /** Sets the agent's region and id if they are missing, so that a repeated set-up keeps the id. */
  public void setAgentIdentityIfMissing(RegionId region, AgentId id) throws IOException {
    for (Map.Entry<String, String> setting :
        Map.of(REGION, region.value(), AGENT_ID, id.value()).entrySet()) {
      if (get(setting.getKey()).isEmpty()) {
        set(setting.getKey(), setting.getValue());
      }
    }
  }

  /**
   * Parses the saved file in the same way as the service does at startup, applying the overrides in
   * {@code overrides}.
   *
   * @throws CommandFailure with {@code USAGE} if a setting is missing or invalid
   */
  public ConfigValues read(Map<String, String> overrides) throws CommandFailure {
    Map<String, String> environment = new HashMap<>();
    overrides.forEach((name, value) -> environment.put(ConfigKey.variable(name), value));
    try {
      return role.settings(Optional.of(path()), environment);
    } catch (ConfigException e) {
      throw Role.usageError(Optional.of(path()), e);
    }
  }

  public void save() throws IOException {
    layout.createDirectories(directories());
    layout.writeSettings(path(), text);
  }
}
