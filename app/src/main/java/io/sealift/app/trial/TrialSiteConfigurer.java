package io.sealift.app.trial;

import io.sealift.app.broker.BrokerConfig;
import io.sealift.app.broker.FreePortFinder;
import io.sealift.app.layout.MachineLayout;
import io.sealift.app.layout.Role;
import io.sealift.app.layout.SettingsFile;
import io.sealift.app.layout.TrialClusterLayout;
import io.sealift.app.setup.ServerSetup;
import io.sealift.app.setup.SettingOverrides;
import io.sealift.app.setup.StoreSetup;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.FailureWithRemedy;
import io.sealift.coordinator.CoordinatorSettings;
import io.sealift.coordinator.MetricsAddress;
import io.sealift.coordinator.certificate.CertificateAuthoritySettings;
import io.sealift.model.AgentId;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.Principals;
import io.sealift.protocol.api.Remedy;
import io.sealift.security.authority.RoleCertificateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Prepares and saves the settings files of a trial cluster's sites. They are like the files that
 * {@code server init} and {@code join} write, but with free ports on the loopback address. Confined
 * to one thread.
 */
final class TrialSiteConfigurer {
  static final String HOST = "127.0.0.1";

  private static final String LOOPBACK_PORT = CoordinatorSettings.LOOPBACK_PORT.name();
  private static final Map<String, String> NEW_AGENT_DEFAULTS =
      Map.of(
          "agent.bind-host", HOST,
          "agent.control-port", "0",
          "agent.block-port", "0",
          "agent.management-port", "0");

  private final TrialClusterSettings settings;
  private final RegionId serverRegion;
  private final ServerSetup server;
  private final boolean hasBroker;
  private final Map<RegionId, StoreSetup> storeSetups = new LinkedHashMap<>();
  private final List<String> pendingNotices = new ArrayList<>();

  /** Checks the options, and tests the S3 and Vault servers that they name. Saves nothing. */
  TrialSiteConfigurer(TrialClusterSettings settings, Map<String, String> environment)
      throws IOException, CommandFailure {
    this.settings = settings;
    this.serverRegion = serverRegion(settings);
    this.server = ServerSetup.of(settings.layout().site(serverRegion), HOST, serverRegion);
    this.hasBroker =
        server.coordinator().isNew()
            ? settings.kafka().isEmpty()
            : !server.coordinator().get(CertificateAuthoritySettings.DIRECTORY.name()).isEmpty();
    server.requireAuthority();
    configureServer();
    addAgent(serverRegion, server.agent(), environment);
    for (RegionId region : settings.regions()) {
      if (!region.equals(serverRegion)) {
        SettingsFile agent = new SettingsFile(Role.AGENT, settings.layout().site(region));
        agent.setAgentIdentityIfMissing(region, AgentId.of(region, 1));
        withAgentSettings(region, agent, Map.of()).applyTo(List.of(agent));
        addAgent(region, agent, environment);
      }
    }
  }

  private static RegionId serverRegion(TrialClusterSettings settings) throws IOException {
    TrialClusterLayout layout = settings.layout();
    List<RegionId> missing = new ArrayList<>(layout.regions());
    missing.removeAll(settings.regions());
    if (!missing.isEmpty()) {
      throw new IOException(
          "regions: %s contains regions that are not in the list: %s; name them, move the directories of removed ones away, or start again with another --dir"
              .formatted(
                  layout.root().toAbsolutePath().normalize(),
                  missing.stream().map(RegionId::value).collect(Collectors.joining(", "))));
    }
    Optional<RegionId> existingRegion = layout.headOfficeRegion();
    for (RegionId region : layout.regions()) {
      if (existingRegion.isEmpty()
          && Files.exists(Role.AGENT.fileIn(layout.site(region).settings()))) {
        throw new FailureWithRemedy.IoFailure(
            layout.sites() + " lacks the site with Kafka and the coordinator",
            Remedy.restore("move its directory back, or run"));
      }
    }
    return existingRegion.orElse(settings.regions().get(0));
  }

  private void configureServer() throws IOException, CommandFailure {
    SettingsFile coordinator = server.coordinator();
    Map<String, String> defaults = new HashMap<>();
    defaults.put(ServerSetup.API_PORT, freePort(coordinator, ServerSetup.API_PORT));
    defaults.put(MetricsAddress.PORT.name(), freePort(coordinator, MetricsAddress.PORT.name()));
    defaults.put(LOOPBACK_PORT, loopbackPort());
    settings.diskReserve().ifPresent(size -> defaults.put("kafka.disk-reserve", size.toString()));
    if (coordinator.isNew()) {
      defaults.put("coordinator.bind-host", HOST);
    }
    if (hasBroker && settings.kafka().isPresent()) {
      throw CommandFailure.usage(
          "--kafka: the cluster in %s has its own Kafka; name a new directory"
              .formatted(settings.layout().root()));
    }
    if (hasBroker) {
      defaults.put(BrokerConfig.PORT.name(), freePort(server.kafka(), BrokerConfig.PORT.name()));
    }
    settings.kafka().ifPresent(servers -> defaults.put(SettingsFile.KAFKA, servers));
    server.apply(withAgentSettings(serverRegion, server.agent(), defaults));
    coordinator.set(
        ServerSetup.REGIONS,
        settings.regions().stream().map(RegionId::value).collect(Collectors.joining(",")));
    if (!hasBroker) {
      // A coordinator with a CA directory manages Kafka's ACLs, which is wrong for external Kafka.
      coordinator.remove(CertificateAuthoritySettings.DIRECTORY.name());
      useExternalKafka(coordinator);
    }
  }

