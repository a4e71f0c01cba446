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
import io.sealift.operations.backup.RecoveryKey;
import io.sealift.protocol.api.LinkJson;
import io.sealift.protocol.api.SiteApi;
import io.sealift.protocol.api.SiteApi.JoinStatusJson;
import io.sealift.runtime.privilege.EffectiveUser;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.security.authority.JoinToken;
import io.sealift.security.authority.RoleCertificateFiles;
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
  private Optional<RecoveryKey> lineKey = Optional.empty();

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
    URI server = ClientSettings.endpoint("URL", url.contains("://") ? url : "https://" + url);
    if (!server.getScheme().equals("https")) {
      throw CommandFailure.usage("URL: must start with https://");
    }
    if (tokenText != null && certificateOnly != null) {
      fetchCertificate(server, token(tokenText), certificateOnly);
      return;
    }
    Optional<JoinToken> token =
        tokenText == null ? Optional.empty() : Optional.of(token(tokenText));
    MachineLayout layout = options.layout();
    try (EffectiveUser.Scope services = layout.handOverToServices()) {
      if (token.isPresent()) {
        join(layout, server, token.get());
      } else {
        follow(layout, server);
      }
    }
  }

  /** Points a joined site to the head office's new address. This needs no join token. */
  private void follow(MachineLayout layout, URI server)
      throws IOException, InterruptedException, CommandFailure {
    SettingsFile agent = new SettingsFile(Role.AGENT, layout);
    if (agent.isNew() || certificateOnly != null || !options.given().values().isEmpty()) {
      throw CommandFailure.usage(
          "--token: is missing; copy the whole line of 'sealift region add'"
              + (agent.isNew() ? "" : ". To move a store, see docs/guides/sites.md#move-a-store"));
    }
    setHost(agent);
    List<X509Certificate> trusted = layout.agentCertificate().authorities();
    HeadOfficeRoute route =
        HeadOfficeRoute.of(layout, agent, server, options.given(), environment());
    SiteApi.AuthorityJson cluster = JoinClient.clusterAt(server, trusted, route.environment());
    var local = route.configure(cluster, printout::line);
    RecoveryKeyPinning.of(agent, cluster.recoveryKeys(), force).checked().save(printout);
    String region = agent.get(SettingsFile.REGION);
    SystemdServices services = new SystemdServices(layout);
    try (EffectiveUser.Scope root = EffectiveUser.enterRoot()) {
      if (SavedContexts.directory(environment()).filter(Files::exists).isPresent()) {
        SiteLoginStore.of(environment(), layout, region, printout::line).move(server);
      }
      agent.save();
      KafkaIpVersion.save(layout, local.ofKafkaClients());
      if (services.canStart()) {
        services.run("restart", agent);
      }
    }
    printout.line("Region %s now uses the server %s.".formatted(region, server));
    printout.line(local.ports());
    Optional<List<String>> start =
        services.canStart()
            ? Optional.empty()
            : Optional.of(services.printCommands(spec().root().name(), List.of(agent), printout));
    String id = agent.get(SettingsFile.AGENT_ID);
    String address = address(agent, local.own());
    printout.result(
        new Joined(
            region, id, address, start.isEmpty(), Optional.empty(), start, Optional.empty()));
  }

  private void setHost(SettingsFile agent) throws CommandFailure {
    if (host != null) {
      agent.set(SettingsFile.HOST, HostOptionParser.host(host, "this machine"));
    }
  }

  private static String address(SettingsFile agent, String own) throws IOException {
    return agent.get(SettingsFile.HOST).isEmpty() ? own : agent.get(SettingsFile.HOST);
  }

  private JoinToken token(String tokenText) throws IOException, CommandFailure {
    String text =
        tokenText.equals("-")
            ? new String(readInput(MAX_TOKEN_BYTES), StandardCharsets.UTF_8)
            : tokenText;
    Optional<NewerReleaseException> newer = NewerFormatDetector.of(text.strip(), "sl1.");
    if (newer.isPresent()) {
      throw UpgradeNeededException.toRead("the token", newer.get());
    }
    lineKey = RecoveryKey.inToken(text);
    return JoinToken.parse(lineKey.map(key -> text.replace(key.tokenSuffix(), "")).orElse(text))
        .orElseThrow(
            () ->
                CommandFailure.usage(
                    "--token: is not a join token; copy the whole line of 'sealift region add'"
                        + " again"));
  }

  private void fetchCertificate(URI server, JoinToken token, Path directory)
      throws IOException, InterruptedException, CommandFailure {
    if (host != null || !options.given().values().isEmpty()) {
      throw CommandFailure.usage("--certificate-only: writes no settings, so it takes none");
    }
    if (lineKey.isPresent()) {
      throw CommandFailure.usage(
          "--certificate-only: restores no key ring; use a line that was made without"
              + " --recovery-key");
    }
    JoinKeyPair key = JoinKeyPair.of(new RoleCertificateFiles(directory), token);
    JoinClient client = JoinClient.connect(server, token, key.key(), environment());
    JoinStatusJson status = client.status();
    key.certify(client);
    printout.result(Map.of("region", status.region()), Map.of("kafka", status.kafka()));
    printout.line(
        "%s has a certificate for the agents of region %s.".formatted(directory, status.region()));
  }

  private void join(MachineLayout layout, URI server, JoinToken token)
      throws IOException, InterruptedException, CommandFailure {
    SettingsFile agent = new SettingsFile(Role.AGENT, layout);
    options.given().applyTo(List.of(agent));
    setHost(agent);
    StoreSetup store = StoreSetup.of(layout, agent, options.given(), environment());
    JoinKeyPair key = JoinKeyPair.of(layout.agentCertificate(), token);
    HeadOfficeRoute route =
        HeadOfficeRoute.of(layout, agent, server, options.given(), environment());
    JoinClient client = JoinClient.connect(server, token, key.key(), route.environment());
    JoinStatusJson status = client.status();
    requireSameCluster(layout, agent, status.region().value(), client.authorities());
    agent.nameAgent(
        status.region(), AgentId.of(status.region(), token.id().substring(0, ID_CHARACTERS)));
    SiteApi.AuthorityJson cluster = client.cluster();
    var local = route.configure(cluster, printout::line);
    agent.requireFreePorts();
    RecoveryKeyPinning pin = RecoveryKeyPinning.of(agent, cluster.recoveryKeys(), force).checked();
    List<String> lost =
        store.check(1, new JoinPreconditions(agent, status, force, lineKey.isPresent())::lostParts);
    Optional<SiteLoginStore> login = Optional.empty();
    if (status.imagesOf().isPresent()) {
      try (EffectiveUser.Scope root = EffectiveUser.enterRoot()) {
        login =
            Optional.of(
                SiteLoginStore.of(
                    route.environment(), layout, status.region().value(), printout::line));
        client = client.asking(login.get().prepare(token));
      }
    }

    layout.createDirectories(agent.directories());
    layout.createCertificateDirectories(List.of(MachineLayout.AGENT));
    if (!key.hasCertificate()) {
      key.certify(client);
    }

    Optional<Saved> saved =
        login.isPresent()
            ? save(login.get(), server, client, status.imagesOf().orElseThrow())
            : Optional.empty();
    store.save(printout::line);
    if (lineKey.isPresent()) {
      KeyRingRestorer.of(
              status.region(),
              store.settings(),
              Path.of(agent.get(SettingsFile.KEY_RING)),
              Path.of(agent.get(SettingsFile.STORE)))
          .takeOver(client.keyRing(lineKey.get()), change -> printout.line("Key ring: " + change));
    }
    pin.save(printout);
    agent.save();
    KafkaIpVersion.save(layout, local.ofKafkaClients());
    try (EffectiveUser.Scope root = EffectiveUser.enterRoot()) {
      finish(new SystemdServices(layout), agent, address(agent, local.own()), client, lost, saved);
    }
  }

  private Optional<Saved> save(
      SiteLoginStore login, URI server, JoinClient client, AccountId account)
      throws IOException, InterruptedException, CommandFailure {
    Optional<String> id = client.accessKeyId();
    if (id.isEmpty()) {
      printout.line(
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
    RoleCertificateFiles old = layout.agentCertificate();
    if (!force && old.isPresent() && !old.isSignedBy(authorities)) {
      throw CommandFailure.refused(
          "%s has a certificate of another cluster; if it is the same cluster with a new authority, add --force"
              .formatted(old.directory()));
    }
  }

  private void finish(
      SystemdServices services,
      SettingsFile agent,
      String address,
      JoinClient client,
      List<String> lost,
      Optional<Saved> saved)
      throws IOException, InterruptedException, CommandFailure {
    String region = agent.get(SettingsFile.REGION);
    String agentId = agent.get(SettingsFile.AGENT_ID);
    boolean runs = services.canStart() && lost.isEmpty();
    Optional<List<LinkJson>> links = Optional.empty();
    Optional<List<String>> start = Optional.empty();
    if (services.canStart()) {
      printout.line("Starting the agent ...");
      if (runs) {
        services.run("restart", agent, () -> JoinClient.runs(client.status().agents(), agentId));
      } else {
        services.restartInBackground(agent);
      }
    }
    printout.line(
        "This machine has joined region %s, as agent %s at %s."
            .formatted(region, agentId, address));
    if (runs) {
      links = Optional.of(printLinks(client, region));
    } else if (!services.canStart()) {
      start = Optional.of(services.printCommands(spec().root().name(), List.of(agent), printout));
    }
    for (String part : lost) {
      printout.line(
          "The agent stops until the %s is back, or an administrator gives it up: %s"
              .formatted(
                  part.replace('-', ' '), program().command("region accept-" + part, region)));
    }
    Optional<String> context = Optional.empty();
    if (saved.isPresent()) {
      SiteLoginStore login = saved.get().login();
      if (runs) {
        login.awaitSite(saved.get().settings());
      }
      login.describe(saved.get().account());
      context = Optional.of(login.context());
    }
    printout.result(new Joined(region, agentId, address, runs, links, start, context));
  }

  private List<LinkJson> printLinks(JoinClient client, String region)
      throws IOException, InterruptedException {
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.REQUEST, LINK_TIMEOUT);
    List<LinkJson> links = client.status().links();
    while (links.stream().anyMatch(link -> link.state().is(LinkJson.LinkState.UNKNOWN))
        && !retries.isOver()) {
      retries.pause();
      links = client.status().links();
    }
    RegionLinkTable.print(links, printout);
    if (links.stream()
        .anyMatch(link -> link.problem().isPresent() && link.source().value().equals(region))) {
      printout.line(
          "%s can receive images, also while other sites cannot reach it.".formatted(region));
    }
    return links;
  }
}
