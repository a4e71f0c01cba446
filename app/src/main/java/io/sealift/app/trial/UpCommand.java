package io.sealift.app.trial;

import io.sealift.app.layout.Role;
import io.sealift.app.layout.TrialClusterLayout;
import io.sealift.app.layout.TrialDirectoryGuard;
import io.sealift.app.run.ForegroundRunner;
import io.sealift.app.setup.ServerSetup;
import io.sealift.cli.argument.ByteCountConverter;
import io.sealift.cli.command.InterruptibleCommand;
import io.sealift.cli.command.Subcommand;
import io.sealift.client.ClusterFinder;
import io.sealift.client.report.CommandFailure;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.KafkaFeatureCheck;
import io.sealift.net.kafka.KafkaReachability;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.runtime.config.ByteSize;
import io.sealift.security.recovery.RecoveryKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code up}: runs a whole trial cluster in this process, in the foreground. */
@Command(
    name = "up",
    description = {
      "Start a cluster on this machine, and run it until Ctrl-C.",
      "It sets up a site for each region, and logs you in. Your images stay in its directory. The"
          + " next 'up' continues with them."
    })
public final class UpCommand extends Subcommand {

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Directory of the cluster; by default SEALIFT_DIR or .sealift.")
  private @Nullable Path directory;

  @Option(
      names = "--regions",
      split = ",",
      paramLabel = "REGION",
      description = "Names of the regions; by default the existing ones, or north,south,west.")
  private List<String> regions = List.of();

  @Option(
      names = {"-p", "--port"},
      defaultValue = "0",
      paramLabel = "PORT",
      description = "Port of the console and the API without TLS; by default any free port.")
  private int port;

  @Option(
      names = "--kafka",
      paramLabel = "HOST:PORT",
      description =
          "Use this Kafka, "
              + KafkaFeatureCheck.MIN_VERSION
              + " or newer; by default the cluster starts its own.")
  private @Nullable String kafka;

  @Option(
      names = "--kafka-clear-text",
      description = "Connect to a Kafka on another machine without TLS.")
  private boolean clearText;

  @Option(
      names = "--agents",
      defaultValue = "1",
      paramLabel = "N",
      description = "Agents in each region; by default 1.")
  private int agents;

  @Option(
      names = "--disk-reserve",
      paramLabel = "SIZE",
      converter = ByteCountConverter.class,
      description =
          "Disk space that copies and imports leave free; by default a tenth of the disk, and at"
              + " most 10GiB.")
  private @Nullable Long diskReserve;

  @Mixin private TrialSiteOptions siteOptions = new TrialSiteOptions();

  /** The JSON output of a started cluster. {@code ready} must stay first: scripts wait for it. */
  private record Ready(
      boolean ready,
      String endpoint,
      String tlsEndpoint,
      String metrics,
      String kafka,
      String dir,
      Optional<String> recoveryKey) {}

  @Override
  protected void run() throws IOException, InterruptedException, CommandFailure {
    Optional<Path> requestedDirectory =
        Optional.ofNullable(directory).or(() -> ClusterFinder.namedDirectory(environment()));
    Path root = requestedDirectory.orElse(TrialClusterLayout.DEFAULT);
    TrialClusterLayout layout = new TrialClusterLayout(root);
    if (requestedDirectory.isEmpty()) {
      new TrialDirectoryGuard(layout).requireMarkedOrNew(environment());
    }
    if (!Role.configuredIn(root).isEmpty()) {
      throw CommandFailure.usage(
          "%s belongs to an installed site: start its services, or name another directory"
              .formatted(root));
    }
    TrialClusterSettings settings = settings(layout);
    if (kafka != null) {
      requireReachable(kafka);
      if (!clearText && !KafkaSettings.isPrivate(kafka, Map.of())) {
        throw CommandFailure.usage(
            "--kafka: the connection to %s would not be encrypted: allow it with --kafka-clear-text,"
                    .formatted(kafka)
                + " or run the roles separately with TLS");
      }
      // Check Kafka's version only for a new cluster. An existing cluster may need credentials from
      // its settings to reach Kafka, so leave the check to its coordinator.
      if (layout.headOfficeRegion().isEmpty()) {
        KafkaFeatureCheck.require(KafkaSettings.of(kafka));
      }
    }

    if (InterruptibleCommand.isTerminal(environment())) {
      err().println("Starting Sealift. This takes up to a minute.");
      err().flush();
    }
    TrialLoginSaver loginSaver =
        new TrialLoginSaver(environment(), layout, hints(), TrialClusterStarter.notices(err()));
    TrialCluster cluster =
        TrialClusterStarter.start(settings, environment(), Optional.of(loginSaver), hints(), err());
    Optional<String> recoveryKey = cluster.newRecoveryKey().map(RecoveryKey::text);
    commandOutput.result(
        new Ready(
            true,
            cluster.endpoint(),
            "https://" + cluster.login().endpoint().getAuthority(),
            cluster.metricsUrl(),
            cluster.kafkaServers(),
            root.toString(),
            recoveryKey));
    List<RegionId> runningRegions =
        settings.regions().stream()
            .filter(region -> !cluster.stoppedRegions().contains(region))
            .toList();
    new WelcomeMessage(
            spec().root().name(),
            root,
            cluster.endpoint(),
            cluster.metricsUrl(),
            runningRegions,
            loginSaver.context())
        .lines()
        .forEach(commandOutput::line);
    recoveryKey.ifPresent(key -> ServerSetup.printRecoveryKey(key, commandOutput));
    ForegroundRunner.run(cluster, err());
  }

  private TrialClusterSettings settings(TrialClusterLayout layout)
      throws IOException, CommandFailure {
    List<RegionId> regionIds = TrialClusterStarter.regions(layout, regions);
    try {
      return new TrialClusterSettings(
          layout,
          regionIds,
          port,
          Optional.ofNullable(kafka),
          agents,
          Optional.ofNullable(diskReserve).map(ByteSize::new),
          siteOptions.overrides(regionIds));
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage("--" + e.getMessage(), e);
    }
  }

  private static void requireReachable(String servers) throws IOException, CommandFailure {
    try {
      KafkaReachability.localAddress(servers);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage("--kafka: must be HOST:PORT, not '%s'".formatted(servers), e);
    }
  }
}
