package io.sealift.app.setup;

import io.sealift.app.broker.BrokerConfig;
import io.sealift.app.broker.FreePortFinder;
import io.sealift.app.layout.MachineLayout;
import io.sealift.app.layout.Role;
import io.sealift.app.layout.SettingsFile;
import io.sealift.app.layout.SystemdServices;
import io.sealift.cli.terminal.CommandOutput;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ShellQuoting;
import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.coordinator.backup.SecretRecoveryKeyFile;
import io.sealift.coordinator.certificate.CertificateAuthoritySettings;
import io.sealift.model.AgentId;
import io.sealift.model.IdFormat;
import io.sealift.model.RegionId;
import io.sealift.net.dial.MachineAddresses;
import io.sealift.net.kafka.KafkaReachability;
import io.sealift.net.kafka.Principals;
import io.sealift.operations.backup.PinnedRecoveryKey;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.message.Endpoint;
import io.sealift.runtime.config.ConfigKey;
import io.sealift.runtime.config.Loopback;
import io.sealift.security.authority.CertificateDirectory;
import io.sealift.security.authority.RoleCertificateFiles;
import io.sealift.security.recovery.RecoveryKey;
import io.sealift.security.tls.TlsCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Creates or updates the settings and certificates of a cluster's first site, for {@code server
 * init} and {@code up}. Roles that are already configured keep their settings. Confined to one
 * thread.
 */
