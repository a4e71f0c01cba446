package io.sealift.client.site;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.sealift.cli.CliRun;
import io.sealift.client.ApiClient;
import io.sealift.client.ApiJson;
import io.sealift.client.ClientSettings;
import io.sealift.client.RestFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.client.report.UserMessages;
import io.sealift.model.RegionId;
import io.sealift.net.dial.MachineAddresses;
import io.sealift.protocol.api.ErrorJson;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.api.SitesJson.SiteAgentJson;
import io.sealift.protocol.api.SitesJson.SiteJson;
import io.sealift.protocol.api.VersionApi;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.OtherAddresses;
import io.sealift.protocol.view.HostAccessKeyProof;
import io.sealift.protocol.view.HostApi.Greeting;
import io.sealift.protocol.view.HostApi.OfflineStatus;
import io.sealift.protocol.view.HostApi.SiteImages;
import io.sealift.protocol.view.SignedImage;
import io.sealift.security.authority.CertificateAuthority;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.signature.TextSigner;
import io.sealift.security.tls.LeafCertificateChecker;
import io.sealift.security.tls.TlsCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A host, an agent, and no coordinator. */
@Timeout(120)
class SiteRequestRouterTest {
  private static final RegionId SOUTH = new RegionId("south");
  private static final TextSigner AGENT = new TextSigner(List.of(new byte[] {1}));
  private static final ClientSettings LOGIN =
      new ClientSettings(URI.create("http://127.0.0.1:1/"), new AccessKey("host", "secret"));

  private final List<String> notes = new CopyOnWriteArrayList<>();
  private final List<String> proofs = new CopyOnWriteArrayList<>();
  private final Map<String, String> environment = new HashMap<>(LOGIN.variables());
  private HttpsServer server;
  private SiteRequestRouter sites;

  private volatile TextSigner signer = AGENT;
  private volatile String certificate = "";
  private volatile String challenge = "-first";
  private volatile Optional<String> relayedFrom = Optional.empty();
  private volatile Optional<OfflineStatus> alone = Optional.of(new OfflineStatus(Instant.EPOCH));
  private volatile Optional<Refusal> refusal = Optional.empty();

  @BeforeEach
  void start(@TempDir Path home) throws Exception {
    // Expired long ago, as it seems to a host with a wrong clock.
    TlsCertificate own = CertificateAuthority.create("agent", Instant.EPOCH, Duration.ofDays(1));
    certificate = LeafCertificateChecker.sha256(own.certificate());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(own.keyManagers().getKeyManagers(), null, null);
    server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(context));
    server.createContext("/", this::answer);
    server.start();

