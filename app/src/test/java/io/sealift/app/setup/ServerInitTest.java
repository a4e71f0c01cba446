package io.sealift.app.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.app.Program;
import io.sealift.app.broker.FreePortFinder;
import io.sealift.cli.CliRun;
import io.sealift.client.SavedContexts;
import io.sealift.coordinator.CoordinatorSettings;
import io.sealift.runtime.file.Directories;
import io.sealift.security.authority.CertificateDirectory;
import io.sealift.security.authority.RoleCertificateFiles;
import io.sealift.security.tls.TlsCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code server init} writes, without starting a process. */
class ServerInitTest {
  @TempDir private Path home;

  private Path server() {
    return home.resolve("server");
  }

  private CliRun init(String options) throws IOException {
    String ports =
        Stream.of("coordinator.metrics", "agent.block", "agent.control", "agent.management")
            .map(" --set %s-port=0"::formatted)
            .collect(Collectors.joining());
    return run(
        "server init --dir %s%s --set broker.port=%d --set coordinator.port=%d %s"
            .formatted(server(), ports, FreePortFinder.any(), FreePortFinder.any(), options));
  }

  private CliRun run(String line) {
    return Program.withInput(Map.of("XDG_CONFIG_HOME", home.toString()), "", line.split(" ", -1));
  }

  private void setUp() throws IOException {
    CliRun first = init("--host localhost --region north");
    assertThat(first.out())
        .as(first.err())
        .contains("kafka --config", "coordinator --config", "region-agent --config");
  }

  private CliRun repeat() {
    return run("server init --host localhost --region north --dir " + server());
  }

