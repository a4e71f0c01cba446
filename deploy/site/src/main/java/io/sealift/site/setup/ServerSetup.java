package io.sealift.site.setup;

import io.sealift.api.Remedy;
import io.sealift.authority.CertificateDirectory;
import io.sealift.authority.RoleCertificate;
import io.sealift.client.report.CommandFailure;
import io.sealift.config.ConfigKey;
import io.sealift.coordinator.account.CoordinatorFiles;
import io.sealift.coordinator.certificate.AuthoritySettings;
import io.sealift.copy.AgentId;
import io.sealift.copy.RegionId;
import io.sealift.kafka.Principals;
import io.sealift.site.broker.BrokerConfig;
import io.sealift.site.layout.MachineLayout;
import io.sealift.site.layout.Role;
import io.sealift.site.layout.SettingsFile;
import io.sealift.tls.TlsCertificate;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * The settings and certificates of a cluster's first site, while {@code server init} or {@code up}
 * changes them. Roles that are set up keep their settings. Confined to one thread.
 */
public record ServerSetup(
    MachineLayout layout,
    String host,
    SettingsFile kafka,
    SettingsFile coordinator,
    SettingsFile agent) {
  public static final String API_PORT = "coordinator.port";
  public static final String REGIONS = "regions";

  /** Reads the site's settings, and fills in those of new roles. Saves nothing. */
  public static ServerSetup of(MachineLayout layout, String host, RegionId region)
      throws IOException {
    SettingsFile kafka = new SettingsFile(Role.KAFKA, layout);
    SettingsFile coordinator = new SettingsFile(Role.COORDINATOR, layout);
    SettingsFile agent = new SettingsFile(Role.AGENT, layout);
    if (kafka.isNew()) {
      kafka.set(BrokerConfig.HOST.name(), host);
    }
    if (coordinator.isNew()) {
      coordinator.set(REGIONS, region);
      coordinator.set("kafka.replication-factor", 1);
      coordinator.set(AuthoritySettings.DIRECTORY.name(), layout.certificates());
    }
    agent.nameAgent(region, AgentId.of(region, 1), host);
    return new ServerSetup(layout, host, kafka, coordinator, agent);
  }

  public List<SettingsFile> roles() {
    return List.of(kafka, coordinator, agent);
  }

  /** Applies the settings, and the addresses that follow from their ports. Saves nothing. */
  public void apply(GivenSettings given) throws IOException, CommandFailure {
    given.applyTo(roles());
    derive(given, coordinator, AuthoritySettings.JOIN_URL.name(), url(), API_PORT);
    for (SettingsFile client : List.of(coordinator, agent)) {
      derive(given, client, SettingsFile.KAFKA, brokerAddress(), BrokerConfig.PORT.name());
    }
  }

  private static void derive(
      GivenSettings given, SettingsFile file, String name, String address, String port) {
    if (!given.has(name) && (file.isNew() || given.has(port))) {
      file.set(name, address);
    }
  }

  /** The address of the API. */
  public String url() throws IOException {
    return "https://%s:%s".formatted(host, coordinator.get(API_PORT));
  }

  String brokerAddress() throws IOException {
    return host + ":" + kafka.get(BrokerConfig.PORT.name());
  }

  public CertificateDirectory certificates() throws IOException {
    ConfigKey<Duration> lifetime = AuthoritySettings.LIFETIME;
    return new CertificateDirectory(
        layout.certificates(),
        Instant.now(),
        lifetime.type().parser().apply(coordinator.get(lifetime.name())));
  }

  /** The file that clients of the API trust. */
  public Path authorities() {
    return layout
        .certificates()
        .resolve(Principals.COORDINATOR)
        .resolve(RoleCertificate.AUTHORITIES);
  }

  /** The file of the first administrator's access key. */
  public Path administratorKey() throws IOException {
    return new CoordinatorFiles(Path.of(coordinator.get("coordinator.data-directory")))
        .administrator();
  }

  /** Refuses a site whose authority is lost: a new one would lock all other sites out. */
  public void requireAuthority() throws IOException, CommandFailure {
    if (!certificates().hasAuthority() && !roles().stream().allMatch(SettingsFile::isNew)) {
      throw CommandFailure.refused(
              "%s has the settings of a cluster, but not its authority"
                  .formatted(layout.settings()))
          .with(Remedy.restore("if this was the server"));
    }
  }

  /** Creates the missing certificates, and renews those that are due. */
  public void createCertificates(RegionId region, boolean newAuthority) throws IOException {
    CertificateDirectory certificates = certificates();
    RoleCertificate ofAgent = layout.agentCertificate();
    String present = ofAgent.isPresent() ? TlsCertificate.commonNameOf(ofAgent.read()) : "";
    String agentName = Principals.isAgent(present, region) ? present : Principals.agent(region);
    if (newAuthority || !certificates.hasAuthority()) {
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
    for (String name : names) {
      String holder = name.equals(MachineLayout.AGENT) ? agentName : name;
      certificates.ensure(
          name, holder, Principals.hosts(holder, servers.contains(name) ? host : holder));
    }
    certificates.writeAuthorities(names);
    certificates.renewAll();
    layout.giveCertificatesToServices();
  }

  /**
   * Gives the agent of a site on this machine the certificate that {@code join} would fetch. Keeps
   * one that fits, and renews it if it is due.
   *
   * @param principal the region's user in Kafka
   */
  public void certify(MachineLayout site, RegionId region, String principal) throws IOException {
    CertificateDirectory certificates = certificates();
    RoleCertificate role = site.agentCertificate();
    if (role.isPresent()
        && certificates.hasIssued(role.read())
        && TlsCertificate.commonNameOf(role.read()).equals(principal)) {
      certificates.renew(role);
    } else {
      certificates.issue(role, principal, Principals.hosts(principal, Principals.agent(region)));
    }
    boolean unused = role.trust(certificates.authorities());
  }
}
