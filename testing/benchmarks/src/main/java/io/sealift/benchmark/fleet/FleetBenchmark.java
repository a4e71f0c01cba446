package io.sealift.benchmark.fleet;

import io.sealift.benchmark.fleet.FleetScenario.FaultResult;
import io.sealift.benchmark.fleet.FleetScenario.ReleaseCost;
import io.sealift.benchmark.measure.ResultGroup;
import io.sealift.benchmark.measure.ResultGroupBuilder;
import io.sealift.benchmark.measure.WorkDirectory;
import io.sealift.benchmark.peer.Programs;
import io.sealift.benchmark.scale.SimulatedFleet;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Measures thirty real sites with faults, and simulates a year and 300 sites. */
public record FleetBenchmark(Consumer<String> progress, Consumer<ResultGroup> done) {

  private static final String REAL =
      "30 real agents behind NAT, with the real broker and one open port";
  private static final String SIMULATED = "; the real engine with simulated agents and time";
  private static final double MIB = 1 << 20;

  public void measure(Path parent) throws IOException, InterruptedException {
    // The simulations come first, because stopped agents would disturb the measured heap.
    year();
    threeHundredSites();
    Optional<String> missing =
        Programs.missing("tc", "iproute2").or(() -> Programs.missing("nft", "nftables"));
    if (missing.isPresent() || !NetworkHost.isPermitted()) {
      done.accept(ResultGroup.skipped(REAL, missing.orElse("only root can create networks")));
      return;
    }
    try (WorkDirectory work = new WorkDirectory(parent);
        Fleet fleet = new Fleet(work.path())) {
      realSites(new FleetScenario(fleet, work.path()));
    }
  }

  private void realSites(FleetScenario fleet) throws IOException, InterruptedException {
    progress.accept("releases to 5 real sites");
    fleet.growTo(FleetScenario.FEW_SITES);
    ReleaseCost few = fleet.smallReleases();
    progress.accept("releases to 30 real sites");
    FleetScenario.ApiLatencies api = fleet.growAndCompareRoutes();
    ReleaseCost all = fleet.smallReleases();
    int statusLines = fleet.status().lines();
    progress.accept("an outage of the head office's uplink");
    FaultResult outage = fleet.outage();

    ResultGroupBuilder values = new ResultGroupBuilder(List.of());
    values.add("status", statusLines, "lines", 24);
    values.add("status in an outage", outage.status().lines(), "lines", 24);
    values.add("import --wait", all.waited().lines(), "lines", 20);
    values.add("a site's bytes for 4 KiB, without backups", all.bytes() / 1e3, "kB", 100);
    values.add("the same without heartbeats", all.addedBytes() / 1e3, "kB");
    values.add("these at 30 sites / at 5", all.addedBytes() / few.addedBytes(), "x", 1.2);
    values.add("the worst site's data in an outage / payload", outage.worstData(), "x", 1.3);
    values.add("CPU time of Kafka and coordinator for a release", all.cpuSeconds(), "s");
    values.add("journal records for a release", all.journalRecords(), "records");
    values.add("the API's median time during direct copies", api.direct().medianMillis(), "ms");
    values.add(
        "the same through the one port / direct",
        api.tunnelled().medianMillis() / api.direct().medianMillis(),
        "x",
        2);
    values.add(
        "its 90th percentile / direct",
        api.tunnelled().p90Millis() / api.direct().p90Millis(),
        "x",
        2);
    values.report(REAL, done);
  }

  private void year() throws IOException {
    progress.accept("a simulated year");
    long emptyHeap = liveHeap();
    SimulatedFleet fleet = new SimulatedFleet(FleetScenario.SITES);
    // From this day on, each release also deletes a version.
    SimulatedFleet.Day early = fleet.runUntil(6);
    long backup = fleet.runUntil(1000 / SimulatedFleet.RELEASES_A_DAY).backupBytes();
    SimulatedFleet.Day last = fleet.runUntil(365);

    ResultGroupBuilder values = new ResultGroupBuilder(List.of());
    // A quarter of the package's heap leaves room for a second copy of the state, and the API.
    values.add("heap of the engine after a year", (liveHeap() - emptyHeap) / MIB, "MiB", 128);
    values.add(
        "records of a release on day 365 / on day 6",
        last.writtenRecords() / early.writtenRecords(),
        "x",
        1.1);
    values.add("backup after 1,000 releases", backup / 1e3, "kB", 500);
    values.add("backups for a site and month", fleet.monthlyBackupBytes() / 1e6, "MB", 30);
    values.report("30 sites, a year of ten nightly images with --keep 3" + SIMULATED, done);
  }

  private void threeHundredSites() throws IOException {
    progress.accept("300 simulated sites");
    long emptyHeap = liveHeap();
    SimulatedFleet fleet = new SimulatedFleet(300);
    SimulatedFleet.Day last = fleet.runUntil(7);

    ResultGroupBuilder values = new ResultGroupBuilder(List.of());
    values.add("heap of the engine", (liveHeap() - emptyHeap) / MIB, "MiB");
    values.add("journal records for a release", last.writtenRecords(), "records");
    values.add("backup", last.backupBytes() / 1e3, "kB");
    values.add("backups for a site in this week", fleet.monthlyBackupBytes() / 1e6, "MB");
    values.report("300 sites, a week of the same images" + SIMULATED, done);
  }

  private static long liveHeap() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
