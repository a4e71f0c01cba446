package io.sealift.app.setup;

import io.sealift.app.layout.KafkaIpVersion;
import io.sealift.app.layout.MachineLayout;
import io.sealift.app.layout.Role;
import io.sealift.app.layout.SettingsFile;
import io.sealift.app.layout.SystemdServices;
import io.sealift.app.run.KeyRingRestorer;
import io.sealift.cli.command.Subcommand;
import io.sealift.cli.command.region.RegionLinkTable;
import io.sealift.client.ClientSettings;
import io.sealift.client.SavedContexts;
import io.sealift.client.UpgradeNeededException;
import io.sealift.client.report.CommandFailure;
import io.sealift.model.AccountId;
import io.sealift.model.AgentId;
import io.sealift.model.release.NewerFormatDetector;
import io.sealift.model.release.NewerReleaseException;
import io.sealift.protocol.api.LinkJson;
import io.sealift.protocol.api.SiteApi;
import io.sealift.protocol.api.SiteApi.JoinStatusJson;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.GitIgnore;
import io.sealift.runtime.privilege.EffectiveUser;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.security.authority.JoinToken;
import io.sealift.security.authority.RoleCertificateFiles;
import io.sealift.security.recovery.RecoveryKey;
import io.sealift.security.signature.AccessKey;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code join}: makes this machine an agent of a region. All checks come before the token is used.
 */
@Command(
    name = "join",
    description = {
      "Join this machine to a cluster, as an agent of a region.",
      "'sealift region add' prints the whole command. It can be repeated. The machine's private key"
          + " stays here.",
      "It also saves a login for you, which can pull the region's images."
    })
@SuppressWarnings("try") // The try blocks never refer to their EffectiveUser.Scope.
public final class JoinCommand extends Subcommand {
  private static final int MAX_TOKEN_BYTES = 1024;
  private static final int ID_CHARACTERS = 6;
  private static final Duration LINK_TIMEOUT = Duration.ofSeconds(20);

  @Parameters(paramLabel = "URL", description = "A coordinator's address, as https://host:8080.")
  private String url = "";

  @Option(
      names = "--token",
      paramLabel = "TOKEN",
      description =
          "From 'sealift region add'; - for standard input. Without it, a site that has joined only"
              + " takes the server's present addresses, a new HTTPS_PROXY, or a new --host.")
  private @Nullable String tokenText;

  @Option(
      names = "--host",
      paramLabel = "HOST",
      description =
          "Name or address of this machine for other sites and users; by default its present"
              + " address on the way to the server.")
  private @Nullable String host;

  @Option(
      names = "--force",
      description =
          "Join without the region's store or key ring, because they are lost; or join although the"
              + " cluster has a new authority or recovery key.")
  private boolean force;

  @Option(
      names = "--certificate-only",
      paramLabel = "DIR",
      description =
          "Only write the agent's certificate to this directory, for example for containers.")
  private @Nullable Path certificateOnly;

  @Mixin private SetupOptions options = new SetupOptions();

  /** The key in the join token that decrypts the region's key ring, if the token has one. */
  private Optional<RecoveryKey> oneTimeKey = Optional.empty();

  private record Joined(
      String region,
      String agentId,
      String host,
      boolean running,
      Optional<List<LinkJson>> links,
      Optional<List<String>> start,
      Optional<String> context) {}

  private record Saved(SiteLoginStore login, ClientSettings settings, AccountId account) {}

  @Override
  protected void run() throws IOException, InterruptedException, CommandFailure {
    URI server = ClientSettings.endpoint("URL", url);
    if (!server.getScheme().equals("https")) {
      throw CommandFailure.usage("URL: must start with https://");
    }
    if (tokenText != null && certificateOnly != null) {
      fetchCertificate(server, parseToken(tokenText), certificateOnly);
      return;
    }
    Optional<JoinToken> token =
        tokenText == null ? Optional.empty() : Optional.of(parseToken(tokenText));
    MachineLayout layout = options.layout();
    try (EffectiveUser.Scope services = layout.handOverToServices()) {
      if (token.isPresent()) {
        join(layout, server, token.get());
      } else {
        updateServerAddress(layout, server);
      }
    }
  }

