package io.sealift.app.layout;

import io.sealift.app.broker.BrokerConfig;
import io.sealift.app.broker.FreePortFinder;
import io.sealift.coordinator.certificate.CertificateAuthoritySettings;
import io.sealift.coordinator.tunnel.LocalTargets;
import io.sealift.model.AgentId;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.Endpoint;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Tells the roles of a head office where the other roles of their machine listen. The addresses
 * come from the settings files in the same directory, so no request can choose where a tunnel
 * leads.
 */
public record HeadOfficeRoles(SettingsFile kafka, SettingsFile coordinator, SettingsFile agent) {
  /**
   * Reads the settings next to a role's own file.
   *
   * @return empty if the file has no standard name, as in a container, or if the machine has no
   *     coordinator that sites can join
   */
  private static Optional<HeadOfficeRoles> readBeside(Role role, Optional<Path> config) {
    Optional<MachineLayout> site = config.flatMap(role::siteOf);
    if (site.isEmpty()) {
      return Optional.empty();
    }
    try {
      SettingsFile coordinator = new SettingsFile(Role.COORDINATOR, site.get());
      return coordinator.isNew()
              || coordinator.get(CertificateAuthoritySettings.DIRECTORY.name()).isEmpty()
          ? Optional.empty()
          : Optional.of(
              new HeadOfficeRoles(
                  new SettingsFile(Role.KAFKA, site.get()),
                  coordinator,
                  new SettingsFile(Role.AGENT, site.get())));
    } catch (IOException | IllegalArgumentException e) {
      // Another role's file must not stop this role. The doctor names an unreadable file.
      return Optional.empty();
    }
  }

  /** Returns the ports to which the coordinator with this settings file opens tunnels. */
  public static LocalTargets targets(Optional<Path> config) throws IOException {
    Optional<HeadOfficeRoles> roles = readBeside(Role.COORDINATOR, config);
    return roles.isPresent()
        ? new LocalTargets(roles.get().brokerEndpoints(), roles.get().agentPorts())
        : LocalTargets.NONE;
  }

  /**
   * Returns the API's address for the agent with this settings file, if it is the head office's.
   */
  public static Optional<URI> coordinatorUrl(Optional<Path> config) throws IOException {
    Optional<SettingsFile> coordinatorSettings =
        readBeside(Role.AGENT, config).map(HeadOfficeRoles::coordinator);
    return coordinatorSettings.isEmpty()
            || coordinatorSettings.get().get("coordinator.tls-certificate").isEmpty()
        ? Optional.empty()
        : listener(coordinatorSettings.get(), "coordinator.bind-host", "coordinator.port")
            .map(api -> URI.create("https://" + api));
  }

  /** Returns the broker's local listener, unless the coordinator uses another Kafka. */
  private List<Endpoint> brokerEndpoints() throws IOException {
    int port = FreePortFinder.parse(kafka.get(BrokerConfig.LOCAL_PORT.name()));
    List<String> addresses =
        List.of(
            "localhost:" + port,
            Endpoint.toUrlHost(kafka.get(BrokerConfig.HOST.name()))
                + ":"
                + kafka.get(BrokerConfig.PORT.name()));
    return port != 0 && addresses.contains(coordinator.get(SettingsFile.KAFKA))
        ? List.of(new Endpoint("127.0.0.1", port))
        : List.of();
  }

  private Optional<LocalTargets.Agent> agentPorts() throws IOException {
    Optional<Endpoint> control = listener(agent, "agent.bind-host", "agent.control-port");
    Optional<Endpoint> block = listener(agent, "agent.bind-host", "agent.block-port");
    try {
      var id =
          new QualifiedAgentId(
              new RegionId(agent.get(SettingsFile.REGION)),
              new AgentId(agent.get(SettingsFile.AGENT_ID)));
      return control.flatMap(controlEndpoint ->
          block.map(blockEndpoint -> new LocalTargets.Agent(id, controlEndpoint, blockEndpoint)));
    } catch (IllegalArgumentException notSetUp) {
      return Optional.empty();
    }
  }

  /** Returns a port's address for this machine. Empty for port 0, which changes at each start. */
  private static Optional<Endpoint> listener(
      SettingsFile settings, String hostSetting, String portSetting) throws IOException {
    // The coordinator's certificate has the name localhost, but not its address.
    String name =
        settings
            .get(hostSetting)
            .replaceFirst(
                "^(0\\.0\\.0\\.0|127\\.0\\.0\\.1|\\[?::]?)$",
                settings.role() == Role.COORDINATOR ? "localhost" : "127.0.0.1");
    try {
      return Optional.of(Endpoint.of(name, FreePortFinder.parse(settings.get(portSetting))));
    } catch (IllegalArgumentException noFixedAddress) {
      return Optional.empty();
    }
  }
}
