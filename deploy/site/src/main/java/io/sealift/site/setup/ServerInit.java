package io.sealift.site.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.authority.CertificateDirectory;
import io.sealift.authority.RoleCertificate;
import io.sealift.cli.argument.RegionOption;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ApiClient;
import io.sealift.client.ClientSettings;
import io.sealift.client.ClusterFinder;
import io.sealift.client.SavedContexts;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.config.ConfigKey;
import io.sealift.coordinator.account.AccessKeyFile;
import io.sealift.coordinator.account.CoordinatorFiles;
import io.sealift.coordinator.certificate.AuthoritySettings;
import io.sealift.copy.AgentId;
import io.sealift.copy.RandomIdSource;
import io.sealift.copy.RegionId;
import io.sealift.file.Owners;
import io.sealift.kafka.KafkaRoute;
import io.sealift.kafka.Principals;
import io.sealift.protocol.StrictJson;
import io.sealift.site.init.HostOptions;
import io.sealift.tls.TlsCertificate;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code server init}: the first site of a cluster. Each step keeps what an earlier run has done.
 */
@Command(
    name = "init",
    description = {
      "Set up the first site: Kafka, a coordinator and an agent.",
      "It creates the cluster's authority, starts the services and logs you in. It can be repeated."
    })
public final class ServerInit implements Callable<Integer> {
  private static final String BROKER_HOST = "broker.host";
  private static final String BROKER_PORT = "broker.port";
  private static final String API_PORT = "coordinator.port";

  private final Map<String, String> environment;

  @Option(
      names = "--host",
      required = true,
      paramLabel = "HOST",
      description =
          "Name or IPv4 address of this machine, for all sites and users. It cannot change later.")
  private String host = "";

  @Option(
      names = {"-r", "--region"},
      required = true,
      paramLabel = "REGION",
      description = "Name of this site's region.")
  private String region = "";

  @Option(
      names = "--new-authority",
      description =
          "Replace the authority and this machine's certificates. All other sites must join again.")
  private boolean newAuthority;

  @Mixin private SetupOptions options = new SetupOptions();
  @Mixin private Printout printout = new Printout();
  @Spec private CommandSpec spec = CommandSpec.create();

  private record Roles(SettingsFile kafka, SettingsFile coordinator, SettingsFile agent) {
    List<SettingsFile> all() {
      return List.of(kafka, coordinator, agent);
    }
  }

  /** Creates a command that saves the login for the user of this environment. */
  public ServerInit(Map<String, String> environment) {
    this.environment = Map.copyOf(environment);
  }

  @Override
  public Integer call() throws IOException, InterruptedException, CommandFailure {
    RegionId own = RegionOption.parse("--region", region);
    requireHost();
    MachineLayout layout = options.layout();
    SavedContexts contexts = SavedContexts.of(environment);
    Roles roles =
        new Roles(
            new SettingsFile(Role.KAFKA, layout),
            new SettingsFile(Role.COORDINATOR, layout),
            new SettingsFile(Role.AGENT, layout));
    configure(roles, layout);
    ConfigKey<Duration> lifetime = AuthoritySettings.LIFETIME;
    CertificateDirectory certificates =
        new CertificateDirectory(
            layout.certificates(),
            Instant.now(),
            lifetime.type().parser().apply(roles.coordinator().get(lifetime.name())));
    requireSameCluster(roles, certificates, layout);
    URI url = ClientSettings.endpoint("--host", url(roles));
    StoreSetup store = StoreSetup.of(options, roles.agent(), environment);
    store.check(settings -> true);
    for (SettingsFile role : roles.all()) {
      layout.createDirectories(role.directories());
    }
    store.save(printout);
    RoleCertificate ofAgent = layout.agentCertificate();
    String agent =
        ofAgent.isPresent() ? TlsCertificate.commonNameOf(ofAgent.read()) : Principals.agent(own);
    createCertificates(
        certificates, Principals.isAgent(agent, own) ? agent : Principals.agent(own));
    layout.giveCertificatesToServices();
    for (SettingsFile role : roles.all()) {
      role.save();
    }
    Path keyFile =
        new CoordinatorFiles(Path.of(roles.coordinator().get("coordinator.data-directory")))
            .administrator();
    boolean isRepeated = Files.exists(keyFile);
    ClientSettings first =
        new ClientSettings(
            url,
            AccessKeyFile.openOrCreate(keyFile, new RandomIdSource()),
            Optional.of(
                certificates
                    .role(Principals.COORDINATOR)
                    .directory()
                    .resolve(RoleCertificate.AUTHORITIES)));
    Owners.inherit(keyFile);
    // The user may have rotated the first key, and the context may have the only copy of the new
    // one.
    ClientSettings login = isRepeated ? contexts.withSavedKey(first) : first;
    contexts.save(contexts.nameFor(login), login);
    finish(new SystemServices(layout), roles, first, login);
    return ExitCode.DONE.value();
  }

