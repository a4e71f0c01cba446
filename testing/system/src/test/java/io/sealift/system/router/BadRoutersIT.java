package io.sealift.system.router;

import static io.sealift.testing.Prerequisites.requireSoftware;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.fault.WallClocks;
import io.sealift.system.harness.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each bad network works, or a message names its fault. The head office has no hairpin, the shop's
 * line loses packets above 1,400 bytes, and the runner is on a guest network. The old site has the
 * settings of release 0.1.0, so it uses Kafka's own port.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(600)
class BadRoutersIT {
  private static final String SHOP = "shop";
  private static final String OLD = "old";
  private static final String RUNNER = "runner";
  private static final String GUEST_ROUTER = "router-runner";
  private static final String PUBLIC = "10.215.1.2";
  private static final String DEAD = "10.215.1.99";
  private static final String LOGIN = "sealift login <../key.login";
  private static final String LOST = "the path loses large packets";
  private static final String OTHER = "another machine or program answers there";

  @AutoClose private Routers routers;

  @BeforeAll
  @Timeout(600)
  void start(@TempDir Path work) throws IOException {
    routers = new Routers(work);
    routers.startOffice();
    routers.publish("web");
    routers.office("account key-create administrator --allow all >../key.login");
    routers.command("site", SHOP, 2);
    routers.command("narrow", SHOP, 1400);
    routers.command("resolve", SHOP, DEAD, PUBLIC);
    routers.join(SHOP);
    routers.command("site", OLD, 5);
    routers.command("narrow", OLD, 1400);
    routers.command("resolve", OLD, DEAD, PUBLIC);
    routers.on(OLD, routers.joinLine(OLD));
    routers.useDirectPorts(OLD);
    routers.start(Role.agent(OLD));
    routers.command("site", RUNNER, 3);
    routers.on(RUNNER, LOGIN);
    routers.background(GUEST_ROUTER, "boxes", "python3 '%s/boxes.py'".formatted(Routers.FILES));
    routers.awaitLog(GUEST_ROUTER, "boxes", "ready");
  }

  @AfterEach
  void repair() {
    routers.command("repair", RUNNER);
    routers.command("resolve", RUNNER, PUBLIC);
    for (String site : List.of(SHOP, OLD)) {
      routers.command("repair", site);
      routers.command("narrow", site, 1400);
    }
  }

  @Test
  void theDoctorFindsAHeadOfficeWithoutHairpinHealthy() {
    assertThat(routers.office("doctor --dir site --json")).contains("9092");
    assertThat(routers.office("doctor --dir site"))
        .containsPattern(
            "not checked +name .*north.example:8080.* run the doctor at a remote site");
  }

  @Test
  void aCopyAndTheLogCrossANarrowLineToANameWithADeadFirstAddress() {
    routers.command("rule", SHOP, "via tcp dport { 9102, 9103 } drop");

    routers.office("image copy web --to shop,old --wait");

    assertThat(routers.office("region logs shop"))
        .contains("region agent ready", "large packets to and from north.example arrive");
    assertThat(routers.on(SHOP, "sealift doctor --dir site")).doesNotContain(LOST);
  }

  @Test
  void anImportCrossesANarrowLineToANameWithADeadFirstAddress() {
    routers.command("narrow", RUNNER, 1280);
    routers.command("resolve", RUNNER, DEAD, PUBLIC);

    routers.on(RUNNER, roundTrip("narrow"));
  }

  @Test
  void aRunnerImportsAndExportsThroughAProxy() {
    routers.command("rule", RUNNER, "via drop");

    routers.on(
        RUNNER,
        "export HTTPS_PROXY=http://192.168.3.1:3128; sealift doctor; " + roundTrip("proxied"));
  }

  private static String roundTrip(String name) {
    return """
    head -c 1M /dev/urandom >NAME.raw
    sealift image import NAME.raw --region north --name NAME
    sealift image export NAME --region north -o NAME-back.raw
    cmp NAME.raw NAME-back.raw
    """
        .replace("NAME", name);
  }

