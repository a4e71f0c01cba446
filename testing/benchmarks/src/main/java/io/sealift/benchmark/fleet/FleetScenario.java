package io.sealift.benchmark.fleet;

import static io.sealift.benchmark.fleet.FleetNetwork.HEAD_OFFICE;

import io.sealift.benchmark.fleet.Fleet.Output;
import io.sealift.benchmark.fleet.FleetNetwork.Flow;
import io.sealift.client.ApiJson;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.NameJson;
import io.sealift.protocol.api.VersionJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The steps that the fleet's benchmark and its test share. Each returns what it has counted, and
 * leaves a healthy fleet in which all sites have the newest version. Confined to one thread.
 */
final class FleetScenario {

  static final int FEW_SITES = 5;
  static final int SITES = 30;

  /** The limit of {@link #stragglers}, in bytes per second: 10 Mbit/s. */
  static final long SEND_RATE = 1_250_000;

  private static final int DISK_BYTES = 4 << 20;
  private static final int MEDIUM_CHANGE_BYTES = 2 << 20;
  private static final int SMALL_CHANGE_BYTES = 4 << 10;
  private static final int RELEASES = 3;
  private static final Duration QUIET = Duration.ofSeconds(10);
  private static final Duration OUTAGE = Duration.ofMinutes(2);

  private final Fleet fleet;
  private final FleetNetwork network;
  private final Path disk;
  private final SplittableRandom random = new SplittableRandom(30);

  /**
   * The mean cost of a release that changes 4 KiB. Bytes are those of the median site, without
   * backups.
   *
   * @param bytes all traffic, from the start of the import to the release
   * @param addedBytes the same without the heartbeats of this time, which is longer on a slow
   *     machine
   * @param cpuSeconds of Kafka and the coordinator
   * @param waited the longest output of {@code import --wait}
   */
  record ReleaseCost(
      double bytes, double addedBytes, double cpuSeconds, double journalRecords, Output waited) {}

  /**
   * A release with a fault in its middle.
   *
   * @param worstData the most bytes that were sent to a site, without backups, divided by the size
   *     of the change
   * @param medianData the same for the median site
   * @param worstDelivered like {@code worstData}, but without the packets that a full line dropped
   * @param problems all that were shown at any time
   * @param status at the end of the fault
   */
  record FaultResult(
      double worstData,
      double medianData,
      double worstDelivered,
      List<String> problems,
      Output status,
      Output waited) {}

  /**
   * A release under {@link #SEND_RATE}, with five slow sites and three absent ones.
   *
   * @param sendRate the mean bytes per second, until all other sites had the version
   * @param finishedSlowSites the slow sites that had it by then
   */
  record StragglerResult(
      FaultResult release, List<String> absent, double sendRate, long finishedSlowSites) {}

  /**
   * The API's response times while all sites copy a whole disk.
   *
   * @param directShare the part of the sites' bytes that did not pass the coordinator
   */
  record ApiLatency(double medianMillis, double p90Millis, double directShare) {}

  /** The same release with open ports at the head office's agent, and through the one port. */
  record ApiLatencies(ApiLatency direct, ApiLatency tunnelled) {}

  private record NameListing(List<NameJson> names) {}

  /** Starts the head office, with one image and a rule that brings it to all sites. */
  FleetScenario(Fleet fleet, Path work) throws IOException, InterruptedException {
    this.fleet = fleet;
    this.network = fleet.network;
    this.disk = work.resolve("web.raw");
    fleet.open();
    fleet.growTo(1);
    finish(publish(DISK_BYTES));
    fleet.run("image replicate web --to all --keep 3 --grace 0s");
  }

  /** Joins sites, and returns when they have the image and a backup of the head office. */
  void growTo(int sites) throws IOException, InterruptedException {
    fleet.growTo(sites);
    // After these, each release also deletes an old version, and Java has compiled the code.
    for (int release = 0; release < RELEASES; release++) {
      finish(publish(SMALL_CHANGE_BYTES));
    }
    fleet.await("a backup at each site", () -> !fleet.receivedBackups().bySite().containsValue(0L));
    recover();
  }

