package io.sealift.app.restore;

import io.sealift.app.broker.KafkaAdminOptions;
import io.sealift.app.layout.BackedUpSiteFiles;
import io.sealift.app.layout.MachineLayout;
import io.sealift.app.layout.Role;
import io.sealift.app.layout.TrialClusterLayout;
import io.sealift.app.layout.TrialDirectoryGuard;
import io.sealift.cli.terminal.CommandHintFormatter;
import io.sealift.client.ClusterFinder;
import io.sealift.client.report.CommandFailure;
import io.sealift.model.RegionId;
import io.sealift.runtime.privilege.RootPathChecks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options of {@code restore} that locate the installation: its directory or settings files, and
 * its Kafka.
 */
final class RestoreOptions implements CommandHintFormatter.SiteOption {

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "Directory of 'sealift up' or 'server init'; by default SEALIFT_DIR, .sealift,"
              + " or the roles in /etc/sealift.")
  private @Nullable Path directory;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Settings of a coordinator or an agent outside /etc/sealift; can be repeated.")
  private List<Path> configs = List.of();

  private boolean isSite;

  @Mixin private KafkaAdminOptions kafka = new KafkaAdminOptions();

  /**
   * Locates the installation to restore. Tries the options, the environment, the working directory,
   * and the Debian package's settings, in this order. Ignores the saved login, which may point to
   * another cluster after any {@code sealift up}.
   *
   * @param hasSiteBackup whether the backup is of an installed site rather than a trial cluster; it
   *     decides which of the two an empty directory becomes
   */
  LocalInstallation installation(Map<String, String> environment, boolean hasSiteBackup)
      throws IOException, CommandFailure {
    if (directory != null && !configs.isEmpty()) {
      throw CommandFailure.usage("--dir and --config: use only one of them");
    }
    Optional<Path> requestedDirectory =
        Optional.ofNullable(directory).or(() -> ClusterFinder.namedDirectory(environment));
    if (requestedDirectory.isPresent() && configs.isEmpty()) {
      Path root = requestedDirectory.get();
      RootPathChecks.requireSafeLocation(root);
      isSite =
          !Role.configuredIn(root).isEmpty()
              || (hasSiteBackup && !new TrialClusterLayout(root).hasSites());
      return isSite
          ? siteInstallation(MachineLayout.in(root), environment)
          : trialInstallation(root);
    }
    if (!configs.isEmpty()
        || Role.AGENT.isSetIn(environment)
        || Role.COORDINATOR.isSetIn(environment)
        || environment.containsKey(LocalInstallation.AUTHORITY_VARIABLE)) {
      return new LocalInstallation(List.of(), Optional.empty(), configs, environment, kafka);
    }
    boolean hasDefaultTrial = Files.exists(TrialClusterLayout.DEFAULT, LinkOption.NOFOLLOW_LINKS);
    boolean isInstalled = !Role.configuredIn(MachineLayout.PACKAGE.settings()).isEmpty();
    if (hasSiteBackup || (isInstalled && !hasDefaultTrial)) {
      return siteInstallation(MachineLayout.PACKAGE, environment);
    }
    new TrialDirectoryGuard(new TrialClusterLayout(TrialClusterLayout.DEFAULT))
        .requireMarkedOrNew(environment);
    return trialInstallation(TrialClusterLayout.DEFAULT);
  }

  @Override
  public boolean isSite() {
    return isSite;
  }

  private LocalInstallation siteInstallation(MachineLayout layout, Map<String, String> environment)
      throws IOException, CommandFailure {
    layout.requireCurrentFormat();
    SettingsRestorer settings = new SettingsRestorer(layout, BackedUpSiteFiles.SETTINGS_PART);
    if (!layout.isPackage()) {
      layout.requireNotMoved();
    }
    return new LocalInstallation(
        List.of(settings), Optional.empty(), List.of(), environment, kafka);
  }

  private LocalInstallation trialInstallation(Path root) throws IOException, CommandFailure {
    TrialClusterLayout trial = new TrialClusterLayout(root);
    trial.requireCurrentFormat();
    for (RegionId region : trial.regions()) {
      trial.site(region).updatePathsAfterMove();
    }
    return LocalInstallation.ofTrial(trial, trial.regions(), kafka);
  }
}
