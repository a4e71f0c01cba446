package io.sealift.system.process;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.app.broker.FreePortFinder;
import io.sealift.system.harness.JoinedSites;
import io.sealift.system.harness.Role;
import io.sealift.system.harness.SeparateRoles;
import io.sealift.system.installation.Debian;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A copy to a region that is far away, where one TCP connection is slow. */
@Tag("measurement")
class LongLinkIT {
  /** Two thirds of the disk hold data. */
  private static final int MEBIBYTES = Integer.getInteger("sealift.mebibytes", 384);

  /** A round trip takes 150 ms, and one packet in a thousand is lost in each direction. */
  private static final String WIRE =
      System.getProperty("sealift.wire", "-d 75 -l 0.1 -b 18750000 -c 20000000");

  /** 50 Mbit/s, and a round trip of 50 ms. */
  private static final String BRANCH_WIRE = "-d 25 -b 6250000 -c 20000000";

  /** The oldest algorithm is on every system, so the result does not depend on the settings. */
  private static final String CONGESTION = System.getProperty("sealift.congestion", "reno");

  /** Replaces the comparison with one connection, which is fast if few packets are lost. */
  private static final long MIN_BYTES_PER_SECOND = Long.getLong("sealift.least", 0);

  private static final List<Role> AGENTS = List.of(Role.agent("a"), Role.agent("b"));

  @TempDir Path work;

  @Test
  void aCopyIsFiveTimesAsFastAsOneConnection() throws IOException {
    Path disk = DiskImages.write(work.resolve("disk.raw"), MEBIBYTES, 5);
    try (SeparateRoles cluster = new SeparateRoles(work, work, AGENTS);
        LongLink link = new LongLink(work, WIRE, CONGESTION)) {
      Terminal terminal = startRoles(cluster, link);
      String source =
          terminal
              .here("image", "import", "--region", "a", "--name", "far", disk.toString())
              .path("imageId")
              .asText();

      long begin = System.nanoTime();
      terminal.here("image", "copy", source, "--region", "a", "--to", "b", "--wait");
      double seconds = (double) (System.nanoTime() - begin) / TimeUnit.SECONDS.toNanos(1);
      double copied = MEBIBYTES * 2 / 3.0 * (1 << 20) / seconds;
      double one = oneConnection(link);

      System.out.printf(
          "copy: %.1f MB/s, one connection: %.1f MB/s%n", copied / 1_000_000, one / 1_000_000);
      assertThat(copied).isGreaterThan(MIN_BYTES_PER_SECOND > 0 ? MIN_BYTES_PER_SECOND : 5 * one);
    }
  }

  /** The relay of {@code sealift bench} hides the delay from TCP. This link has a real one. */
  @Test
  void aRebuiltDebianDiskSendsATenthAtMost() throws IOException {
    Path disks = Debian.versions();
    try (SeparateRoles cluster = new SeparateRoles(work, work, AGENTS);
        LongLink link = new LongLink(work, BRANCH_WIRE, CONGESTION)) {
      Terminal terminal = startRoles(cluster, link);
      terminal.here("image", "import", "-r", "a", "-n", "far", disks + "/older.raw");
      terminal.here("image", "copy", "far", "--to", "b", "--wait");
      terminal.here("image", "import", "-r", "a", "-n", "far", disks + "/rebuilt.raw");

      // Only the first round makes the patch. The later ones cost what a further site costs.
      for (int round = 1; round <= 3; round++) {
        long begin = System.nanoTime();
        String job =
            terminal.here("image", "copy", "far", "--to", "b", "--wait").path("jobId").asText();
        System.out.printf("rebuilt disk: %.1f s%n", (System.nanoTime() - begin) / 1e9);
        JsonNode copy = terminal.here("job", "show", job).at("/targets/0");
        assertThat(copy.path("bytesTransferred").asLong())
            .isLessThan(copy.path("bytesTotal").asLong() / 10);
        terminal.here("image", "delete", "far:2", "--region", "b");
      }
    }
  }