  /** Points a joined site to the head office's new address. This needs no join token. */
  private void updateServerAddress(MachineLayout layout, URI server)
      throws IOException, InterruptedException, CommandFailure {
    SettingsFile agent = new SettingsFile(Role.AGENT, layout);
    if (agent.isNew() || certificateOnly != null || !options.overrides().values().isEmpty()) {
      throw CommandFailure.usage(
          "--token: is missing; copy the whole line of 'sealift region add'"
              + (agent.isNew() ? "" : ". To move a store, see docs/guides/sites.md#move-a-store"));
    }
    setHost(agent);
    List<X509Certificate> trusted = layout.agentCertificate().authorities();
    HeadOfficeRoute route =
        HeadOfficeRoute.of(layout, agent, server, options.overrides(), environment());
    SiteApi.AuthorityJson cluster =
        JoinClient.fetchClusterInfo(server, trusted, route.environment());
    var routeChoice = route.configure(cluster, commandOutput::line);
    RecoveryKeyPinning.of(agent, cluster.recoveryKeys(), force).validate().save(commandOutput);
    String region = agent.get(SettingsFile.REGION);
    SystemdServices services = new SystemdServices(layout);
    try (EffectiveUser.Scope root = EffectiveUser.enterRoot()) {
      if (SavedContexts.directory(environment()).filter(Files::exists).isPresent()) {
        SiteLoginStore.of(environment(), layout, region, commandOutput::line)
            .updateServerAddress(server);
      }
      agent.save();
      KafkaIpVersion.save(layout, routeChoice.kafkaClientAddress());
      if (services.canStart()) {
        services.run("restart", agent);
      }
    }
    commandOutput.line("Region %s now uses the server %s.".formatted(region, server));
    commandOutput.line(routeChoice.portsMessage());
    Optional<List<String>> startCommands =
        services.canStart()
            ? Optional.empty()
            : Optional.of(
                services.printCommands(spec().root().name(), List.of(agent), commandOutput));
    String id = agent.get(SettingsFile.AGENT_ID);
    String address = advertisedAddress(agent, routeChoice.localAddress());
    commandOutput.result(
        new Joined(
            region,
            id,
            address,
            startCommands.isEmpty(),
            Optional.empty(),
            startCommands,
            Optional.empty()));
  }

  private void setHost(SettingsFile agent) throws CommandFailure {
    if (host != null) {
      agent.set(SettingsFile.HOST, HostOptionParser.parseHost(host, "this machine"));
    }
  }

  private static String advertisedAddress(SettingsFile agent, String localAddress)
      throws IOException {
    return agent.get(SettingsFile.HOST).isEmpty() ? localAddress : agent.get(SettingsFile.HOST);
  }

  private JoinToken parseToken(String tokenText) throws IOException, CommandFailure {
    String text =
        tokenText.equals("-")
            ? new String(readInput(MAX_TOKEN_BYTES), StandardCharsets.UTF_8)
            : tokenText;
    Optional<NewerReleaseException> newer = NewerFormatDetector.detect(text.strip(), "sl1.");
    if (newer.isPresent()) {
      throw UpgradeNeededException.toRead("the token", newer.get());
    }
    oneTimeKey = RecoveryKey.findInToken(text);
    return JoinToken.parse(oneTimeKey.map(key -> text.replace(key.tokenSuffix(), "")).orElse(text))
        .orElseThrow(() ->
            CommandFailure.usage(
                "--token: is not a join token; copy the whole line of 'sealift region add'"
                    + " again"));
  }

