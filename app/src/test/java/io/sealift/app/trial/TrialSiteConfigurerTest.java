package io.sealift.app.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.app.Sealift;
import io.sealift.app.layout.MachineLayout;
import io.sealift.app.layout.Role;
import io.sealift.app.layout.SettingsFile;
import io.sealift.app.layout.TrialClusterLayout;
import io.sealift.app.setup.SettingOverrides;
import io.sealift.coordinator.CoordinatorSettings;
import io.sealift.model.AgentId;
import io.sealift.model.RegionId;
import io.sealift.runtime.file.Directories;
import io.sealift.security.tls.TlsCertificate;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code up} writes, without starting a role. */
@Tag("gate")
class TrialSiteConfigurerTest {
  private static final RegionId A = new RegionId("a");
  private static final RegionId B = new RegionId("b");

  @TempDir private Path home;

  private final List<String> notices = new ArrayList<>();

  private TrialClusterLayout layout() {
    return new TrialClusterLayout(home.resolve("trial"));
  }

  private TrialSiteConfigurer save(TrialClusterSettings settings) throws Exception {
    TrialSiteConfigurer sites = new TrialSiteConfigurer(settings, Map.of());
    sites.save(notices::add);
    return sites;
  }

  private TrialSiteConfigurer save(RegionId... regions) throws Exception {
    return save(new TrialClusterSettings(layout().root(), List.of(regions), Optional.empty()));
  }