  @Test
  void aCopyThroughTheOnePortCostsLittleMoreThanADirectOne() throws Exception {
    requirePrograms("nft");
    try (LongLink link = new LongLink(work, BRANCH_WIRE, CONGESTION);
        JoinedSites sites = new JoinedSites(work, LongLink.HERE, "365d")) {
      // Tunnels lead only to ports that the settings name.
      sites.configureServer(
          "agent.control-port=" + FreePortFinder.any(), "agent.block-port=" + FreePortFinder.any());
      sites.start(Role.headOffice());
      sites.join("shop");
      sites.launch(Role.agent("shop"), link.there()).awaitLine(SealiftProcess.READY);
      sites.run(
          "image",
          "import",
          "-r",
          "north",
          "-n",
          "far",
          DiskImages.write(work.resolve("disk.raw"), 192, 5).toString());
      int api = sites.login().endpoint().getPort();

      // The quota is enough for Kafka, but it would stop a copy that took the tunnel.
      filter(link, "tcp sport %d quota over 20 mbytes drop".formatted(api));
      Cost direct = fastestCopy("direct", sites, link);
      filter(link, "tcp sport != %d drop".formatted(api));
      Cost tunnel = fastestCopy("tunnel", sites, link);

      double time = tunnel.seconds() / direct.seconds();
      double bytes = (double) tunnel.bytes() / direct.bytes();
      System.out.printf(
          "figure: the tunnel takes %.3f of the time, %.3f of the bytes%n", time, bytes);
      assertThat(time).isLessThan(1.1);
      assertThat(bytes).isLessThan(1.03);
    }
  }

  private record Cost(double seconds, long bytes) {}

  private static void filter(LongLink link, String rule) {
    SealiftProcess nft =
        link.startThere(
            "nft 'flush ruleset; table inet firewall { chain input { type filter hook input priority 0; iif eth0 %s; }; }'"
                .formatted(rule));
    assertThat(nft.awaitExit()).as(nft.err()).isZero();
  }

  /** The first round also warms up the processes, and finds the route. */
  private static Cost fastestCopy(String route, JoinedSites sites, LongLink link)
      throws IOException {
    List<Cost> costs = new ArrayList<>();
    for (int round = 0; round < 3; round++) {
      long before = link.bytes();
      long begin = System.nanoTime();
      sites.run("image", "copy", "far", "--to", "shop", "--wait", "--timeout", "3m");
      Cost cost = new Cost((System.nanoTime() - begin) / 1e9, link.bytes() - before);
      System.out.printf("figure: %s: %.1f s, %.1f MB%n", route, cost.seconds(), cost.bytes() / 1e6);
      costs.add(cost);
      sites.run("image", "delete", "far:1", "--region", "shop");
    }
    return Collections.min(costs, Comparator.comparingDouble(Cost::seconds));
  }

  private Terminal startRoles(SeparateRoles cluster, LongLink link) {
    String kafka = cluster.launch(Role.KAFKA).awaitLine("ready ");
    link.share(Integer.parseInt(kafka.substring(kafka.lastIndexOf(':') + 1)));
    cluster.start(Role.COORDINATOR);
    SealiftProcess near =
        cluster.launch(
            Role.agent("a"),
            Map.of(
                "SEALIFT_AGENT_BIND_HOST",
                LongLink.HERE,
                "SEALIFT_AGENT_MANAGEMENT_BIND_HOST",
                "localhost"));
    SealiftProcess far =
        link.startThere(
            "env SEALIFT_AGENT_SLOTS=0 %s -Xmx384m -XX:+UseSerialGC -cp '%s/*' io.sealift.app.Sealift region-agent --config %s"
                .formatted(
                    Path.of(System.getProperty("java.home"), "bin", "java"),
                    SealiftProcess.library(),
                    work.resolve("b-1.properties")));
    near.awaitLine("ready ");
    far.awaitLine("ready ");
    return cluster.terminal();
  }

  /** Bytes per second of one connection that has nothing else to do. */
  private static double oneConnection(LongLink link) {
    int seconds = 20;
    link.start("socat -b262144 -u OPEN:/dev/zero TCP-LISTEN:5001,bind=" + LongLink.HERE);
    SealiftProcess reader =
        link.startThere(
            "bash -c 'timeout %d socat -u TCP:%s:5001,retry=20,interval=0.1 - | wc -c'"
                .formatted(seconds, LongLink.HERE));
    assertThat(reader.awaitExit()).as(reader.err()).isZero();
    return Double.parseDouble(reader.out().strip()) / seconds;
  }
}
