package io.sealift.site.setup;

import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.config.ConfigKey;
import io.sealift.site.standalone.FreePort;
import io.sealift.site.standalone.StoreAndKeySettings;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings of one role, while a command changes them. Comments and all other lines stay. A
 * missing file starts as the one that the package installs. Confined to one thread.
 */
final class SettingsFile {
  private final Role role;
  private final MachineLayout layout;
  private final boolean isNew;
  private String text;

  SettingsFile(Role role, MachineLayout layout) throws IOException {
    this.role = role;
    this.layout = layout;
    this.text = Files.exists(path()) ? Files.readString(path()) : template();
    this.isNew = !role.isSetIn(properties());
  }

  private String template() throws IOException {
    try (InputStream input =
        SettingsFile.class.getResourceAsStream(String.valueOf(path().getFileName()))) {
      Map<String, Path> places =
          Map.of(
              MachineLayout.PACKAGE.settings().toString(),
              layout.settings(),
              MachineLayout.PACKAGE.data().toString(),
              layout.data());
      return Pattern.compile(String.join("|", places.keySet()))
          .matcher(new String(Objects.requireNonNull(input).readAllBytes(), StandardCharsets.UTF_8))
          .replaceAll(
              place ->
                  Matcher.quoteReplacement(escaped(String.valueOf(places.get(place.group())))));
    }
  }

  Role role() {
    return role;
  }

  Path path() {
    return role.fileIn(layout.settings());
  }

  /** Whether the role was not set up when the file was read. */
  boolean isNew() {
    return isNew;
  }

  private Properties properties() throws IOException {
    Properties all = new Properties();
    all.load(new StringReader(text));
    return all;
  }

  /** Returns the value of a setting, else its default, else an empty text. */
  String get(String name) throws IOException {
    return properties()
        .getProperty(name, key(name).flatMap(ConfigKey::defaultText).orElse(""))
        .strip();
  }

  /** Empty if the role has no such setting. */
  Optional<ConfigKey<?>> key(String name) {
    return role.keys().stream().filter(key -> key.name().equals(name)).findFirst();
  }

  /** Replaces the line of the setting, else its example in a comment. Else adds a line. */
  void set(String name, Object value) {
    String line = name + " = " + escaped(value.toString());
    for (String start : List.of("[ \\t]*", "#")) {
      Matcher old =
          Pattern.compile("(?m)^" + start + Pattern.quote(name) + "[ \\t=:].*$").matcher(text);
      if (old.find()) {
        // A file may have the setting twice, and its last line counts.
        String replacement = Matcher.quoteReplacement(line);
        text = start.equals("#") ? old.replaceFirst(replacement) : old.replaceAll(replacement);
        return;
      }
    }
    text = text.stripTrailing() + "\n" + line + "\n";
  }

  private static String escaped(String value) {
    return value.replace("\\", "\\\\").replace("\n", "\\n").replace("\r", "\\r");
  }

  void remove(String name) {
    text = text.replaceAll("(?m)^[ \\t]*" + Pattern.quote(name) + "[ \\t=:].*\\n?", "");
  }

  /** Returns the {@link StoreAndKeySettings} that the file has, by name. */
  Map<String, String> storeAndKeys() throws IOException {
    Map<String, String> found = new HashMap<>();
    Properties all = properties();
    for (ConfigKey<?> key : StoreAndKeySettings.KEYS) {
      if (all.containsKey(key.name())) {
        found.put(key.name(), get(key.name()));
      }
    }
    return found;
  }

  /** The directories that the role writes, except those of certificates. */
  List<Path> directories() throws IOException {
    List<Path> directories = new ArrayList<>();
    for (String name : properties().stringPropertyNames()) {
      if (name.matches(".*(data-|store-|key-ring-)directory")) {
        directories.add(Path.of(get(name)).toAbsolutePath());
      }
    }
    return directories.stream().sorted().toList();
  }

  /** The names of the settings of the ports that the role listens on. */
  List<String> ports() throws IOException {
    return properties().stringPropertyNames().stream()
        .filter(name -> name.matches("(?!.*advertised).*[.-]port"))
        .sorted()
        .toList();
  }

  /** Refuses a new role if another program has one of its ports. */
  void requireFreePorts() throws IOException, CommandFailure {
    List<String> problems = new ArrayList<>();
    for (String name : ports()) {
      if (isNew && !FreePort.isFree(Integer.parseInt(get(name)))) {
        problems.add(
            "port %s is in use: stop its program, or add --set %s=PORT".formatted(get(name), name));
      }
    }
    if (!problems.isEmpty()) {
      throw new CommandFailure(ExitCode.REFUSED, String.join("\n", problems));
    }
  }

  /** Refuses what the sandbox of the package's services does not allow. */
  void requireAllowed() throws IOException, CommandFailure {
    if (!layout.isPackage()) {
      return;
    }
    requireVisible(directories());
    for (String name : ports()) {
      int port = Integer.parseInt(get(name));
      if (port > 0 && port < 1024) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "%s: the services need a port above 1023; forward port %d to it".formatted(name, port));
      }
    }
  }

  /** Refuses paths that the sandbox of the package's services hides. */
  void requireVisible(Collection<Path> paths) throws CommandFailure {
    for (Path path : paths) {
      if (layout.isPackage()
          && Stream.of("/home", "/root", "/tmp", "/var/tmp").anyMatch(path::startsWith)) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "the services cannot see %s; use a directory below /srv or /mnt".formatted(path));
      }
    }
  }

  void save() throws IOException {
    layout.createDirectories(directories());
    layout.writeSettings(path(), text);
  }
}
