package io.sealift.app.run;

import io.sealift.app.layout.BackedUpSiteFiles;
import io.sealift.app.layout.HeadOfficeRoles;
import io.sealift.app.layout.Role;
import io.sealift.cli.terminal.SystemdNotifier;
import io.sealift.client.report.CommandFailure;
import io.sealift.coordinator.Coordinator;
import io.sealift.coordinator.CoordinatorSettings;
import io.sealift.runtime.config.ConfigValues;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine.Command;

/** {@code coordinator}: runs one coordinator that connects to an external Kafka. */
@Command(
    name = "coordinator",
    description = {"Run a coordinator.", "Its settings come from a file and the environment."})
public final class CoordinatorCommand extends ForegroundServiceCommand {

  public CoordinatorCommand() {
    super(Role.COORDINATOR);
  }

  @Override
  RunningRole start(ConfigValues values) throws IOException, InterruptedException, CommandFailure {
    CoordinatorSettings settings =
        CoordinatorSettings.of(values, HeadOfficeRoles.targets(config()));
    try {
      Coordinator coordinator =
          Coordinator.start(
              settings,
              new RoleMetricsRegistry(),
              reason -> SystemdNotifier.status("waiting: " + reason),
              BackedUpSiteFiles.of(settings, config()));
      SystemdNotifier.ready("running");
      return new RunningRole(
          coordinator,
          new CompletableFuture<>(),
          Map.of("port", coordinator.port(), "metricsPort", coordinator.metricsPort()),
          "ready %s://%s:%d"
              .formatted(
                  settings.certificate().isPresent() ? "https" : "http",
                  settings.bindHost(),
                  coordinator.port()));
    } catch (TimeoutException e) {
      throw cannotStart(e);
    }
  }
}
