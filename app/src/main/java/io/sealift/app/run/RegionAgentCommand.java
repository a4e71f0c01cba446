package io.sealift.app.run;

import io.sealift.agent.RegionAgent;
import io.sealift.agent.config.RegionAgentConfig;
import io.sealift.agent.config.RegionAgentSettings;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.store.StoreException;
import io.sealift.app.layout.HeadOfficeRoles;
import io.sealift.app.layout.Role;
import io.sealift.cli.terminal.SystemdNotifier;
import io.sealift.client.report.CommandFailure;
import io.sealift.net.tunnel.KafkaForwarder;
import io.sealift.runtime.config.ConfigValues;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code region-agent}: runs one agent that connects to an external Kafka. */
@Command(
    name = "region-agent",
    description = {
      "Run an agent of a region.",
      "Its settings come from a file and the environment."
    })
public final class RegionAgentCommand extends ForegroundServiceCommand {

  public RegionAgentCommand() {
    super(Role.AGENT);
  }

  @Override
  RunningRole start(ConfigValues values) throws IOException, InterruptedException, CommandFailure {
    RegionAgentSettings settings =
        RegionAgentConfig.of(values, HeadOfficeRoles.coordinatorUrl(config()));
    // The forwarders live as long as the process, because an agent that cannot start reports why.
    var _ =
        settings
            .kafka()
            .tunnel()
            .map(tunnel -> KafkaForwarder.start(tunnel, settings.kafka().bootstrapServers()));
    try {
      RegionAgent agent =
          RegionAgent.startAllowingOffline(
              settings, new RoleMetricsRegistry(), SystemdNotifier::status, SystemdNotifier::ready);
      String management = agent.managementEndpoint().toString();
      return new RunningRole(
          agent,
          agent.failure(),
          Map.of("management", management),
          "ready agent %s of region %s (management %s)"
              .formatted(settings.agentId(), settings.region(), management));
    } catch (StoreException | KmsException | IOException | IllegalStateException e) {
      throw cannotStart(e);
    }
  }
}
