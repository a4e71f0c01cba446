package io.sealift.app.setup;

import io.sealift.app.layout.MachineLayout;
import io.sealift.app.layout.SettingsFile;
import io.sealift.app.layout.StoreAndKeySettings;
import io.sealift.app.layout.TrialClusterLayout;
import io.sealift.cli.argument.PathConverter;
import io.sealift.client.report.CommandFailure;
import io.sealift.runtime.privilege.EffectiveUser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of {@code server init} and {@code join}: where the files go, and further settings.
 */
final class SetupOptions {

  @Option(
      names = "--store",
      paramLabel = "STORE",
      description =
          "Directory or s3://BUCKET/PREFIX for the region's images; by default"
              + " /var/lib/sealift/store.")
  private @Nullable String store;

  @Option(
      names = "--key-ring",
      paramLabel = "DIR",
      description = "Directory for the region's keys; by default /var/lib/sealift/keys.",
      converter = PathConverter.Unrestricted.class)
  private @Nullable Path keyRing;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "A further setting, as agent.block-port=7000. Can be repeated.")
  private Map<String, String> settings = new LinkedHashMap<>();

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Put all files into this directory, and start no services. Needs no root.")
  private @Nullable Path directory;

  MachineLayout layout() throws IOException, CommandFailure {
    if (directory == null && !EffectiveUser.isRoot()) {
      throw CommandFailure.usage(
          "only root can set up the services: use sudo, or name a directory of your own with"
              + " --dir");
    }
    if (directory != null && new TrialClusterLayout(directory).hasSites()) {
      throw CommandFailure.usage(
          "--dir: %s has a trial cluster; name another directory".formatted(directory));
    }
    if (directory == null) {
      return MachineLayout.PACKAGE;
    }
    MachineLayout layout = MachineLayout.in(directory);
    layout.requireNotMoved();
    return layout;
  }

  SettingOverrides overrides() throws CommandFailure {
    Map<String, String> values = new LinkedHashMap<>();
    if (store != null && isUrl(store)) {
      values.put(StoreAndKeySettings.URL, store);
    } else if (store != null) {
      values.put(StoreAndKeySettings.URL, "");
      values.put(SettingsFile.STORE, Path.of(store).toAbsolutePath().normalize().toString());
    }
    if (keyRing != null) {
      values.put(SettingsFile.KEY_RING, keyRing.toAbsolutePath().normalize().toString());
    }
    for (Map.Entry<String, String> setting : settings.entrySet()) {
      if (setting.getValue().isBlank()) {
        throw CommandFailure.usage("--set %s: is empty".formatted(setting.getKey()));
      }
      values.putIfAbsent(setting.getKey(), setting.getValue());
    }
    return new SettingOverrides(values);
  }

  /**
   * Whether the text resembles a URL. Lenient, so that a mistyped URL is not taken as a directory.
   */
  private static boolean isUrl(String text) {
    return text.matches("(?s)\\w+(:|//).*");
  }
}