  private void fetchCertificate(URI server, JoinToken token, Path directory)
      throws IOException, InterruptedException, CommandFailure {
    if (host != null || !options.overrides().values().isEmpty()) {
      throw CommandFailure.usage("--certificate-only: writes no settings, so it takes none");
    }
    if (oneTimeKey.isPresent()) {
      throw CommandFailure.usage(
          "--certificate-only: restores no key ring; use a line that was made without"
              + " --recovery-key");
    }
    JoinKeyPair keyPair = JoinKeyPair.of(new RoleCertificateFiles(directory), token);
    JoinClient client = JoinClient.connect(server, token, keyPair.key(), environment());
    JoinStatusJson status = client.status();
    Directories.create(directory);
    GitIgnore.add(directory, JoinKeyPair.ALL_FILES);
    keyPair.obtainCertificate(client);
    commandOutput.result(Map.of("region", status.region()), Map.of("kafka", status.kafka()));
    commandOutput.line(
        "%s has a certificate for the agents of region %s.".formatted(directory, status.region()));
  }

  private void join(MachineLayout layout, URI server, JoinToken token)
      throws IOException, InterruptedException, CommandFailure {
    SettingsFile agent = new SettingsFile(Role.AGENT, layout);
    options.overrides().applyTo(List.of(agent));
    setHost(agent);
    StoreSetup store = StoreSetup.of(layout, agent, options.overrides(), environment());
    JoinKeyPair keyPair = JoinKeyPair.of(layout.agentCertificate(), token);
    HeadOfficeRoute route =
        HeadOfficeRoute.of(layout, agent, server, options.overrides(), environment());
    JoinClient client = JoinClient.connect(server, token, keyPair.key(), route.environment());
    JoinStatusJson status = client.status();
    requireSameCluster(layout, agent, status.region().value(), client.authorities());
    agent.setAgentIdentityIfMissing(
        status.region(), AgentId.of(status.region(), token.id().substring(0, ID_CHARACTERS)));
    SiteApi.AuthorityJson cluster = client.fetchClusterInfo();
    var routeChoice = route.configure(cluster, commandOutput::line);
    agent.requireFreePorts();
    RecoveryKeyPinning pinning =
        RecoveryKeyPinning.of(agent, cluster.recoveryKeys(), force).validate();
    List<String> lostParts =
        store.check(
            1, new JoinPreconditions(agent, status, force, oneTimeKey.isPresent())::lostParts);
    Optional<SiteLoginStore> login = Optional.empty();
    if (status.imagesOf().isPresent()) {
      try (EffectiveUser.Scope root = EffectiveUser.enterRoot()) {
        login =
            Optional.of(
                SiteLoginStore.of(
                    route.environment(), layout, status.region().value(), commandOutput::line));
        client = client.withLogin(login.get().prepare(token));
      }
    }

    layout.createDirectories(agent.directories());
    store.checkDirectory();
    layout.createCertificateDirectories(List.of(MachineLayout.AGENT));
    if (!keyPair.hasCertificate()) {
      keyPair.obtainCertificate(client);
    }

    Optional<Saved> savedLogin =
        login.isPresent()
            ? saveLogin(login.get(), server, client, status.imagesOf().orElseThrow())
            : Optional.empty();
    store.save(commandOutput::line);
    if (oneTimeKey.isPresent()) {
      KeyRingRestorer.of(
              status.region(),
              store.settings(),
              Path.of(agent.get(SettingsFile.KEY_RING)),
              Path.of(agent.get(SettingsFile.STORE)))
          .importRing(
              client.fetchKeyRing(oneTimeKey.get()),
              change -> commandOutput.line("Key ring: " + change));
    }
    pinning.save(commandOutput);
    agent.save();
    KafkaIpVersion.save(layout, routeChoice.kafkaClientAddress());
    try (EffectiveUser.Scope root = EffectiveUser.enterRoot()) {
      finish(
          new SystemdServices(layout),
          agent,
          advertisedAddress(agent, routeChoice.localAddress()),
          client,
          lostParts,
          savedLogin);
    }
  }

