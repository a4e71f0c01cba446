package io.sealift.app.setup;

import io.sealift.app.layout.SettingsFile;
import io.sealift.app.layout.StoreAndKeySettings;
import io.sealift.client.report.CommandFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Changes to a site's settings, as a map from setting name to new value. An empty value removes a
 * setting.
 */
public record SettingOverrides(Map<String, String> values) {
  /** The settings that {@code --set} cannot change, because the certificates depend on them. */
  private static final Set<String> IMMUTABLE_SETTINGS =
      Set.of(
          SettingsFile.REGION,
          ServerSetup.REGIONS,
          "broker.host",
          "broker.certificate-directory",
          "authority.directory");

  boolean has(String name) {
    return values.containsKey(name);
  }

  /**
   * Validates each override, and applies it to every settings file that supports that setting. Does
   * not save the files.
   *
   * @throws CommandFailure with {@code USAGE} for an unknown or invalid setting, or if two settings
   *     share a port or a directory
   */
  public void applyTo(List<SettingsFile> files) throws IOException, CommandFailure {
    if ("".equals(values.get(StoreAndKeySettings.URL))) {
      files.forEach(file -> StoreAndKeySettings.BUCKET_SETTING_NAMES.forEach(file::remove));
    }
    for (Map.Entry<String, String> setting : values.entrySet()) {
      String name = setting.getKey();
      List<SettingsFile> owners =
          files.stream().filter(file -> file.key(name).isPresent()).toList();
      if (owners.isEmpty() || IMMUTABLE_SETTINGS.contains(name)) {
        throw CommandFailure.usage(
            "--set: %s is not a setting that this command takes; see docs/reference/configuration.md"
                .formatted(name));
      }
      for (SettingsFile file : owners) {
        apply(file, name, setting.getValue());
      }
    }
    requireUsable(files);
  }

  private static void apply(SettingsFile file, String name, String text) throws CommandFailure {
    if (text.isEmpty()) {
      file.remove(name);
      return;
    }
    try {
      Object value = file.key(name).orElseThrow().type().parser().apply(text.strip());
      file.set(name, value instanceof Path path ? path.toAbsolutePath() : text);
    } catch (IllegalArgumentException e) {
      String option = name.equals(StoreAndKeySettings.URL) ? "--store" : "--set " + name;
      throw CommandFailure.usage("%s: %s".formatted(option, e.getMessage()), e);
    }
  }

  private static void requireUsable(List<SettingsFile> files) throws IOException, CommandFailure {
    List<String> usedResources = new ArrayList<>();
    for (SettingsFile file : files) {
      file.requireAllowed();
      file.directories().forEach(path -> usedResources.add("directory " + path));
      for (String name : file.portSettingNames()) {
        if (!file.get(name).equals("0")) {
          usedResources.add("port " + file.get(name));
        }
      }
    }
    for (String resource : usedResources) {
      if (Collections.frequency(usedResources, resource) > 1) {
        throw CommandFailure.usage(
            "two settings have the %s; give each its own".formatted(resource));
      }
    }
  }
}