  @Test
  void aSiteOnAVpnServesItsLan() {
    routers.command("site", "vpn", 4);
    routers.command("host", "pve", "vpn", 4);
    routers.command("tunnel", Routers.OFFICE, "vpn");
    routers.command("resolve", "vpn", "100.64.0.1");
    routers.join("vpn");
    routers.office("image copy web --to vpn --wait");

    routers.on("pve", LOGIN);
    routers.on("pve", "sealift image export web --region vpn -o web.raw; cmp web.raw ../web.raw");
    routers.kill(Role.agent("vpn"));
  }

  @ParameterizedTest
  @CsvSource({"shop, 8080, lan", "shop, 8080, wan", "old, 9092, lan", "old, 9092, wan"})
  void theDoctorNamesLostPacketsInEitherDirection(String site, int port, String from) {
    routers.command(
        "rule",
        site,
        "via iifname %s meta l4proto tcp ct original proto-dst %d meta length gt 1100 drop"
            .formatted(from, port));

    assertThat(routers.failing(site, "sealift doctor --dir site")).contains(LOST);
  }

  @Test
  void aWaitingCopyNamesLostPackets() {
    routers.publish("mail");
    routers.command("rule", OLD, "via tcp sport { 9102, 9103 } meta length gt 1100 drop");
    routers.office("image copy mail --to old");

    // Other tests leave regions without agents, whose problems fill the short form of the status.
    Awaitility.await()
        .atMost(Routers.TIMEOUT)
        .pollInterval(Duration.ofSeconds(15))
        .untilAsserted(() -> assertThat(routers.office("status --all || true")).contains(LOST));
  }

  @Test
  void anAgentLogsThatALoginPageAnswersForKafka() {
    routers.on(RUNNER, routers.joinLine("guest"));
    routers.command("rule", RUNNER, "pre iifname lan tcp dport { 8080, 9092 } redirect to :8000");

    assertTheGuestLogs(OTHER);
    routers.useDirectPorts(RUNNER);
    assertTheGuestLogs(OTHER);
  }

  private void assertTheGuestLogs(String text) {
    routers.launch(Role.agent(RUNNER));
    routers.awaitLog(RUNNER, "region-agent", text);
    routers.kill(Role.agent(RUNNER));
  }

  @Test
  void aLoginPageIsNamed() {
    String join = routers.joinLine("lobby") + "-2";
    routers.command("rule", RUNNER, "pre iifname lan tcp dport 8080 redirect to :8000");

    assertThat(routers.failing(RUNNER, join)).contains(OTHER);
    assertThat(routers.failing(RUNNER, "sealift doctor")).contains(OTHER);
  }

  @Test
  void theDoctorNamesAWrongClockOfARunner(@TempDir Path files) throws IOException {
    WallClocks clocks = new WallClocks(files);
    requireSoftware(clocks.arePossible(), "cc is not installed");
    clocks.set(RUNNER, Duration.ofMinutes(20));

    assertThat(
            routers.failing(
                RUNNER,
                "LD_PRELOAD=%1$s/wall-clock.so WALL_CLOCK=%1$s/runner.clock sealift doctor"
                    .formatted(files)))
        .containsPattern("FAILED +clock");
  }

  @Test
  void aBoxThatAcceptsEveryConnectionIsNamed() {
    routers.command("rule", RUNNER, "pre iifname lan ip protocol tcp redirect to :8001");

    assertThat(routers.failing(RUNNER, "sealift doctor")).contains(OTHER, "every port");
  }

  @Test
  void anImportNamesALoginPageAtTheBlockPort() {
    routers.command("rule", RUNNER, "pre iifname lan tcp dport 9103 redirect to :8000");
    routers.on(RUNNER, "head -c 1M /dev/urandom >held.raw");
    routers.background(
        RUNNER, "import", "sealift image import held.raw --region north --name held");

    routers.awaitLog(RUNNER, "import", OTHER);
    routers.on(RUNNER, "kill -KILL $(cat import.pid) || true");
  }

  /** IdleRoutersIT shows the effect, but takes minutes. Linux itself would wait for two hours. */
  @ParameterizedTest
  @CsvSource({"shop, 8080", "old, 9092"})
  void anAgentKeepsItsConnectionsAlive(String site, int port) {
    Awaitility.await()
        .atMost(Routers.TIMEOUT)
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(() ->
            assertThat(routers.on(site, "ss -Htno state established dport " + port))
                .containsPattern("keepalive,[12]\\dsec")
                .doesNotContain("min"));
  }
}
