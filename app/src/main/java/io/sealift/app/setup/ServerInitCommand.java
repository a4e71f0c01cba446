package io.sealift.app.setup;

import io.sealift.app.layout.MachineLayout;
import io.sealift.app.layout.SettingsFile;
import io.sealift.app.layout.SystemdServices;
import io.sealift.cli.argument.RegionNameParser;
import io.sealift.cli.command.Subcommand;
import io.sealift.cli.terminal.SecretOutput;
import io.sealift.client.ApiClient;
import io.sealift.client.ClientSettings;
import io.sealift.client.ClusterFinder;
import io.sealift.client.SavedContexts;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ShellQuoting;
import io.sealift.client.report.UserMessages;
import io.sealift.coordinator.account.AccessKeyFile;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AgentJson;
import io.sealift.protocol.api.RegionApi;
import io.sealift.runtime.privilege.EffectiveUser;
import io.sealift.security.recovery.RecoveryKey;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code server init}: sets up the first site of a cluster. Each step keeps what an earlier run has
 * done.
 */
@Command(
    name = "init",
    description = {
      "Set up the first site: Kafka, a coordinator and an agent.",
      "It creates the cluster's authority, starts the services, logs you in, and prints the"
          + " recovery key. It can be repeated."
    })
@SuppressWarnings("try") // The try blocks never refer to their EffectiveUser.Scope.
public final class ServerInitCommand extends Subcommand {

  @Option(
      names = "--host",
      required = true,
      paramLabel = "HOST",
      description =
          "Name or address of this machine, for all sites and users. To change it, repeat the"
              + " command.")
  private String host = "";

  @Option(
      names = {"-r", "--region"},
      paramLabel = "REGION",
      description = "Name of this site's region. Needed only the first time.")
  private String region = "";

  @Option(
      names = "--new-authority",
      description =
          "Replace the authority and this machine's certificates. All other sites must join again.")
  private boolean newAuthority;

  @Option(
      names = "--new-recovery-key",
      description =
          "Replace a recovery key that is lost or stolen. All other sites must run 'join URL"
              + " --force'.")
  private boolean newRecoveryKey;

  @Mixin private SetupOptions options = new SetupOptions();

  private record SetUp(
      String region,
      String endpoint,
      boolean running,
      Optional<List<String>> start,
      Optional<String> recoveryKey) {}

  @Override
  protected void run() throws IOException, InterruptedException, CommandFailure {
    // The output ends with the recovery key.
    SecretOutput.protect(UserMessages.to(err()::println));
    host = HostOptionParser.parseServerHost(host, commandOutput::line);
    MachineLayout layout = options.layout();
    try (EffectiveUser.Scope services = layout.handOverToServices()) {
      setUp(layout);
    }
  }

  private void setUp(MachineLayout layout)
      throws IOException, InterruptedException, CommandFailure {
    RegionId regionId = resolveRegion(layout);
    region = regionId.value();
    layout.requireCurrentFormat();
    SavedContexts contexts = EffectiveUser.asRoot(() -> SavedContexts.of(environment()));
    ServerSetup server = ServerSetup.of(layout, host, regionId);
    URI oldUrl = ClientSettings.endpoint("--host", server.withSavedHost().url());
    List<String> oldAddresses = server.joinAddresses();
    server.apply(options.overrides());
    boolean sitesMustRejoin =
        !server.coordinator().isNew() && !oldAddresses.equals(server.joinAddresses());
    server.requireAuthority();
    for (SettingsFile role : server.roles()) {
      role.requireFreePorts();
    }
    URI url = ClientSettings.endpoint("--host", server.url());
    StoreSetup store = StoreSetup.of(layout, server.agent(), options.overrides(), environment());
    store.check(1, settings -> true);

    for (SettingsFile role : server.roles()) {
      layout.createDirectories(role.directories());
    }
    store.checkDirectory();
    store.save(commandOutput::line);
    List<String> moveInstructions = server.changeHost(regionId, spec().root().name());
    moveInstructions.forEach(commandOutput::line);
    if (sitesMustRejoin && moveInstructions.isEmpty()) {
      commandOutput.line(
          "The address for sites has changed. Each other site must now run: %s join %s"
              .formatted(spec().root().name(), ShellQuoting.quoted(server.joinUrl())));
    }
    server.createCertificates(regionId, newAuthority);
    for (SettingsFile role : server.roles()) {
      role.save();
    }
    Path keyFile = server.administratorKeyFile();
    boolean isRepeated = Files.exists(keyFile);
    ClientSettings initialLogin =
        new ClientSettings(
            url,
            AccessKeyFile.openOrCreate(keyFile, new RandomIdSource()),
            Optional.of(server.authoritiesFile()));
    // On a repeated run, keep the saved login's access key: it may be the only copy of a key that
    // has replaced the initial one.
    ClientSettings login = isRepeated ? contexts.withSavedKey(initialLogin, oldUrl) : initialLogin;
    boolean hadRecoveryKey = server.hasRecoveryKey();
    try (EffectiveUser.Scope root = EffectiveUser.enterRoot()) {
      contexts.save(contexts.nameFor(login), login);
      finish(new SystemdServices(layout), server, initialLogin, login, hadRecoveryKey);
    }
  }

