package io.sealift.system.installation;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.process.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Types docs/guides/monitoring.md at a head office, with Prometheus and a stand-in for Grafana. */
class MonitoringGuideIT {
  private static final Path PAGE = Path.of("../../docs/guides/monitoring.md");
  private static final String START = "/usr/lib/sealift/start-monitoring";

  @TempDir private Path directory;

  @Test
  void prometheusAndGrafanaListenOnLoopbackWithoutRootAndAskForThePassword() throws IOException {
    requirePrograms("prometheus", "busybox");
    try (Lab lab = new Lab(directory)) {
      Shell.run(
          "bash",
          "-c",
          "cp $(command -v prometheus busybox) ../../deploy/stand-ins/grafana/run.sh \"$0\"",
          lab.shared().toString());
      Machine north = lab.boot("north.example", Debian.minimal());
      north.run(
          Machine.QUICK_START,
          "apt install /mnt/sealift_*.deb",
          "sealift server init --host north.example --region north",
          "install /mnt/busybox /usr/bin");

      String printed = north.run(typed("Start Prometheus"));
      assertThat(printed).contains("http://127.0.0.1:9090", "/etc/sealift-prometheus/password");
      String password = north.run("cat /etc/sealift-prometheus/password").strip();
      north.run(
          "useradd --system grafana", "install -D /mnt/run.sh /usr/share/grafana/bin/grafana");
      assertThat(north.run(typed("Add the dashboards"))).contains("http://127.0.0.1:3000");

      assertClosed(north, "prometheus", 9090, "/api/v1/labels", password);
      assertClosed(north, "grafana", 3000, "/api/search", password);
      Machine.await()
          .untilAsserted(() ->
              assertThat(get(north, "admin:" + password + "@", "9090/api/v1/query?query=sum(up)"))
                  .contains(",\"2\"]"));
      assertThat(get(north, "admin:" + password + "@", "9090/api/v1/rules"))
          .contains("SealiftTargetDown");
      assertThat(
              north
                  .run(
                      "runuser -u nobody -- find /etc/sealift-prometheus"
                          + " /var/lib/sealift-{prometheus,grafana}/ /run/credentials -type f"
                          + " -readable -printf '%f\\n' 2>/dev/null || true")
                  .lines())
          .containsExactlyInAnyOrder(
              "prometheus.yml", "ca.pem", "coordinators.yml", "region-agents.yml");

      north.run(
          "systemctl stop sealift-prometheus",
          "systemd-run busybox httpd -f -p 127.0.0.1:9090 -h /srv");
      Machine.await()
          .untilAsserted(() -> assertThat(north.run("busybox netstat -ltn")).contains(":9090"));
      assertThat(north.fail(START + " 2>&1")).contains("port 9090 is in use");
    }
  }

  /** The machine has no package mirror. */
  private static List<String> typed(String section) throws IOException {
    return PageCommands.of(PAGE, section).stream()
        .map(line ->
            line.replaceFirst("^apt install .*prometheus$", "install /mnt/prometheus /usr/bin"))
        .toList();
  }

  private static void assertClosed(
      Machine machine, String program, int port, String path, String password) {
    assertThat(
            machine
                .run("busybox netstat -ltn")
                .lines()
                .filter(line -> line.contains(":" + port + " ")))
        .singleElement()
        .asString()
        .contains(" 127.0.0.1:" + port);
    assertThat(
            machine.run(
                "cat /proc/$(systemctl show -P MainPID sealift-%s)/status".formatted(program)))
        .containsPattern("Uid:(\\s+[1-9]\\d*){4}");
    assertThat(get(machine, "", port + path)).contains(" 401 ");
    assertThat(get(machine, "admin:admin@", port + path)).contains(" 401 ");
    assertThat(get(machine, "admin:" + password + "@", port + path)).contains(" 200 OK");
  }

  private static String get(Machine machine, String login, String portAndPath) {
    return machine.run(
        "busybox wget -Y off -S -O - 'http://%s127.0.0.1:%s' 2>&1 || true"
            .formatted(login, portAndPath));
  }
}