  /**
   * Joins all sites, and compares both routes for blocks. The agent's ports open before the joins,
   * because the first sites keep using their tunnels for some minutes.
   */
  ApiLatencies growAndCompareRoutes() throws IOException, InterruptedException {
    network.allowDirectBlocks(true);
    growTo(SITES);
    fleet.await(
        "direct copies to all sites",
        () -> {
          finish(publish(SMALL_CHANGE_BYTES));
          return !network.bytes(Flow.DIRECT).bySite().containsValue(0L);
        });
    ApiLatency direct = latencyDuringRelease();
    network.allowDirectBlocks(false);
    return new ApiLatencies(direct, latencyDuringRelease());
  }

  private ApiLatency latencyDuringRelease() throws IOException, InterruptedException {
    SiteBytes directBefore = network.bytes(Flow.DIRECT);
    RunningRelease release = new RunningRelease(DISK_BYTES);
    release.awaitQuarter();
    List<Double> millis = new ArrayList<>();
    do {
      for (int request = 0; request < 10; request++) {
        millis.add(fleet.timeRequest());
        TimeUnit.MILLISECONDS.sleep(100);
      }
    } while (!release.command.isDone() && release.data().total() < (long) SITES * DISK_BYTES);
    finish(release.command);
    Collections.sort(millis);
    return new ApiLatency(
        millis.get(millis.size() / 2),
        millis.get(millis.size() * 9 / 10),
        (double) network.bytes(Flow.DIRECT).minus(directBefore).total() / release.data().total());
  }

  ReleaseCost smallReleases() throws IOException, InterruptedException {
    fleet.pass(QUIET);
    SiteBytes atRest = bytesWithoutBackups(Flow.ALL);
    long restStart = System.nanoTime();
    fleet.pass(QUIET);
    SiteBytes before = bytesWithoutBackups(Flow.ALL);
    long start = System.nanoTime();
    double heartbeatsPerNano = (double) before.minus(atRest).median() / (start - restStart);

    long records = fleet.metric("sealift_journal_records_total");
    Duration cpu = fleet.headOffice.cpuTime();
    List<Output> outputs = new ArrayList<>();
    for (int release = 0; release < RELEASES; release++) {
      outputs.add(finish(publish(SMALL_CHANGE_BYTES)));
    }
    double bytes = bytesWithoutBackups(Flow.ALL).minus(before).median();
    return new ReleaseCost(
        bytes / RELEASES,
        (bytes - heartbeatsPerNano * (System.nanoTime() - start)) / RELEASES,
        fleet.headOffice.cpuTime().minus(cpu).toMillis() / 1e3 / RELEASES,
        (double) (fleet.metric("sealift_journal_records_total") - records) / RELEASES,
        Collections.max(outputs, Comparator.comparingInt(Output::lines)));
  }

  private SiteBytes bytesWithoutBackups(Flow flow) throws IOException, InterruptedException {
    return network.bytes(flow).minus(fleet.receivedBackups());
  }

  private SiteBytes deliveredWithoutBackups() throws IOException, InterruptedException {
    return network.deliveredBytes().minus(fleet.receivedBackups());
  }

  /** Restarts Kafka, the coordinator and the source's agent during a release. */
  FaultResult restart() throws IOException, InterruptedException {
    RunningRelease release = new RunningRelease(MEDIUM_CHANGE_BYTES);
    release.awaitQuarter();
    fleet.headOffice.stop();
    fleet.headOffice.start();
    fleet.pass(Duration.ZERO);
    return release.result(status());
  }

  /** Cuts the head office's uplink for two minutes during a release. */
  FaultResult outage() throws IOException, InterruptedException {
    RunningRelease release = new RunningRelease(DISK_BYTES);
    release.awaitQuarter();
    network.cutOff(List.of(HEAD_OFFICE));
    fleet.pass(OUTAGE);
    Output status = status();
    network.cutOff(List.of());
    return release.result(status);
  }