  private static List<Path> filesIn(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.map(directory::relativize).sorted().toList();
    }
  }

  @Test
  void theFirstSiteHasTheFilesAndSettingsOfServerInit() throws Exception {
    assertThat(save(B, A).server().firstRecoveryKey()).isPresent();
    Path site = layout().site(B).settings();
    Path server = home.resolve("server");
    List<String> init = new ArrayList<>(List.of("server", "init", "--dir=" + server));
    init.addAll(List.of("--host=127.0.0.1", "--region=b"));
    for (Path file : Role.filesIn(site)) {
      Role.read(file)
          .forEach((name, value) -> {
            if (name.toString().matches(".*([.-]port|bind-host)")) {
              init.add("--set=%s=%s".formatted(name, value));
            }
          });
    }

    assertThat(
            Sealift.program(Map.of("HOME", home.toString()), InputStream.nullInputStream())
                .setOut(new PrintWriter(Writer.nullWriter()))
                .execute(init.toArray(String[]::new)))
        .isZero();

    // The coordinator of a trial creates this file at its start.
    Files.delete(server.resolve("coordinator/administrator.env"));
    assertThat(filesIn(site)).isEqualTo(filesIn(server));
    for (Role role : Role.values()) {
      assertThat(Files.readString(role.fileIn(site)).replace("regions = b,a", "regions = b"))
          .isEqualTo(Files.readString(role.fileIn(server)).replace(server + "/", site + "/"));
    }
  }

  @Test
  void anotherSiteGetsOnlyAnAgentWithTheUserOfItsRegion() throws Exception {
    TrialSiteConfigurer sites = save(A, B);
    MachineLayout layout = layout().site(B);

    for (String principal : List.of("agent-b", "agent-b.7")) {
      sites.server().issueAgentCertificate(layout, B, principal);
      assertThat(TlsCertificate.commonNameOf(layout.agentCertificate().read()))
          .isEqualTo(principal);
    }

    assertThat(Role.configuredIn(layout.settings())).containsOnlyKeys(Role.AGENT);
    assertThat(layout.certificates().toFile().list()).containsExactly("agent");
    assertThat(layout.agentCertificate().isSignedBy(sites.server().certificates().authorities()))
        .isTrue();
  }

  @Test
  void portsStayUnlessAnotherProgramHasTakenThem() throws Exception {
    TrialSiteConfigurer first = save(A, B);
    String console = first.server().coordinator().get("coordinator.loopback-port");
    int broker = Integer.parseInt(first.server().kafka().get("broker.port"));
    assertThat(save(A, B).kafkaServers()).isEqualTo(first.kafkaServers());
    assertThat(notices).isEmpty();

    try (ServerSocket one = new ServerSocket(Integer.parseInt(console));
        ServerSocket other = new ServerSocket(broker)) {
      TrialSiteConfigurer next = save(A, B);

      assertThat(next.server().url()).isEqualTo(first.server().url());
      assertThat(next.kafkaServers()).doesNotEndWith(":" + other.getLocalPort());
      assertThat(next.storeSetup(B).agent().get(SettingsFile.KAFKA)).isEqualTo(next.kafkaServers());
      assertThat(layout().kafkaClientFile()).content().contains(next.kafkaServers());
      assertThat(notices).singleElement().asString().contains("has port " + one.getLocalPort());
    }
  }

  @Test
  void aFirstStartOnATakenPortCreatesNothing() throws IOException {
    try (ServerSocket taken = new ServerSocket(0)) {
      TrialClusterSettings settings =
          new TrialClusterSettings(
              layout(),
              List.of(A),
              taken.getLocalPort(),
              Optional.empty(),
              1,
              Optional.empty(),
              Map.of());

      assertThatThrownBy(() -> TrialCluster.start(settings, Map.of(), () -> {}, notices::add))
          .hasMessageContaining("choose another with --port");
    }
    assertThat(layout().root()).doesNotExist();
  }

  @Test
  void newRegionsAreAddedAndMissingOnesRefused() throws Exception {
    save(B);
    save(A, B);
    assertThat(layout().headOfficeRegion()).hasValue(B);

    assertThatThrownBy(() -> save(B)).hasMessageContaining("not in the list: a;");
  }

  @Test
  void aLostServerIsNotReplacedByANewCluster() throws Exception {
    save(A, B);
    Directories.delete(layout().site(A).certificates());
    assertThatThrownBy(() -> save(A, B)).hasMessageContaining("but not its authority");

    Directories.delete(layout().site(A).settings());
    assertThatThrownBy(() -> save(B)).hasMessageContaining("lacks the site with Kafka");
  }

  @Test
  void anOutsideKafkaIsRememberedAndNeverReplacesTheOwnOne() throws Exception {
    Optional<String> outside = Optional.of("kafka.example:9092");
    save(new TrialClusterSettings(layout().root(), List.of(A), outside));

    TrialSiteConfigurer again = save(A, B);

    assertThat(again.hasBroker()).isFalse();
    assertThat(Role.configuredIn(layout().site(A).settings())).doesNotContainKey(Role.KAFKA);
    assertThat(layout().kafkaClientFile()).hasContent("bootstrap.servers=kafka.example:9092");
    assertThat(CoordinatorSettings.of(again.server().coordinator().read(Map.of())).kafka().hasTls())
        .isFalse();

    Directories.delete(layout().root());
    save(A);
    assertThatThrownBy(() -> save(new TrialClusterSettings(layout().root(), List.of(A), outside)))
        .hasMessageContaining("has its own Kafka");
  }

  @Test
  void aSiteThatWasMovedNamesItsNewDirectory() throws Exception {
    save(A);
    MachineLayout moved =
        new TrialClusterLayout(Files.move(layout().root(), home.resolve("other place"))).site(A);

    moved.updatePathsAfterMove();

    for (Path file : Role.filesIn(moved.settings())) {
      assertThat(file).content().contains(moved.settings() + "/").doesNotContain("/trial/");
    }
  }

  @Test
  void aRegionThatLeavesItsBucketDropsTheOtherS3Settings() throws Exception {
    SettingsFile agent = save(A).storeSetup(A).agent();
    new SettingOverrides(Map.of("s3.url", "s3://images/a", "s3.region", "here"))
        .applyTo(List.of(agent));
    assertThat(agent.storeAndKeys()).containsKey("s3.region");

    new SettingOverrides(Map.of("s3.url", "")).applyTo(List.of(agent));

    assertThat(agent.storeAndKeys()).containsOnlyKeys("keys.password.file");
  }

  @Test
  void longNamesOfRegionsStillGiveNamesOfAgents() {
    assertThat(AgentId.of(A, 1)).hasToString("a-1");
    assertThat(AgentId.of(new RegionId("r".repeat(40)), 8).value())
        .hasSizeLessThanOrEqualTo(40)
        .endsWith("-8");
  }
}