  private Optional<Saved> saveLogin(
      SiteLoginStore login, URI server, JoinClient client, AccountId account)
      throws IOException, InterruptedException, CommandFailure {
    Optional<String> id = client.accessKeyId();
    if (id.isEmpty()) {
      commandOutput.line(
          "warning: no login was saved, because this token's access key is disabled, or another"
              + " user has it. At the server, check 'sealift account list', and get a new line with"
              + " 'sealift region add'.");
      return Optional.empty();
    }
    AccessKey key = new AccessKey(id.get(), client.login().orElseThrow().secret());
    return Optional.of(
        new Saved(
            login,
            EffectiveUser.asRoot(() -> login.save(server, client.authorities(), key)),
            account));
  }

  private void requireSameCluster(
      MachineLayout layout, SettingsFile agent, String region, List<X509Certificate> authorities)
      throws IOException, CommandFailure {
    if (!agent.isNew() && !agent.get(SettingsFile.REGION).equals(region)) {
      throw CommandFailure.refused(
          "this machine is an agent of region %s, but the token is for %s; run this command at the new site"
              .formatted(agent.get(SettingsFile.REGION), region));
    }
    RoleCertificateFiles existingCertificate = layout.agentCertificate();
    if (!force && existingCertificate.isPresent() && !existingCertificate.isSignedBy(authorities)) {
      throw CommandFailure.refused(
          "%s has a certificate of another cluster; if it is the same cluster with a new authority, add --force"
              .formatted(existingCertificate.directory()));
    }
  }

  private void finish(
      SystemdServices services,
      SettingsFile agent,
      String address,
      JoinClient client,
      List<String> lostParts,
      Optional<Saved> savedLogin)
      throws IOException, InterruptedException, CommandFailure {
    String region = agent.get(SettingsFile.REGION);
    String agentId = agent.get(SettingsFile.AGENT_ID);
    boolean isRunning = services.canStart() && lostParts.isEmpty();
    Optional<List<LinkJson>> links = Optional.empty();
    Optional<List<String>> startCommands = Optional.empty();
    if (services.canStart()) {
      commandOutput.line("Starting the agent ...");
      if (isRunning) {
        services.run(
            "restart", agent, () -> JoinClient.isAgentAlive(client.status().agents(), agentId));
      } else {
        services.restartInBackground(agent);
      }
    }
    commandOutput.line(
        "This machine has joined region %s, as agent %s at %s."
            .formatted(region, agentId, address));
    if (isRunning) {
      links = Optional.of(printLinks(client, region));
    } else if (!services.canStart()) {
      startCommands =
          Optional.of(services.printCommands(spec().root().name(), List.of(agent), commandOutput));
    }
    for (String part : lostParts) {
      commandOutput.line(
          "The agent stops until the %s is back, or an administrator gives it up: %s"
              .formatted(part.replace('-', ' '), hints().command("region accept-" + part, region)));
    }
    Optional<String> context = Optional.empty();
    if (savedLogin.isPresent()) {
      SiteLoginStore login = savedLogin.get().login();
      if (isRunning) {
        login.awaitSite(savedLogin.get().settings());
      }
      login.describe(savedLogin.get().account());
      context = Optional.of(login.contextName());
    }
    commandOutput.result(
        new Joined(region, agentId, address, isRunning, links, startCommands, context));
  }

  private List<LinkJson> printLinks(JoinClient client, String region)
      throws IOException, InterruptedException {
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.REQUEST, LINK_TIMEOUT);
    List<LinkJson> links = client.status().links();
    while (links.stream().anyMatch(link -> link.state() == LinkJson.LinkState.UNKNOWN)
        && !retries.isTimedOut()) {
      retries.pause();
      links = client.status().links();
    }
    RegionLinkTable.print(links, commandOutput);
    if (links.stream()
        .anyMatch(link -> link.problem().isPresent() && link.source().value().equals(region))) {
      commandOutput.line(
          "%s can receive images, also while other sites cannot reach it.".formatted(region));
    }
    return links;
  }
}