  private void requireHost() throws CommandFailure {
    if (HostOptions.host(host, "this machine").contains(":")) {
      throw new CommandFailure(ExitCode.USAGE, "--host: give a name in place of an IPv6 address");
    }
    if (host.equals("0.0.0.0")) {
      throw new CommandFailure(
          ExitCode.USAGE, "--host: give the address that other sites connect to, not 0.0.0.0");
    }
    if (new InetSocketAddress(host, 0).isUnresolved()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--host: this machine cannot find %s; add it to DNS or /etc/hosts, or give an address"
              .formatted(host));
    }
  }

  private String url(Roles roles) throws IOException {
    return "https://%s:%s".formatted(host, roles.coordinator().get(API_PORT));
  }

  /** Roles that are set up keep their settings, except those that the options change. */
  private void configure(Roles roles, MachineLayout layout) throws IOException, CommandFailure {
    SettingsFile coordinator = roles.coordinator();
    if (roles.kafka().isNew()) {
      roles.kafka().set(BROKER_HOST, host);
    }
    if (coordinator.isNew()) {
      coordinator.set("regions", region);
      coordinator.set("kafka.replication-factor", 1);

      coordinator.set(AuthoritySettings.DIRECTORY.name(), layout.certificates());
    }
    if (roles.agent().isNew()) {
      roles.agent().set(SetupOptions.REGION, region);
      roles.agent().set(SetupOptions.AGENT_ID, AgentId.of(new RegionId(region), 1).value());
      roles.agent().set(SetupOptions.HOST, host);
    }
    options.applyTo(roles.all());
    derive(coordinator, AuthoritySettings.JOIN_URL.name(), url(roles), API_PORT);
    for (SettingsFile client : List.of(coordinator, roles.agent())) {
      derive(client, SetupOptions.KAFKA, host + ":" + roles.kafka().get(BROKER_PORT), BROKER_PORT);
    }
  }

  /** Sets an address that follows from a port, unless the user has given it. */
  private void derive(SettingsFile file, String name, String address, String port) {
    if (!options.given().containsKey(name) && (file.isNew() || options.given().containsKey(port))) {
      file.set(name, address);
    }
  }

  private void requireSameCluster(
      Roles roles, CertificateDirectory certificates, MachineLayout layout)
      throws IOException, CommandFailure {
    if (!certificates.hasAuthority() && !roles.all().stream().allMatch(SettingsFile::isNew)) {
      throw new CommandFailure(
          ExitCode.REFUSED,
          "%s has the settings of a cluster, but not its authority; if this was the server, run sealift restore BACKUPS"
              .formatted(layout.settings()));
    }
    String oldHost = roles.kafka().get(BROKER_HOST);
    String oldRegion =
        roles.agent().isNew()
            ? roles.coordinator().get("regions")
            : roles.agent().get(SetupOptions.REGION);
    if (!oldHost.equals(host) || !oldRegion.equals(region)) {
      throw new CommandFailure(
          ExitCode.REFUSED,
          "this machine was set up with --host %s --region %s; repeat these, or start over as docs/sites.md describes"
              .formatted(oldHost, oldRegion));
    }
    for (SettingsFile role : roles.all()) {
      role.requireFreePorts();
    }
  }

  private void createCertificates(CertificateDirectory certificates, String agent)
      throws IOException {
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
      String holder = name.equals(MachineLayout.AGENT) ? agent : name;
      certificates.ensure(
          name, holder, Principals.hosts(holder, servers.contains(name) ? host : holder));
    }
    certificates.writeAuthorities(names);
    certificates.renewAll();
  }

  private void finish(
      SystemServices services, Roles roles, ClientSettings first, ClientSettings login)
      throws IOException, InterruptedException, CommandFailure {
    String program = spec.root().name();
    ObjectNode result =
        StrictJson.mapper()
            .createObjectNode()
            .put("region", region)
            .put("endpoint", url(roles))
            .put("running", services.canStart());
    String who =
        login.accessKey().id().equals(first.accessKey().id())
            ? "You are logged in as administrator."
            : "Your saved login was kept.";
    if (services.canStart()) {
      start(
          services,
          roles,
          new ApiClient(login, Duration.ZERO),
          new ApiClient(first, Duration.ZERO));
      printout.line("Region %s is running. %s".formatted(region, who));
    } else {
      printout.line("Region %s is set up. %s".formatted(region, who));
      services.printCommands(program, roles.all(), result, printout);
    }
    if (newAuthority) {
      printout.line(
          "The authority is new. Join each other site again, with --force, and take a backup.");
    }
    printout.line("Console:     %s/console/".formatted(url(roles)));
    printout.line("Add a site:  %s region add NAME".formatted(program));
    new ClusterFinder(environment)
        .overriding(SavedContexts.of(environment).nameFor(login))
        .ifPresent(printout::line);
    printout.result(result);
  }

  private void start(SystemServices services, Roles roles, ApiClient client, ApiClient first)
      throws IOException, InterruptedException, CommandFailure {
    String verb = options.given().isEmpty() && !newAuthority ? "start" : "restart";
    String broker = host + ":" + roles.kafka().get(BROKER_PORT);
    String agentId = roles.agent().get(SetupOptions.AGENT_ID);
    printout.line("Starting Kafka ...");
    services.run(verb, roles.kafka(), () -> !KafkaRoute.ownAddress(broker).isEmpty());
    printout.line("Starting the coordinator ...");
    services.run(
        verb, roles.coordinator(), () -> client.get("/health/ready", Map.of()).has("status"));
    printout.line("Starting the agent ...");
    services.run(verb, roles.agent(), () -> JoinClient.runs(agents(client, first), agentId));
  }

  /** The saved key may lack the right, or be from before a restore. Then the first key is tried. */
  private static JsonNode agents(ApiClient saved, ApiClient first)
      throws IOException, InterruptedException {
    try {
      return saved.get("/v1/agents", Map.of());
    } catch (IOException e) {
      return first.get("/v1/agents", Map.of());
    }
  }
}