  StragglerResult stragglers() throws IOException, InterruptedException {
    // The stragglers' names come first, so that they would get the first places in a queue.
    List<String> slow = fleet.branches().subList(0, 5);
    List<String> absent = fleet.branches().subList(5, 8);
    List<String> others = fleet.branches().subList(8, SITES);
    fleet.run("region set north --max-send-rate 10Mbit");
    network.limit(slow, "96kbit");
    network.cutOff(absent);

    int version = newest().version() + 1;
    long start = System.nanoTime();
    RunningRelease release = new RunningRelease(MEDIUM_CHANGE_BYTES);
    fleet.await("the copies of healthy sites", () -> sitesWith(version).containsAll(others));
    double rate = release.data().total() * 1e9 / (System.nanoTime() - start);
    long finished = sitesWith(version).stream().filter(slow::contains).count();
    fleet.await("a problem about the absent sites", () -> !fleet.problems().isEmpty());
    Output status = status();

    fleet.run("region set north --max-send-rate none");
    network.limit(slow, "100mbit");
    network.cutOff(List.of());
    return new StragglerResult(release.result(status), absent, rate, finished);
  }

  /**
   * Exports the latest version at each branch, and counts the exports that equal the last import.
   */
  int equalExports() throws IOException, InterruptedException {
    Path exported = disk.resolveSibling("exported.raw");
    int equal = 0;
    for (String site : fleet.branches()) {
      NetworkHost.await(
              fleet.start(site, "image export web --region %s --output".formatted(site), exported))
          .succeeded();
      equal += Files.mismatch(disk, exported) < 0 ? 1 : 0;
      Files.delete(exported);
    }
    return equal;
  }

  Output status() throws IOException, InterruptedException {
    return NetworkHost.await(fleet.start(HEAD_OFFICE, "status"));
  }

  private VersionJson newest() throws IOException, InterruptedException {
    byte[] json = fleet.run("image list web --json").text().getBytes(StandardCharsets.UTF_8);
    return ApiJson.decode(json, NameListing.class).names().get(0).versions().get(0);
  }

  private List<String> sitesWith(int version) throws IOException, InterruptedException {
    VersionJson newest = newest();
    return newest.regions().stream()
        .filter(copy -> newest.version() == version && copy.state() == ImageStatus.AVAILABLE)
        .map(copy -> copy.region().value())
        .toList();
  }

  /** Replaces the start of the disk with random bytes, and imports it as a CI job does. */
  private Future<Output> publish(int changedBytes) throws IOException {
    byte[] change = new byte[changedBytes];
    random.nextBytes(change);
    Files.write(disk, change, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    return fleet.start(
        HEAD_OFFICE, "image import --name web --region north --wait --timeout 15m", disk);
  }

  private Output finish(Future<Output> command) throws IOException, InterruptedException {
    fleet.await("a release", command::isDone);
    return NetworkHost.await(command).succeeded();
  }

  /** Waits until all problems have cleared, and returns those that there were. */
  private List<String> recover() throws IOException, InterruptedException {
    fleet.await("the end of all problems", () -> fleet.problems().isEmpty());
    return fleet.takeSeenProblems();
  }

  private final class RunningRelease {
    private final SiteBytes before = bytesWithoutBackups(Flow.RECEIVED);
    private final SiteBytes deliveredBefore = deliveredWithoutBackups();
    private final int changedBytes;
    private final Future<Output> command;

    RunningRelease(int changedBytes) throws IOException, InterruptedException {
      this.changedBytes = changedBytes;
      this.command = publish(changedBytes);
    }

    SiteBytes data() throws IOException, InterruptedException {
      return bytesWithoutBackups(Flow.RECEIVED).minus(before);
    }

    void awaitQuarter() throws IOException, InterruptedException {
      fleet.await("a quarter of the data", () -> data().total() > (long) SITES * changedBytes / 4);
    }

    FaultResult result(Output status) throws IOException, InterruptedException {
      Output waited = finish(command);
      List<String> problems = recover();
      SiteBytes data = data();
      double worstDelivered =
          (double) deliveredWithoutBackups().minus(deliveredBefore).most() / changedBytes;
      double worst = (double) data.most() / changedBytes;
      double median = (double) data.median() / changedBytes;
      return new FaultResult(worst, median, worstDelivered, problems, status, waited);
    }
  }
}