  private Map<Path, String> files() throws IOException {
    Map<Path, String> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(home)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        files.put(file, Files.readString(file));
      }
    }
    return files;
  }

  @Test
  void aRepetitionKeepsEverythingAlsoEditedSettings() throws Exception {
    setUp();
    Path file = server().resolve("coordinator.properties");
    Files.writeString(
        file, Files.readString(file).replace("replication-factor = 1", "replication-factor = 2"));
    Map<Path, String> before = files();

    assertThat(repeat().exitCode()).isZero();

    assertThat(files()).isEqualTo(before);
    assertThat(
            CoordinatorSettings.of(CoordinatorSettings.read(Optional.of(file), Map.of()))
                .replicationFactor())
        .isEqualTo(2);
  }

  @Test
  void aRepetitionCreatesMissingCertificatesAndRenewsExpiredOnes() throws IOException {
    setUp();
    CertificateDirectory old =
        new CertificateDirectory(
            server().resolve("tls"), Instant.now().minus(Duration.ofDays(2)), Duration.ofDays(1));
    old.issue("broker-1", Set.of("localhost"));
    Files.delete(server().resolve("tls/agent/kafka.pem"));

    assertThat(repeat().exitCode()).isZero();

    assertThat(old.role("broker-1").expiresAt()).isAfter(Instant.now().plus(Duration.ofDays(364)));
    assertThat(TlsCertificate.commonNameOf(old.role("agent").read())).isEqualTo("agent-north");
  }

  @Test
  void anotherRegionOrALostAuthorityIsRefused() throws IOException {
    setUp();
    Map<Path, String> before = files();

    assertThat(init("--host localhost --region south").err()).contains("--region north");
    assertThat(files()).isEqualTo(before);
    Directories.delete(server().resolve("tls/ca"));
    assertThat(repeat().err()).contains("sealift restore");
  }

  @ParameterizedTest
  @ValueSource(strings = {"::1", "[::1]"})
  void aNewHostChangesEachAddressAndKeepsTheAuthorityAndTheLogin(String host) throws Exception {
    init("--host 127.0.0.1 --region north");
    String authority = Files.readString(server().resolve("tls/ca/ca.pem"));
    Path saved = home.resolve("sealift/contexts.json");
    Files.writeString(saved, Files.readString(saved).replaceAll("\"ak-[^\"]+", "\"ak-rotated"));

    CliRun moved = run("server init --host %s --dir %s".formatted(host, server()));

    String url = "https://[0:0:0:0:0:0:0:1]:";
    assertThat(moved.out()).as(moved.err()).contains("join '" + url, "Your saved login was kept");
    assertThat(server().resolve("coordinator.properties"))
        .content()
        .contains("join-url = " + url, "bootstrap-servers = [0:0:0:0:0:0:0:1]:");
    assertThat(server().resolve("region-agent.properties"))
        .content()
        .contains("advertised-host = 0:0:0:0:0:0:0:1", "bootstrap-servers = [0:0:0:0:0:0:0:1]:");
    assertThat(new RoleCertificateFiles(server().resolve("tls/broker-1")).hosts())
        .contains("127.0.0.1", "0:0:0:0:0:0:0:1");
    assertThat(server().resolve("tls/ca/ca.pem")).hasContent(authority);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--host a/b --region north",
        "--host 0.0.0.0 --region north",
        "--host :: --region north",
        "--host localhost",
        "--host localhost --region north --store same --key-ring same",
        "--host localhost --region north --set agent.block-port=7000 --set broker.port=7000",
        "--host localhost --region North",
        "--host localhost --region north --set agent.slots=many",
        "--host localhost --region north --set agent.slot=1",
        "--host localhost --region north --set agent.region=south"
      })
  void badInputGetsOneLineAndChangesNothing(String options) throws IOException {
    CliRun run = init(options);

    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.err()).hasLineCount(1);
    assertThat(home).isEmptyDirectory();
  }

  @Test
  void aPortInUseIsNamedWithItsSetting() throws IOException {
    try (ServerSocket other = new ServerSocket(0)) {
      assertThat(
              init("--host localhost --region north --set broker.port=" + other.getLocalPort())
                  .err())
          .contains("is in use", "--set broker.port=PORT");
    }
    assertThat(home).isEmptyDirectory();
  }

  @Test
  void aFailedRunDoesNotFixTheRegion() throws IOException {
    assertThat(init("--host localhost --region east --store /proc/store").exitCode()).isNotZero();

    setUp();

    assertThat(server().resolve("coordinator.properties")).content().contains("regions = north");
  }

  @Test
  void aNewAuthorityReplacesEveryKeyAndTrustsNoOldCertificate() throws IOException {
    setUp();
    CertificateDirectory tls =
        new CertificateDirectory(server().resolve("tls"), Instant.now(), Duration.ofDays(1));
    X509Certificate old = tls.role("agent").read();

    assertThat(init("--host localhost --region north --new-authority").out())
        .contains("Join each other site again");

    assertThat(TlsCertificate.isSignedBy(old, tls.authorities())).isFalse();
    assertThat(tls.role("agent").read().getPublicKey()).isNotEqualTo(old.getPublicKey());
    for (String name : Set.of("agent", "broker-1", "coordinator", "admin")) {
      assertThat(tls.hasIssued(tls.role(name).read())).as(name).isTrue();
      assertThat(server().resolve("tls/" + name + "/ca.pem"))
          .hasSameTextualContentAs(server().resolve("tls/ca/ca.pem"));
    }
  }

  @Test
  void aNewValueAlsoReplacesALineThatTheUserAppended() throws IOException {
    setUp();
    Path file = server().resolve("coordinator.properties");
    Files.writeString(file, Files.readString(file) + "log.format = text\n");

    run("server init --host localhost --region north --set log.format=json --dir " + server());

    assertThat(file).content().contains("log.format = json").doesNotContain("log.format = text");
  }

  @Test
  void aRepetitionKeepsTheLoginWithARotatedKey() throws Exception {
    setUp();
    Path file = home.resolve("sealift/contexts.json");
    String id =
        SavedContexts.of(Map.of("XDG_CONFIG_HOME", home.toString()))
            .accessKeyId("localhost")
            .orElseThrow();
    String rotated = Files.readString(file).replace(id, "ak-rotated");
    Files.writeString(file, rotated);

    assertThat(repeat().out()).contains("Your saved login was kept");
    assertThat(file).hasContent(rotated);
  }

  @Test
  void aRunningServerKeepsItsHostIfTheNewOneDoesNotLeadToIt() throws Exception {
    init("--host 127.0.0.2 --region north");
    Path settings = server().resolve("coordinator.properties");
    String before = Files.readString(settings);
    int port =
        Integer.parseInt(
            before.replaceFirst("(?s).*\\nkafka.bootstrap-servers = 127.0.0.2:(\\d+).*", "$1"));

    try (ServerSocket broker = new ServerSocket(port, 5, InetAddress.getByName("127.0.0.2"))) {
      assertThat(run("server init --host 127.0.0.3 --dir " + server()).err())
          .contains("127.0.0.3:%d does not lead".formatted(broker.getLocalPort()));
    }
    assertThat(settings).hasContent(before);
  }

  @Test
  void aNewServerKeepsKafkaAndItsAgentOnLoopbackAndAnExistingOneKeepsItsAddresses()
      throws IOException {
    Path kafka = server().resolve("kafka.properties");
    Path agent = server().resolve("region-agent.properties");
    init("--host north.invalid --region north");
    assertThat(kafka).content().contains("\nbroker.bind-host = 127.0.0.1\n");
    assertThat(agent).content().contains("\nagent.bind-host = 127.0.0.1\n");

    init("--host north.invalid --set broker.bind-host=0.0.0.0 --set agent.bind-host=0.0.0.0");
    init("--host moved.invalid");

    assertThat(kafka).content().contains("moved.invalid", "\nbroker.bind-host = 0.0.0.0\n");
    assertThat(agent).content().contains("\nagent.bind-host = 0.0.0.0\n");
  }

  @Test
  void theServersOwnRolesNeverNeedItsName() throws IOException {
    init("--host localhost --region north");

    for (String host : List.of("north.invalid", "moved.invalid")) {
      CliRun moved = run("server init --host %s --dir %s".formatted(host, server()));

      assertThat(moved.out()).as(moved.err()).contains("This machine cannot find " + host);
      String local =
          Files.readString(server().resolve("kafka.properties"))
              .replaceFirst("(?s).*local-port = (\\d+).*", "bootstrap-servers = localhost:$1");
      assertThat(server().resolve("coordinator.properties"))
          .content()
          .contains(local, "join-kafka = " + host + ":");
      assertThat(server().resolve("region-agent.properties")).content().contains(local);
    }
  }

  @Test
  void onlyServersHaveCertificatesForLocalhost() throws IOException {
    init("--host 127.0.0.1 --region north");

    for (String role :
        List.of("broker-1", "coordinator", "agent", "producer", "monitor", "admin")) {
      assertThat(
              new RoleCertificateFiles(server().resolve("tls/" + role))
                  .hosts()
                  .contains("localhost"))
          .as(role)
          .isEqualTo(Set.of("broker-1", "coordinator").contains(role));
    }
  }

  @Test
  void aMovedSiteIsRefusedButAPasswordMayBeElsewhere() throws IOException {
    setUp();
    Path agent = server().resolve("region-agent.properties");
    Files.writeString(
        agent, Files.readString(agent).replace(server() + "/key-ring", home + "/key-ring"));
    assertThat(repeat().exitCode()).isZero();
    Path moved = Files.move(server(), home.resolve("moved"));

    assertThat(run("server init --host localhost --region north --dir " + moved).err())
        .contains(server() + ": move the directory back there");
    assertThat(server()).doesNotExist();
  }

  @Test
  void aNewPortSaysThatTheSitesMustFollow() throws IOException {
    setUp();

    assertThat(repeat().out()).doesNotContain("must now run");
    assertThat(init("--host localhost").out())
        .contains("Each other site must now run", "join https://localhost:");
  }
}
