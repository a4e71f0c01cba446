package io.sealift.system.installation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.process.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.internals.AppInfoParser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows docs/guides/high-availability.md on separate machines, with Apache Kafka's jars and
 * Debian's HAProxy. The active coordinator's machine then loses power during a copy.
 */
class HighAvailabilityIT {
  private static final String PAGE = "guides/high-availability.md";
  private static final Path PAGE_FILE = Path.of("../../docs", PAGE);

  private static final String ACTIVE_LOG_LINE = "engine claimed";

  private static final String NAMES =
      """
      cat >>/etc/hosts <<END
      198.51.100.2 head2.example
      198.51.100.3 head3.example sealift.example
      END\
      """;

  /** Apache's scripts are not in Maven's repository, so these start the same main classes. */
  private static final String KAFKA_SCRIPTS =
      """
      mkdir -p /opt/kafka/bin && cd /opt/kafka/bin
      java='/usr/lib/sealift/runtime/bin/java -Xmx400m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "/mnt/kafka/*"'
      echo "$java kafka.tools.StorageTool \\"\\$@\\"" >kafka-storage.sh
      echo "systemd-run --unit kafka $java kafka.Kafka \\"\\$2\\"" >kafka-server-start.sh
      chmod +x *.sh && cd\
      """;

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void aCopySurvivesTheLossOfTheActiveCoordinatorsMachine(@TempDir Path directory)
      throws IOException {
    try (Lab lab = new Lab(directory)) {
      downloadKafka(lab.shared().resolve("kafka"));
      List<Machine> heads =
          Stream.of("head1", "head2", "head3")
              .map(name -> install(lab.boot(name + ".example", Debian.withQemu())))
              .toList();
      Machine north = install(lab.boot("north.example", Debian.minimal()));
      Machine shop = install(lab.bootBehindNat("shop.example", Debian.minimal()));
      startBrokers(heads);
      heads.get(2).run(PageCommands.of(PAGE_FILE, "Start the load balancer"));
      startCoordinators(heads.get(0), heads.get(1));

      Machine standby = heads.get(1);
      join(standby, "north", north);
      join(standby, "shop", shop);
      failOver(heads.get(0), standby, shop);
    }
  }

  private static void downloadKafka(Path target) {
    Shell.run(
        "mvn",
        "-q",
        "-B",
        "-f",
        "src/test/resources/plain-kafka/pom.xml",
        "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies",
        "-DoutputDirectory=" + target,
        "-DmarkersDirectory=" + target,
        "-Dkafka.version=" + AppInfoParser.getVersion());
  }

  private static Machine install(Machine machine) {
    machine.run(NAMES, Machine.QUICK_START, "apt install /mnt/sealift_*.deb");
    return machine;
  }

  private static void startBrokers(List<Machine> heads) throws IOException {
    heads.get(0).run(PageCommands.find(PAGE, "init certificates"), "cp -a tls /mnt");
    heads.get(1).run("cp -a /mnt/tls .");
    heads.get(2).run("mkdir tls", "cp -a /mnt/tls/broker-3 tls");
    for (int number = 1; number <= heads.size(); number++) {
      heads
          .get(number - 1)
          .run(KAFKA_SCRIPTS, PageCommands.find(PAGE, "node.id", "N=1", "N=" + number));
    }
    for (Machine head : heads) {
      Machine.await().untilAsserted(() -> head.run(": </dev/tcp/localhost/9092"));
    }
  }

  private static void startCoordinators(Machine active, Machine standby) throws IOException {
    String settings = PageCommands.find(PAGE, "coordinator.data-directory");
    List<String> login = PageCommands.find(PAGE, "sealift login").lines().toList();
    active.run(settings, "timeout 300 systemctl enable --now sealift-coordinator");
    Machine.await().ignoreExceptions().untilAsserted(() -> active.run(login.get(0)));
    active.run(login.get(1), PageCommands.find(PAGE, "-cf secrets.tar"), "mv secrets.tar /mnt");
    standby.run(
        settings,
        "mv /mnt/secrets.tar .",
        PageCommands.find(PAGE, "-xf secrets.tar"),
        login.get(0));
  }

  private static void join(Machine administrator, String region, Machine site) {
    site.run(administrator.run("sealift region add %s 2>/dev/null".formatted(region)));
  }

  private static void failOver(Machine active, Machine standby, Machine shop) throws IOException {
    standby.run(
        "head -c 16M /dev/urandom >/mnt/web.raw",
        "sealift image import /mnt/web.raw --region north",
        "sealift region set shop --max-rate 64KiB",
        "sealift image copy web --region north --to shop");
    Machine.await()
        .until(() ->
            standby
                .run("sealift job list --json")
                .matches("(?s).*\"bytesDone\":[1-9]\\d{5,6}\\D.*"));
    assertThat(active.run("journalctl -u sealift-coordinator")).contains(ACTIVE_LOG_LINE);
    assertThat(standby.run("journalctl -u sealift-coordinator")).doesNotContain(ACTIVE_LOG_LINE);

    active.cutPower();
    long start = System.nanoTime();

    Machine.await()
        .ignoreExceptions()
        .untilAsserted(() -> standby.run("sealift region set shop --max-rate none"));
    System.out.printf(
        "figure: the standby decides after %.0f s%n", (System.nanoTime() - start) / 1e9);
    Machine.await()
        .ignoreExceptions()
        .untilAsserted(() -> shop.run("sealift image export web --region shop --output web.raw"));
    System.out.printf(
        "figure: the copy is complete after %.0f s%n", (System.nanoTime() - start) / 1e9);
    shop.run("cmp web.raw /mnt/web.raw");
    PageCommands.Typed status =
        PageCommands.blocks(PAGE_FILE).stream()
            .filter(PageCommands.Block::isSession)
            .findFirst()
            .orElseThrow()
            .typed()
            .get(0);
    Machine.await()
        .untilAsserted(() -> status.assertShows(standby.run(status.command() + " || true")));

    active.switchOn();
    active.run(
        PageCommands.find(PAGE, "node.id").lines().reduce((earlier, last) -> last).orElseThrow());
    Machine.await()
        .untilAsserted(() ->
            assertThat(standby.run("sealift status || true"))
                .contains("shop")
                .doesNotContain("redundancy", "standby coordinator runs"));
  }
}
