package io.sealift.system.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.intake.AgentRegistryUpdater;
import io.sealift.agent.store.StoreLayout;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.VersionApi;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.simulation.SimulatedCluster;
import io.sealift.system.simulation.SimulatedImages;
import io.sealift.system.simulation.host.SimulatedHost;
import io.sealift.system.simulation.recovery.Operator;
import io.sealift.system.simulation.site.SimulatedSite;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** A company that publishes an image each week to shops with one host each. Some shops are away. */
final class WeeklyReleases {
  private static final int KEEP = 3;
  private static final int PAGE = 4096;
  private static final int PAGES = 64;
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private final SimulatedCluster cluster;
  private final SimulatedImages images;
  private final Operator operator;
  private final Map<SimulatedSite, SimulatedHost> shops = new LinkedHashMap<>();
  private final Map<SimulatedSite, Integer> awayUntil = new LinkedHashMap<>();
  private final byte[] disk = new byte[PAGES * PAGE];

  private WeeklyReleases(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.images = new SimulatedImages(cluster);
    this.operator = new Operator(cluster);
  }

  static void run(int shops, int weeks) throws IOException, InterruptedException {
    try (var cluster = new SimulatedCluster(Long.getLong("sealift.simulation.seed", 1), "hq")) {
      var company = new WeeklyReleases(cluster);
      company.open(shops);
      for (int week = 1; week <= weeks; week++) {
        company.liveWeek(week, weeks);
      }
      company.checkEnd(weeks);
    }
  }

  private void open(int count) throws IOException, InterruptedException {
    cluster.start();
    operator.createRecoveryKey();
    for (int number = 1; number <= count; number++) {
      SimulatedSite shop = cluster.addSite("shop-" + number);
      AccessKey login = operator.addRegion(shop);
      var host =
          new SimulatedHost(
              cluster, "pve-" + number, shop.region(), World.IMAGE, () -> Optional.of(login));
      shops.put(shop, host);
    }
    cluster.simulation().random().nextBytes(disk);
  }

  private void liveWeek(int week, int lastWeek) throws IOException, InterruptedException {
    List<SimulatedSite> present =
        shops.keySet().stream().filter(shop -> awayUntil.getOrDefault(shop, 0) <= week).toList();
    present.forEach(shop -> {
      shop.machine().cutOff(false);
      shop.start();
    });
    List<Long> before = present.stream().map(this::receivedBytes).toList();
    publish(week);
    cluster.await(
        "version %d is released, and in each shop that is not away".formatted(week),
        () -> {
          VersionList versions = versions();
          return versions.latest() == week
              && present.stream().allMatch(shop -> versions.isUsable(week, shop.region()));
        },
        TIMEOUT);
    cluster.run(Duration.ofSeconds(1)); // The views follow.
    List<SimulatedHost> hosts = present.stream().map(shops::get).toList();
    for (SimulatedHost host : hosts) {
      host.start();
      host.fireTimer();
    }
    cluster.await(
        "their hosts use version " + week,
        () -> hosts.stream().allMatch(host -> host.version().equals(Optional.of(week))),
        TIMEOUT);
    for (int i = 0; i < present.size(); i++) {
      assertThat(Arrays.equals(hosts.get(i).platform().currentDisk().orElseThrow(), disk))
          .as("%s has the disk of week %d", hosts.get(i), week)
          .isTrue();
      assertThat(receivedBytes(present.get(i)) - before.get(i))
          .as("only the first disk travels whole; %s in week %d", present.get(i), week)
          .isBetween(
              (long) (week == 1 ? disk.length : PAGE),
              week == 1 ? disk.length * 3L / 2 : disk.length / 2);
    }
    if (week % 3 == 1 && week + 2 <= lastWeek) {
      leave(
          cluster.simulation().pick(present),
          Math.min(lastWeek, week + cluster.simulation().random().nextInt(2, 7)));
    }
    cluster.run(Duration.ofSeconds(3)); // The hosts report, and remove old templates.
    cluster.office().skipIdle(Duration.ofDays(7));
    // Idle seconds cost most of this test's time, so the sites come to rest only once a quarter.
    // Until the next refresh, an agent takes the skipped week for silence of its sources.
    cluster.run(week % 13 == 2 ? Duration.ofMinutes(3) : AgentRegistryUpdater.REFRESH_INTERVAL);
  }

  private void publish(int week) throws IOException, InterruptedException {
    byte[] page = new byte[PAGE];
    cluster.simulation().random().nextBytes(page);
    System.arraycopy(page, 0, disk, week % PAGES * PAGE, PAGE);
    var unusedJob = images.importDisk(World.IMAGE, new RegionId("hq"), disk);
    if (week == 1) {
      cluster.await("the first import ends", () -> versions().latest() == 1, TIMEOUT);
      var unusedRule =
          cluster
              .office()
              .call(
                  VersionApi.REPLICATE_NAME,
                  Releases.ruleChange(
                      Map.of("allRegions", true, "keep", KEEP, "transfer", "compact")));
    }
  }

  /** The shop loses its link or its power. */
  private void leave(SimulatedSite shop, int returnWeek) {
    awayUntil.put(shop, returnWeek);
    if (cluster.simulation().chance(50)) {
      shop.machine().cutOff(true);
    } else {
      shop.kill();
      Objects.requireNonNull(shops.get(shop)).kill();
    }
    cluster.await(
        shop + " is missed",
        () -> RegionAbsence.of(cluster.office().state(), shop.region()).isPresent(),
        TIMEOUT);
  }

  private void checkEnd(int weeks) {

    cluster.skipIdle(Duration.ofDays(1));
    cluster.await("no problem remains", () -> cluster.office().problems().isEmpty(), TIMEOUT);
    assertThat(versions().rows().keySet()).containsExactly(weeks - 2, weeks - 1, weeks);
    for (SimulatedSite site : cluster.sites()) {
      assertThat(site.storeDirectory().resolve(StoreLayout.SNAPSHOTS_DIRECTORY).toFile().list())
          .as("the disks in %s", site)
          .hasSize(KEEP);
    }
    for (SimulatedHost host : shops.values()) {
      assertThat(host.error()).isEmpty();
      assertThat(host.platform().list()).hasSize(SimulatedHost.KEEP);
    }
    assertThat(shops.keySet())
        .as("a shop holds a backup that opens")
        .anyMatch(shop -> operator.backupAt(shop).isPresent());
  }

  private long receivedBytes(SimulatedSite shop) {
    return cluster.sites().stream()
        .filter(other -> !other.equals(shop))
        .mapToLong(other -> cluster.network().bytes(other.machine(), shop.machine()))
        .sum();
  }

  private VersionList versions() {
    return VersionList.of(cluster.office().state());
  }
}