public record ServerSetup(
    MachineLayout layout,
    String host,
    SettingsFile kafka,
    SettingsFile coordinator,
    SettingsFile agent) {
  public static final String API_PORT = "coordinator.port";
  public static final String REGIONS = "regions";
  private static final String AGENT_BIND_HOST = "agent.bind-host";

  /**
   * Reads the site's settings, and generates initial settings for roles that are not set up yet.
   * Saves nothing.
   */
  public static ServerSetup of(MachineLayout layout, String host, RegionId region)
      throws IOException {
    SettingsFile kafka = new SettingsFile(Role.KAFKA, layout);
    SettingsFile coordinator = new SettingsFile(Role.COORDINATOR, layout);
    SettingsFile agent = new SettingsFile(Role.AGENT, layout);
    if (kafka.isNew()) {
      kafka.set(BrokerConfig.HOST.name(), host);
      kafka.set(BrokerConfig.BIND_HOST.name(), loopbackFor(host));
    }
    if (coordinator.isNew()) {
      coordinator.set(REGIONS, region);
      coordinator.set("kafka.replication-factor", 1);
      coordinator.set(CertificateAuthoritySettings.DIRECTORY.name(), layout.certificates());
    }
    if (agent.isNew()) {
      agent.set(SettingsFile.HOST, host);
      agent.set(AGENT_BIND_HOST, loopbackFor(host));
    }
    agent.setAgentIdentityIfMissing(region, AgentId.of(region, 1));
    return new ServerSetup(layout, host, kafka, coordinator, agent);
  }

  /**
   * Returns the address on which Kafka and the agent of a new head office listen. Other machines
   * reach both through the API's port.
   */
  private static String loopbackFor(String host) {
    return Loopback.isLoopback(host) && !host.equalsIgnoreCase("localhost") ? host : "127.0.0.1";
  }

  public List<SettingsFile> roles() {
    return List.of(kafka, coordinator, agent);
  }

  /**
   * Applies the given overrides, and updates the addresses that are derived from port settings.
   * Saves nothing.
   *
   * @throws CommandFailure with {@code USAGE} for an unknown or invalid setting
   */
  public void apply(SettingOverrides overrides) throws IOException, CommandFailure {
    overrides.applyTo(roles());
    setDerivedAddress(
        overrides, coordinator, CertificateAuthoritySettings.JOIN_URL.name(), url(), API_PORT);
    for (SettingsFile client : List.of(coordinator, agent)) {
      setDerivedAddress(
          overrides, client, SettingsFile.KAFKA, brokerAddress(), BrokerConfig.PORT.name());
      setDerivedAddress(
          overrides, client, SettingsFile.KAFKA, brokerAddress(), BrokerConfig.LOCAL_PORT.name());
    }
    keepKafkaLocal(!overrides.has(CertificateAuthoritySettings.JOIN_KAFKA.name()));
  }

  /**
   * Points this machine's roles to the broker's local port, because the machine may be unable to
   * reach its own public name.
   *
   * @param advertisesToSites whether to record the broker's public address for joining sites
   */
  private void keepKafkaLocal(boolean advertisesToSites) throws IOException {
    if (kafka.get(BrokerConfig.LOCAL_PORT.name()).isEmpty()) {
      if (Loopback.isLoopback(host)) {
        return;
      }
      kafka.set(BrokerConfig.LOCAL_PORT.name(), FreePortFinder.any());
    }
    if (advertisesToSites && coordinator.get(SettingsFile.KAFKA).equals(brokerAddress())) {
      coordinator.set(CertificateAuthoritySettings.JOIN_KAFKA.name(), brokerAddress());
    }
    for (SettingsFile client : List.of(coordinator, agent)) {
      if (client.get(SettingsFile.KAFKA).equals(brokerAddress())) {
        client.set(SettingsFile.KAFKA, localBroker());
      }
    }
  }

  private String localBroker() throws IOException {
    return "localhost:" + kafka.get(BrokerConfig.LOCAL_PORT.name());
  }

  private static void setDerivedAddress(
      SettingOverrides overrides,
      SettingsFile file,
      String name,
      String address,
      String portSetting) {
    if (!overrides.has(name) && (file.isNew() || overrides.has(portSetting))) {
      file.set(name, address);
    }
  }

  /** Returns the region in this machine's settings; empty if the machine is not set up yet. */
  public static Optional<RegionId> regionOf(MachineLayout layout) throws IOException {
    SettingsFile agent = new SettingsFile(Role.AGENT, layout);
    String region =
        agent.isNew()
            ? new SettingsFile(Role.COORDINATOR, layout).get(REGIONS)
            : agent.get(SettingsFile.REGION);
    return region.matches(IdFormat.NAME) ? Optional.of(new RegionId(region)) : Optional.empty();
  }

  /**
   * Returns a copy whose {@code host} is the one in the broker's settings file, instead of the one
   * that was passed to {@link #of}.
   */
  ServerSetup withSavedHost() throws IOException {
    return new ServerSetup(layout, kafka.get(BrokerConfig.HOST.name()), kafka, coordinator, agent);
  }

  /**
   * Changes the head office's settings and certificates to {@link #host}, if they name another
   * host. Stops the services first, so that an interrupted command never leaves them running with
   * the old host name.
   *
   * @return lines that say what the user must do next; none without a change
   * @throws CommandFailure with {@code REFUSED} if the authority is lost, or a loopback host does
   *     not reach the running broker
   */
  public List<String> changeHost(RegionId region, String program)
      throws IOException, InterruptedException, CommandFailure {
    String oldHost = withSavedHost().host();
    if (oldHost.equals(host)) {
      return List.of();
    }
    requireAuthority();
    // Does the broker answer only at the old host? If that is 127.0.0.1, it listens nowhere else.
    // Ask only for loopback, because a firewall may close Kafka's port at a public name.
    boolean isUnreachableAtNewHost =
        Loopback.isLoopback(host)
            && !oldHost.equals("127.0.0.1")
            && withSavedHost().isBrokerReachable()
            && !isBrokerReachable();

    if (isUnreachableAtNewHost) {
      throw CommandFailure.refused(
          "--host: %s does not lead to this server's Kafka; check the name and the firewall"
              .formatted(brokerAddress()));
    }
    new SystemdServices(layout).stop(roles());
    createCertificates(region, false);
    replaceHost(coordinator, CertificateAuthoritySettings.JOIN_URL.name(), oldHost);
    replaceHost(coordinator, SettingsFile.KAFKA, oldHost);
    replaceHost(agent, SettingsFile.KAFKA, oldHost);
    replaceHost(coordinator, CertificateAuthoritySettings.JOIN_KAFKA.name(), oldHost);
    keepKafkaLocal(true);
    moveListener(kafka, BrokerConfig.BIND_HOST.name());
    moveListener(agent, AGENT_BIND_HOST);
    // Save the newly chosen local port now, so that a rerun after a crash does not pick another.
    kafka.save();
    if (agent.get(SettingsFile.HOST).equals(oldHost)) {
      agent.set(SettingsFile.HOST, host);
    }
    kafka.set(BrokerConfig.HOST.name(), host);
    // Save the broker's settings last, so that a rerun after a crash redoes the host change.
    for (SettingsFile role : List.of(agent, coordinator, kafka)) {
      role.save();
    }
    return List.of(
        "The server is now %s. If %s no longer points here, users and CI jobs need the new name, and each other site must run:"
            .formatted(host, oldHost),
        "  %s join %s".formatted(program, ShellQuoting.quoted(joinUrl())),
        "Each hypervisor must log in again, and then repeat its 'image follow' commands.");
  }

  private void moveListener(SettingsFile role, String bindSetting) throws IOException {
    if (Loopback.isLoopback(role.get(bindSetting))) {
      role.set(bindSetting, loopbackFor(host));
    }
  }

  private boolean isBrokerReachable() {
    try {
      return !KafkaReachability.localAddress(brokerAddress()).isEmpty();
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Replaces the host name {@code oldHost} with the new one in the named setting. Leaves other
   * hosts, such as a proxy, unchanged.
   */
  private void replaceHost(SettingsFile file, String name, String oldHost) throws IOException {
    String pattern = "(^|//)" + Pattern.quote(Endpoint.toUrlHost(oldHost)) + "(?=:|$)";
    if (!file.get(name).isEmpty() && !file.get(name).equals(localBroker())) {
      file.set(name, file.get(name).replaceFirst(pattern, "$1" + Endpoint.toUrlHost(host)));
    }
  }

  /** The address of the API. */
  public String url() throws IOException {
    return "https://%s:%s"
        .formatted(Endpoint.toUrlHost(host), coordinator.get(API_PORT))
        .replaceFirst(":443$", "");
  }

  /** The address of the API for other sites, which may be that of a reverse proxy. */
  String joinUrl() throws IOException {
    String configuredUrl = coordinator.get(CertificateAuthoritySettings.JOIN_URL.name());
    return configuredUrl.isEmpty() ? url() : configuredUrl;
  }

  /** The addresses that a site saves when it joins. It must join again if one of them changes. */
  List<String> joinAddresses() throws IOException {
    return List.of(joinUrl(), localBroker());
  }

  String brokerAddress() throws IOException {
    return Endpoint.toUrlHost(host) + ":" + kafka.get(BrokerConfig.PORT.name());
  }

  public CertificateDirectory certificates() throws IOException {
    ConfigKey<Duration> lifetime = CertificateAuthoritySettings.LIFETIME;
    return new CertificateDirectory(
        layout.certificates(),
        Instant.now(),
        lifetime.type().parser().apply(coordinator.get(lifetime.name())));
  }

  /** Returns the file with the CA certificates that API clients must trust. */
  public Path authoritiesFile() {
    return layout
        .certificates()
        .resolve(Principals.COORDINATOR)
        .resolve(RoleCertificateFiles.AUTHORITIES);
  }

  /** The file of the first administrator's access key. */
  public Path administratorKeyFile() throws IOException {
    return dataDirectory().administratorFile();
  }

  private CoordinatorDataDirectory dataDirectory() throws IOException {
    return new CoordinatorDataDirectory(Path.of(coordinator.get("coordinator.data-directory")));
  }

  /** Whether this machine has ever had a recovery key. The sites would refuse a second one. */
  public boolean hasRecoveryKey() throws IOException {
    return Files.exists(dataDirectory().recoveryFile()) || Files.exists(pinnedKey().directory());
  }

  /**
   * Returns the key of a cluster that had none, for the command to print. Creates the key if the
   * coordinator has not done so yet.
   */
  public Optional<RecoveryKey> firstRecoveryKey() throws IOException {
    SecretRecoveryKeyFile file = new SecretRecoveryKeyFile(dataDirectory());
    file.createFirst();
    return file.read();
  }

  /** Replaces a lost or stolen recovery key, at the coordinator and at this machine's agent. */
  RecoveryKey replaceRecoveryKey() throws IOException {
    RecoveryKey key = RecoveryKey.generate();
    new SecretRecoveryKeyFile(dataDirectory()).replace(key);
    pinnedKey().pin(key.publicHalf());
    return key;
  }

  private PinnedRecoveryKey pinnedKey() throws IOException {
    return PinnedRecoveryKey.besideRing(Path.of(agent.get(SettingsFile.KEY_RING)));
  }

  public static void printRecoveryKey(String key, CommandOutput commandOutput) {
    commandOutput.line("Backups are on, and only this recovery key opens them. Put it into your");
    commandOutput.line("password manager. This machine keeps it until you run 'backup check':");
    commandOutput.line("");
    commandOutput.line("  " + key);
    commandOutput.line("");
  }

  /**
   * Checks that a configured site still has its certificate authority. Generating a new authority
   * would lock out all other sites.
   *
   * @throws CommandFailure with {@code REFUSED} if the site has settings but no authority
   */
  public void requireAuthority() throws IOException, CommandFailure {
    if (!certificates().hasAuthority() && !roles().stream().allMatch(SettingsFile::isNew)) {
      throw CommandFailure.refused(
              "%s has the settings of a cluster, but not its authority"
                  .formatted(layout.settings()))
          .with(Remedy.restore("if this was the server"));
    }
  }

  /**
   * Creates the missing TLS certificates of this machine's roles, and renews those that expire
   * soon.
   *
   * @param newAuthority whether to replace the certificate authority even if one exists
   */
  public void createCertificates(RegionId region, boolean newAuthority) throws IOException {
    CertificateDirectory certificates = certificates();
    RoleCertificateFiles agentFiles = layout.agentCertificate();
    String existingName =
        agentFiles.isPresent() ? TlsCertificate.commonNameOf(agentFiles.read()) : "";
    String agentName =
        Principals.isAgent(existingName, region) ? existingName : Principals.agent(region);
    if (newAuthority || !certificates.hasAuthority()) {
      layout.createCertificateDirectories(List.of(CertificateDirectory.AUTHORITY));
      certificates.createAuthority();
      certificates.removeOldAuthorities();
    }
    List<String> servers = List.of(Principals.broker(1), Principals.COORDINATOR);
    List<String> names =
        Stream.concat(
                servers.stream(),
                Stream.of(
                    Principals.ADMIN, Principals.PRODUCER, Principals.MONITOR, MachineLayout.AGENT))
            .toList();
    layout.createCertificateDirectories(names);
    for (String name : names) {
      String principal = name.equals(MachineLayout.AGENT) ? agentName : name;
      Set<String> hosts =
          new TreeSet<>(Principals.hosts(principal, servers.contains(name) ? host : principal));
      // Keep the earlier host names, so that clients that still use them need no change.
      if (servers.contains(name) && certificates.role(name).isPresent()) {
        hosts.addAll(certificates.role(name).hosts());
      }
      // Add the machine's IP addresses, because users in its LAN may not reach its public name.
      if (name.equals(Principals.COORDINATOR) && !Loopback.isLoopback(host)) {
        MachineAddresses.list().forEach(address -> hosts.add(address.replaceAll("[\\[\\]]", "")));
      }
      certificates.ensureCertificate(name, principal, hosts);
    }
    certificates.writeAuthorities(names);
    certificates.renewAll();
  }

  /**
   * Issues the agent certificate for a site on this machine, without going through {@code join}. A
   * matching existing certificate is kept, and renewed when due.
   *
   * @param principal the region's user in Kafka
   */
  public void issueAgentCertificate(MachineLayout layout, RegionId region, String principal)
      throws IOException {
    CertificateDirectory certificates = certificates();
    RoleCertificateFiles role = layout.agentCertificate();
    if (role.isPresent()
        && certificates.hasIssued(role.read())
        && TlsCertificate.commonNameOf(role.read()).equals(principal)) {
      certificates.renew(role);
    } else {
      certificates.issue(role, principal, Principals.hosts(principal, Principals.agent(region)));
    }
    var _ = role.writeAuthorities(certificates.authorities());
  }
}