  private RegionId resolveRegion(MachineLayout layout) throws IOException, CommandFailure {
    Optional<RegionId> savedRegion = ServerSetup.regionOf(layout);
    if (region.isEmpty()) {
      return savedRegion.orElseThrow(
          () -> CommandFailure.usage("--region: is missing; give this site a name, such as north"));
    }
    RegionId requestedRegion = RegionNameParser.parse("--region", region);
    if (!savedRegion.orElse(requestedRegion).equals(requestedRegion)) {
      throw CommandFailure.refused(
          "this machine was set up with --region %s; repeat that, or start over as docs/guides/sites.md describes"
              .formatted(savedRegion.orElseThrow()));
    }
    return requestedRegion;
  }

  private void finish(
      SystemdServices services,
      ServerSetup server,
      ClientSettings initialLogin,
      ClientSettings login,
      boolean hadRecoveryKey)
      throws IOException, InterruptedException, CommandFailure {
    String program = spec().root().name();
    Optional<List<String>> startCommands = Optional.empty();
    String loginMessage =
        login.accessKey().id().equals(initialLogin.accessKey().id())
            ? "You are logged in as administrator."
            : "Your saved login was kept.";
    if (services.canStart()) {
      startServices(
          services,
          server,
          new ApiClient(login, Duration.ZERO),
          new ApiClient(initialLogin, Duration.ZERO));
      commandOutput.line("Region %s is running. %s".formatted(region, loginMessage));
    } else {
      commandOutput.line("Region %s is set up. %s".formatted(region, loginMessage));
      startCommands = Optional.of(services.printCommands(program, server.roles(), commandOutput));
    }
    if (newAuthority) {
      commandOutput.line("The authority is new. Join each other site again, with --force.");
    }
    Optional<String> recoveryKey = Optional.empty();
    try (EffectiveUser.Scope owner = server.layout().actAsServices()) {
      if (newRecoveryKey) {
        recoveryKey = Optional.of(server.replaceRecoveryKey().text());
      } else if (!hadRecoveryKey) {
        recoveryKey = server.firstRecoveryKey().map(RecoveryKey::text);
      }
    }
    commandOutput.result(
        new SetUp(region, server.url(), services.canStart(), startCommands, recoveryKey));
    recoveryKey.ifPresent(key -> ServerSetup.printRecoveryKey(key, commandOutput));
    if (newRecoveryKey) {
      commandOutput.line(
          "Each other site must now run: %s join %s --force"
              .formatted(program, ShellQuoting.quoted(server.joinUrl())));
    }
    commandOutput.line("Console:     %s/console/".formatted(server.url()));
    commandOutput.line("Add a site:  %s region add NAME".formatted(program));
    new ClusterFinder(environment())
        .overrideWarning(SavedContexts.of(environment()).nameFor(login))
        .ifPresent(commandOutput::line);
  }

  private void startServices(
      SystemdServices services, ServerSetup server, ApiClient client, ApiClient initialClient)
      throws IOException, InterruptedException, CommandFailure {
    String verb = options.overrides().values().isEmpty() && !newAuthority ? "start" : "restart";
    String agentId = server.agent().get(SettingsFile.AGENT_ID);
    commandOutput.line("Starting Kafka ...");
    services.run(verb, server.kafka());
    commandOutput.line("Starting the coordinator ...");
    services.run(verb, server.coordinator());
    commandOutput.line("Starting the agent ...");
    services.run(
        verb,
        server.agent(),
        () -> JoinClient.isAgentAlive(listAgents(client, initialClient), agentId));
  }

  /**
   * Lists the agents with the user's saved access key. Falls back to the initial administrator key,
   * because the saved key may lack the right or predate a restore.
   */
  private static List<AgentJson> listAgents(ApiClient savedClient, ApiClient initialClient)
      throws IOException, InterruptedException {
    try {
      return savedClient.call(RegionApi.LIST_AGENTS).agents();
    } catch (IOException e) {
      return initialClient.call(RegionApi.LIST_AGENTS).agents();
    }
  }
}