    environment.put("HOME", home.toString());
    ApiClient client = new ApiClient(LOGIN, Duration.ZERO, note -> {});
    new KnownSitesCache(client, environment)
        .save(
            KnownSitesCacheTest.answer(
                SiteImageCatalogTest.COORDINATOR.verifier().encoded().get(0),
                site(new RegionId("north"), 1),
                site(SOUTH, 1, server.getAddress().getPort())));
    sites = new SiteRequestRouter(client, environment, UserMessages.to(notes::add));
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private static SiteJson site(RegionId region, Integer... ports) {
    String key = AGENT.verifier().encoded().get(0);
    return new SiteJson(
        region,
        Stream.of(ports)
            .map(port ->
                new SiteAgentJson(
                    new Endpoint("127.0.0.1", port),
                    key,
                    Optional.empty(),
                    false,
                    Optional.empty()))
            .toList(),
        Optional.empty(),
        false);
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      if (exchange.getRequestMethod().equals("GET")) {
        String signature = Greeting.sign(signer, SOUTH, certificate);
        send(
            exchange,
            200,
            new Greeting(
                certificate,
                signature,
                relayedFrom.orElse(certificate) + challenge,
                alone,
                Optional.empty()));
        return;
      }
      exchange.getRequestBody().readAllBytes();
      String proof = exchange.getRequestHeaders().getFirst("Authorization");
      proofs.add(proof);
      if (!proof.endsWith(
          HostAccessKeyProof.of(LOGIN.accessKey(), SOUTH, certificate + challenge).text())) {
        send(exchange, 401, ErrorJson.of(Refusal.of(RefusalReason.NOT_PERMITTED, "", "old"), ""));
      } else if (refusal.isPresent()) {
        send(exchange, 403, ErrorJson.of(refusal.get(), ""));
      } else {
        List<SignedImage> images =
            List.of(
                SiteImageCatalogTest.signed("south", "alice", "web", 7, true),
                SiteImageCatalogTest.signed("south", "alice", "db", 3, true));
        send(exchange, 200, new SiteImages(images, "auto", alone, Optional.empty()));
      }
    }
  }

  private static void send(HttpExchange exchange, int status, Object answer) throws IOException {
    byte[] body = ApiJson.encode(answer);
    exchange.sendResponseHeaders(status, body.length);
    exchange.getResponseBody().write(body);
  }

  private int version(String name) throws IOException, InterruptedException {
    return sites
        .ask(
            Optional.of("south"),
            site -> site.findReadable(name),
            () -> sites.client().call(VersionApi.LOOK_UP_IMAGE))
        .image()
        .version();
  }

  private CliRun run(String line) {
    return CliRun.of(environment, line.split(" ", -1));
  }

  @Test
  void aSiteSaysOnceThatItIsAloneAndOnceThatItIsNot() throws Exception {
    assertThat(version("web")).isEqualTo(7);
    assertThat(version("db")).isEqualTo(3);
    assertThat(notes).singleElement().asString().contains("since 1970-01-01 00:00 UTC");

    alone = Optional.empty();
    assertThat(version("web")).isEqualTo(7);
    assertThat(notes).hasSize(2).endsWith("region south hears the head office again");
  }

  @Test
  void aNewAccessKeyUsesTheSitesThatAnotherOneHasSaved() throws Exception {
    try (Stream<Path> files = Files.walk(Path.of(environment.getOrDefault("HOME", "")))) {
      Path saved = files.filter(Files::isRegularFile).findAny().orElseThrow();
      Files.move(saved, saved.resolveSibling(saved.getFileName() + "-of-another-key.json"));
    }
    sites = new SiteRequestRouter(sites.client(), environment, UserMessages.to(notes::add));

    assertThat(version("web")).isEqualTo(7);
  }

  @Test
  void aListComesFromTheSiteWhileARestoreSuspendsTheAccessKey() throws Exception {
    alone = Optional.empty();
    SiteRequestRouter.HeadOfficeCall<String, IOException> suspended =
        () -> {
          throw RestFailure.of(Refusal.of(RefusalReason.SUSPENDED_ACCESS_KEY, ""));
        };

    assertThat(sites.askHeadOfficeFirst(Optional.of("south"), SiteClient::check, suspended))
        .isEqualTo("south");
    assertThat(notes).singleElement().asString().contains("waits for confirm-restore");
  }

  @Test
  void aHostNeedsNoProxyAndPassesAStrangerAtTheFirstAddress() throws Exception {
    List<String> lan = MachineAddresses.list().stream().limit(1).toList();
    assumeMachine(!lan.isEmpty(), "this machine has no network");
    HttpsServer agent = HttpsServer.create(new InetSocketAddress(lan.get(0), 0), 0);
    agent.setHttpsConfigurator(server.getHttpsConfigurator());
    agent.createContext("/", this::answer);
    agent.start();
    server.removeContext("/");
    var others =
        new OtherAddresses(lan, Optional.of(agent.getAddress().getPort()), Optional.empty());
    var saved =
        new SiteAgentJson(
            new Endpoint("127.0.0.1", server.getAddress().getPort()),
            AGENT.verifier().encoded().get(0),
            Optional.of(others),
            false,
            Optional.empty());
    new KnownSitesCache(sites.client(), environment)
        .save(
            KnownSitesCacheTest.answer(
                SiteImageCatalogTest.COORDINATOR.verifier().encoded().get(0),
                new SiteJson(SOUTH, List.of(saved), Optional.empty(), false)));
    environment.put("HTTPS_PROXY", "127.0.0.1:1");

    try {
      assertThat(run("image show web -r south").out()).contains(SiteImageCatalogTest.id(7));
    } finally {
      agent.stop(0);
    }
  }

  @Test
  void anExpiredChallengeIsReplaced() throws Exception {
    assertThat(version("web")).isEqualTo(7);
    challenge = "-second";

    assertThat(version("web")).isEqualTo(7);
    assertThat(proofs).hasSize(3);
  }

  @Test
  void anAgentWithAnotherKeyGetsNoProof() {
    signer = new TextSigner(List.of(new byte[] {2}));

    assertThatThrownBy(() -> version("web")).hasMessageContaining("cannot use the agent");
    assertThat(proofs).isEmpty();
    assertThat(notes).isEmpty();
  }

  @Test
  void aChallengeOfAnotherAgentGetsNoProof() {
    relayedFrom = Optional.of("0".repeat(64));

    assertThatThrownBy(() -> version("web")).hasMessageContaining("cannot use the agent");
    assertThat(proofs).isEmpty();
  }

  @Test
  void aCopiedGreetingGetsNoProof() {
    certificate = "0".repeat(64);

    assertThatThrownBy(() -> version("web")).hasMessageContaining("cannot use the agent");
    assertThat(proofs).isEmpty();
  }

  @Test
  void aRefusalStandsWithoutItsRemedyOrControlCharacters() {
    refusal =
        Optional.of(
            Refusal.of(RefusalReason.NOT_PERMITTED, "", "no\nway").with(Remedy.of("run", "evil")));

    assertThatThrownBy(() -> version("web"))
        .isInstanceOfSatisfying(RestFailure.class, e -> assertThat(e.isFinalRefusal()).isTrue())
        .hasMessage("the agent reports: \"no?way\"; and no cluster answers at http://127.0.0.1:1/");
  }

  @Test
  void theHeadOfficeAnswersWhatTheSiteCannotGrant() throws Exception {
    assertThat(
            sites.ask(
                Optional.of("south"), site -> site.findReadable("new").toString(), () -> "office"))
        .isEqualTo("office");
  }

  @Test
  void aSilentSiteThatHasGrantedIsNotOverruled() {
    assertThatThrownBy(() -> sites.ask("north", true, SiteClient::check, () -> "office"))
        .hasMessageStartingWith("cannot use the agent of region north at 127.0.0.1:1");
  }

  @Test
  void listsComeFromTheOnlySiteThatAnswers() {
    CliRun list = run("image list");
    assertThat(list.out()).contains("south", "web", "7 (latest)", "db");
    assertThat(list.err().lines()).singleElement().asString().contains("since 1970");

    assertThat(run("image list --search WE --json").json().path("images").findValuesAsText("name"))
        .containsExactly("web");
    assertThat(run("image list --limit 1 --json").json().path("names")).hasSize(1);
    assertThat(run("image list --shared --json").json().path("images")).isEmpty();
    assertThat(run("image show web").out()).contains(SiteImageCatalogTest.id(7));
    assertThat(run("image show web:6").exitCode()).isEqualTo(ExitCode.NOT_FOUND.value());
    assertThat(run("image list --region north").exitCode()).isEqualTo(ExitCode.FAILED.value());
  }

  @Test
  void aLinkedDiskNeedsTheHeadOfficeBeforeAnythingIsWritten(@TempDir Path directory) {
    CliRun run =
        run("disk create web -r south --linked s --output " + directory.resolve("a.qcow2"));

    assertThat(run.err()).contains("a hold needs the head office");
    assertThat(directory).isEmptyDirectory();
  }
}
