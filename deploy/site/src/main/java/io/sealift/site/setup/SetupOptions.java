package io.sealift.site.setup;

import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.file.Owners;
import io.sealift.site.standalone.ClusterFiles;
import io.sealift.site.standalone.StoreAndKeySettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of {@code server init} and {@code join}: where the files go, and further settings.
 */
final class SetupOptions {
  static final String STORE = "agent.store-directory";
  static final String KEY_RING = "agent.key-ring-directory";
  static final String REGION = "agent.region";
  static final String AGENT_ID = "agent.id";
  static final String HOST = "agent.advertised-host";
  static final String KAFKA = "kafka.bootstrap-servers";

  /** The certificates depend on these. */
  private static final Set<String> FIXED =
      Set.of(
          REGION, "regions", "broker.host", "broker.certificate-directory", "authority.directory");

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
      description = "Directory for the region's keys; by default /var/lib/sealift/keys.")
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
    if (directory == null && !Owners.isRoot()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "only root can set up the services: use sudo, or name a directory of your own with"
              + " --dir");
    }
    if (directory != null && new ClusterFiles(directory).hasRegions()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--dir: %s has a trial cluster; name another directory".formatted(directory));
    }
    if (directory == null) {
      return MachineLayout.PACKAGE;
    }
    MachineLayout layout = MachineLayout.in(directory);
    layout.requireAtHome();
    return layout;
  }

  /** The settings that the options give, by name. */
  Map<String, String> given() {
    Map<String, String> all = new LinkedHashMap<>(settings);
    if (store != null && isUrl(store)) {
      all.put(StoreAndKeySettings.URL, store);
    } else if (store != null) {
      all.put(STORE, Path.of(store).toAbsolutePath().normalize().toString());
    }
    Optional.ofNullable(keyRing)
        .ifPresent(path -> all.put(KEY_RING, path.toAbsolutePath().normalize().toString()));
    return all;
  }

  /** A mistyped URL must not become a directory. */
  private static boolean isUrl(String text) {
    return text.matches("(?s)\\w+(:|//).*");
  }

  /** Checks each setting, and puts it into the files of the roles that have it. Saves nothing. */
  void applyTo(List<SettingsFile> files) throws IOException, CommandFailure {
    if (store != null && !isUrl(store)) {
      files.forEach(file -> StoreAndKeySettings.OF_BUCKET.forEach(file::remove));
    }
    for (Map.Entry<String, String> setting : given().entrySet()) {
      String name = setting.getKey();
      List<SettingsFile> owners =
          files.stream().filter(file -> file.key(name).isPresent()).toList();
      if (owners.isEmpty() || FIXED.contains(name)) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "--set: %s is not a setting that this command takes; see docs/configuration.md"
                .formatted(name));
      }
      if (setting.getValue().isBlank()) {
        throw new CommandFailure(ExitCode.USAGE, "--set %s: is empty".formatted(name));
      }
      for (SettingsFile file : owners) {
        try {
          Object value =
              file.key(name).orElseThrow().type().parser().apply(setting.getValue().strip());
          file.set(name, value instanceof Path path ? path.toAbsolutePath() : setting.getValue());
        } catch (IllegalArgumentException e) {
          throw new CommandFailure(
              ExitCode.USAGE,
              "%s: %s"
                  .formatted(
                      setting.getValue().equals(store) ? "--store" : "--set " + name,
                      e.getMessage()),
              e);
        }
      }
    }
    requireUsable(files);
  }

  private static void requireUsable(List<SettingsFile> files) throws IOException, CommandFailure {
    List<String> used = new ArrayList<>();
    for (SettingsFile file : files) {
      file.requireAllowed();
      file.directories().forEach(path -> used.add("directory " + path));
      for (String name : file.ports()) {
        used.add("port " + file.get(name));
      }
    }
    for (String each : used) {
      if (!each.equals("port 0") && Collections.frequency(used, each) > 1) {
        throw new CommandFailure(
            ExitCode.USAGE, "two settings have the %s; give each its own".formatted(each));
      }
    }
  }
}
