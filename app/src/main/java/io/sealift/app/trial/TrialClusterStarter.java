package io.sealift.app.trial;

import io.sealift.app.layout.TrialClusterLayout;
import io.sealift.app.run.ForegroundRunner;
import io.sealift.cli.argument.RegionNameParser;
import io.sealift.cli.terminal.CommandHintFormatter;
import io.sealift.client.ApiClient;
import io.sealift.client.RestFailure;
import io.sealift.client.TrialClusterStartupLock;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.site.KnownSitesCache;
import io.sealift.coordinator.problem.ProblemCode;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.Problem;
import io.sealift.protocol.api.RegionApi;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts a cluster in this process for a command, and waits until every region has its agents. */
final class TrialClusterStarter {
  private static final Logger LOGGER = LoggerFactory.getLogger(TrialClusterStarter.class);
  private static final int UNAUTHORIZED = 401;

  private static final List<String> DEFAULT_REGIONS = List.of("north", "south", "west");

  private TrialClusterStarter() {}

  /**
   * Returns the regions to start: those in {@code requestedRegions}, or else the cluster's existing
   * regions, or else the three default regions.
   */
  static List<RegionId> regions(TrialClusterLayout layout, List<String> requestedRegions)
      throws IOException, CommandFailure {
    List<RegionId> regions =
        new ArrayList<>(requestedRegions.isEmpty() ? layout.regions() : List.of());
    for (String name :
        requestedRegions.isEmpty() && regions.isEmpty() ? DEFAULT_REGIONS : requestedRegions) {
      regions.add(RegionNameParser.parse("--regions", name));
    }
    return regions;
  }

  /** Returns a consumer that prints each notice for the user to {@code err}, and logs it. */
  static Consumer<String> notices(PrintWriter err) {
    return notice -> {
      LOGGER.atInfo().addKeyValue("reason", notice).log("notice to the operator");
      err.println("sealift: " + notice);
      err.flush();
    };
  }

  /**
   * Starts the cluster. A region's problems are printed to {@code err}, during and after the start.
   */
  static TrialCluster start(
      TrialClusterSettings settings,
      Map<String, String> environment,
      Optional<TrialLoginSaver> loginSaver,
      CommandHintFormatter hints,
      PrintWriter err)
      throws IOException, InterruptedException, CommandFailure {
    try (TrialClusterStartupLock startupLock =
        TrialClusterStartupLock.starting(settings.layout().root())) {
      Path logs = settings.layout().logs();
      System.setProperty("sealift.logs", logs.toString());
      Runnable onLocked =
          () -> {
            ForegroundRunner.prepare("logback-cluster.xml");
            startupLock.acquire();
            loginSaver.ifPresent(TrialLoginSaver::begin);
          };
      TrialCluster cluster = TrialCluster.start(settings, environment, onLocked, notices(err));
      boolean isStarted = false;
      try {
        loginSaver.ifPresent(saver -> saver.complete(cluster.login(), cluster.endpoint()));
        awaitRegions(
            cluster,
            loginSaver.isPresent() ? Optional.of(environment) : Optional.empty(),
            hints,
            err);
        cluster.sync();
        isStarted = true;
        return cluster;
      } finally {
        if (!isStarted) {
          cluster.close();
        }
      }
    } catch (TimeoutException e) {
      throw CommandFailure.failed(
          "cannot start: %s; see %s".formatted(e.getMessage(), settings.layout().logs()), e);
    }
  }

  /**
   * Waits for all agents, and warns about stores with data that the cluster does not know.
   *
   * @param userEnvironment the user's environment variables; if present, the agents' addresses are
   *     saved in that user's {@link KnownSitesCache}
   */
  private static void awaitRegions(
      TrialCluster cluster,
      Optional<Map<String, String>> userEnvironment,
      CommandHintFormatter hints,
      PrintWriter err)
      throws IOException, InterruptedException, CommandFailure {
    try {
      cluster.awaitAgents();
      if (userEnvironment.isPresent()) {
        var _ =
            new KnownSitesCache(
                    new ApiClient(cluster.login(), TrialCluster.TIMEOUT), userEnvironment.get())
                .refresh();
      }
      for (Problem problem : cluster.client().call(RegionApi.LIST_PROBLEMS).problems()) {
        if (problem.code().equals(ProblemCode.STORE_UNKNOWN.name())) {
          err.println("sealift: " + problem.message() + ". " + problem.detail().orElse(""));
          problem.remedy().ifPresent(remedy -> err.println("sealift: " + hints.hint(remedy)));
        }
      }
    } catch (RestFailure e) {
      if (e.status() != UNAUTHORIZED) {
        throw e;
      }
      // Only warn, because the user may have replaced the administrator's access key on purpose.
      err.println(
          "sealift: the access key in %s is deleted or disabled; for a new one, delete the file and start again"
              .formatted(cluster.administratorKeyFile()));
    }
    err.flush();
  }
}
