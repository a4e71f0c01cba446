package io.sealift.site.trial;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.cli.argument.RegionOption;
import io.sealift.cli.command.CommandFailures;
import io.sealift.cli.context.StatusCommand;
import io.sealift.client.ApiClient;
import io.sealift.client.ClientSettings;
import io.sealift.client.ClusterSignal;
import io.sealift.client.OwnDirectories;
import io.sealift.client.RestFailure;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.config.ByteSize;
import io.sealift.coordinator.account.CoordinatorFiles;
import io.sealift.copy.RegionId;
import io.sealift.schedule.Backoff;
import io.sealift.schedule.Retries;
import io.sealift.site.run.Foreground;
import io.sealift.site.standalone.ClusterFiles;
import io.sealift.site.standalone.ClusterSettings;
import io.sealift.site.standalone.StandaloneCluster;
import io.sealift.site.standalone.StoreChange;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts a cluster in this process for a command, and waits until every region has its agents. */
final class ClusterStart {
  private static final Logger LOGGER = LoggerFactory.getLogger(ClusterStart.class);
  private static final Duration AGENTS_TIMEOUT = Duration.ofSeconds(60);
  private static final int UNAUTHORIZED = 401;

  private static final List<String> DEFAULT_REGIONS = List.of("north", "south", "west");

  private ClusterStart() {}

  /**
   * Checks the options of a cluster.
   *
   * @param regions the existing ones if this is empty, or three in a new directory
   */
  static ClusterSettings settings(
      Path directory,
      List<String> regions,
      int port,
      Optional<String> kafka,
      int agents,
      ByteSize reserve)
      throws IOException, CommandFailure {
    List<RegionId> ids = new ArrayList<>();
    for (String region : regions.isEmpty() ? existingRegions(directory) : regions) {
      ids.add(RegionOption.parse("--regions", region));
    }
    try {
      return new ClusterSettings(directory, ids, port, kafka, agents, reserve);
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, "--" + e.getMessage(), e);
    }
  }

  private static List<String> existingRegions(Path directory) throws IOException {
    List<String> names = new ClusterFiles(directory).regionNames();
    return names.isEmpty() ? DEFAULT_REGIONS : names;
  }

  /** Starts the cluster. Problems of a region are printed as lines, then and later. */
  static StandaloneCluster start(
      ClusterSettings settings,
      Map<RegionId, StoreChange> changes,
      OwnDirectories own,
      PrintWriter err)
      throws IOException, InterruptedException, CommandFailure {
    own.register(settings.directory()).ifPresent(warning -> CommandFailures.print(err, warning));
    try (ClusterSignal starting = ClusterSignal.starting(settings.directory())) {
      return start(settings, changes, own, err, starting);
    }
  }

  private static StandaloneCluster start(
      ClusterSettings settings,
      Map<RegionId, StoreChange> changes,
      OwnDirectories own,
      PrintWriter err,
      ClusterSignal starting)
      throws IOException, InterruptedException, CommandFailure {
    Path logs = settings.directory().resolve("logs").toAbsolutePath();
    System.setProperty("sealift.logs", logs.toString());
    StandaloneCluster cluster;
    try {
      cluster =
          StandaloneCluster.start(
              settings,
              changes,
              () -> {
                Foreground.logTo("logback-cluster.xml");
                starting.set();
              },
              notice -> {
                LOGGER.atInfo().addKeyValue("reason", notice).log("notice to the operator");
                err.println("sealift: " + notice);
                err.flush();
              });
    } catch (TimeoutException e) {
      throw new CommandFailure(
          ExitCode.FAILED, "cannot start: %s; see %s".formatted(e.getMessage(), logs), e);
    }
    boolean complete = false;
    try {
      own.registerClientSettings(settings.directory());
      awaitAgents(cluster, settings);
      for (JsonNode region : client(cluster).get("/v1/regions", Map.of()).path("regions")) {
        StatusCommand.unknownStore(region).ifPresent(line -> err.println("sealift: " + line));
      }
      err.flush();
      cluster.sync();
      complete = true;
    } catch (RestFailure e) {
      if (e.status() != UNAUTHORIZED) {
        throw e;
      }
      // Another access key may have replaced this one on purpose.
      err.println(
          "sealift: the access key in %s is deleted or disabled; for a new one, delete the file and start again"
              .formatted(
                  new CoordinatorFiles(new ClusterFiles(settings.directory()).coordinator())
                      .administrator()));
      err.flush();
      cluster.sync();
      complete = true;
    } finally {
      if (!complete) {
        cluster.close();
      }
    }
    return cluster;
  }

  static ApiClient client(StandaloneCluster cluster) {
    return new ApiClient(
        new ClientSettings(URI.create(cluster.endpoint()), cluster.administratorKey()),
        AGENTS_TIMEOUT);
  }

  private static void awaitAgents(StandaloneCluster cluster, ClusterSettings settings)
      throws IOException, InterruptedException, CommandFailure {
    ApiClient client = client(cluster);
    Retries retries = new Retries(Backoff.NEARBY, AGENTS_TIMEOUT);
    while (!retries.isOver()) {
      int able = 0;
      for (JsonNode region : client.get("/v1/regions", Map.of()).path("regions")) {
        able += region.path("agents").asInt() >= settings.agentsPerRegion() ? 1 : 0;
      }
      if (able >= settings.regions().size() - cluster.stoppedRegions().size()) {
        return;
      }
      retries.pause();
    }
    throw new CommandFailure(
        ExitCode.FAILED,
        "not every region has its agents after %d s; see %s"
            .formatted(AGENTS_TIMEOUT.toSeconds(), settings.directory().resolve("logs")));
  }
}