  /**
   * Lets a new role connect to an external Kafka without TLS. {@code up} has checked that the user
   * allows this.
   */
  private static void useExternalKafka(SettingsFile role) {
    if (role.isNew()) {
      role.set("kafka.client.security.protocol", "PLAINTEXT");
      role.set(KafkaSettings.CLEAR_TEXT.name(), true);
    }
  }

  /** Returns the port saved in the named setting if it is still free, or else any free port. */
  private static String freePort(SettingsFile role, String name) throws IOException {

    return Integer.toString(
        FreePortFinder.preferredOrAny(role.isNew() ? 0 : FreePortFinder.parse(role.get(name))));
  }

  private String loopbackPort() throws IOException {
    if (settings.port() != 0) {
      FreePortFinder.requireFree(settings.port());
      return Integer.toString(settings.port());
    }
    String previousPort = server.coordinator().get(LOOPBACK_PORT);
    String port = freePort(server.coordinator(), LOOPBACK_PORT);
    if (!previousPort.isEmpty() && !port.equals(previousPort)) {
      pendingNotices.add(
          "another program has port %s, so the cluster now uses %s: restart running commands such as image serve, and open the console again"
              .formatted(previousPort, port));
    }
    return port;
  }

  /**
   * Merges the trial cluster's defaults for an agent with the user's options, which take
   * precedence.
   */
  private SettingOverrides withAgentSettings(
      RegionId region, SettingsFile agent, Map<String, String> defaults) {
    Map<String, String> merged = new TreeMap<>(defaults);
    if (agent.isNew()) {
      merged.putAll(NEW_AGENT_DEFAULTS);
    }
    settings.diskReserve().ifPresent(size -> merged.put("agent.store-reserve", size.toString()));
    merged.putAll(settings.overrides().getOrDefault(region, Map.of()));
    return new SettingOverrides(merged);
  }

  private void addAgent(RegionId region, SettingsFile agent, Map<String, String> environment)
      throws IOException, CommandFailure {
    agent.set(SettingsFile.KAFKA, kafkaServers());
    if (!hasBroker) {
      useExternalKafka(agent);
    }
    Map<String, String> overrides = settings.overrides().getOrDefault(region, Map.of());
    StoreSetup store =
        StoreSetup.of(
            settings.layout().site(region), agent, new SettingOverrides(overrides), environment);
    Optional<List<Object>> bucket = bucket(store);
    for (StoreSetup other : storeSetups.values()) {
      if (bucket.isPresent() && bucket.equals(bucket(other))) {
        throw CommandFailure.usage(
            "--store: two regions have %s; give each its own prefix"
                .formatted(bucket.get().get(0)));
      }
    }
    // Test S3 and Vault only for changed settings, or one outage would stop the whole start.
    if (!overrides.isEmpty()) {
      store.check(settings.agentsPerRegion(), _ -> true);
    }
    storeSetups.put(region, store);
  }

  private static Optional<List<Object>> bucket(StoreSetup store) throws CommandFailure {
    return store.settings().bucket().map(bucket -> List.of(bucket.url(), bucket.endpoint()));
  }

  /**
   * Writes the sites' settings, the head office's certificates, and the client properties file for
   * Kafka's command-line tools.
   */
  void save(Consumer<String> notices) throws IOException {
    for (StoreSetup store : storeSetups.values()) {
      store.layout().createDirectories(store.agent().directories());
      store.save(notices);
    }
    server.createCertificates(serverRegion, false);
    if (hasBroker) {
      server.kafka().save();
    }
    server.coordinator().save();
    for (StoreSetup store : storeSetups.values()) {
      store.agent().save();
    }
    Map<String, String> clientProperties =
        new TreeMap<>(Map.of("bootstrap.servers", kafkaServers()));
    if (hasBroker) {
      clientProperties.putAll(
          RoleCertificateFiles.clientProperties(
              server.layout().certificates().resolve(Principals.ADMIN)));
    }
    StringBuilder lines = new StringBuilder();
    clientProperties.forEach(
        (name, value) -> lines.append(name + "=" + SettingsFile.escape(value) + "\n"));
    MachineLayout.writeIfChanged(settings.layout().kafkaClientFile(), lines.toString());
    pendingNotices.forEach(notices);
  }

  ServerSetup server() {
    return server;
  }

  boolean hasBroker() {
    return hasBroker;
  }

  StoreSetup storeSetup(RegionId region) {
    return Objects.requireNonNull(storeSetups.get(region));
  }

  String kafkaServers() throws IOException {
    return server.coordinator().get(SettingsFile.KAFKA);
  }
}
