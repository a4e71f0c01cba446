package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.client.ClientSettings;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.harness.JoinedSites;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Counts the bytes of hubs and calendars on the wire. Each agent has its own network, with packets
 * of 1500 bytes.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SiteTrafficIT {
  private static final List<String> REGIONS =
      List.of("source", "hub", "shop-1", "shop-2", "shop-3", "shop-4");
  private static final int MIB = 1 << 20;

  private final SiteNetwork network = new SiteNetwork();
  private Path work;
  private JoinedSites sites;

  private record Sample(long nanos, long bytes) {
    double rateSince(Sample earlier) {
      return (bytes - earlier.bytes) * 1e9 / (nanos - earlier.nanos);
    }
  }

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    work = directory;
    network.open(work);
    sites = network.sites();
    REGIONS.forEach(network::start);
  }

  @AfterAll
  void stop() {
    network.close();
  }

  private Sample count(String region, String direction) throws IOException {
    long bytes = network.bytes(region, direction);
    return new Sample(System.nanoTime(), bytes);
  }

  private void sealift(String line) {
    sites.run(line.split(" ", -1));
  }

  private long sentFor(String name, String targets) throws IOException {
    sealift(
        "image import %s --region source --name %s"
            .formatted(DiskImages.write(work.resolve("disk.raw"), 192, name.hashCode()), name));
    long before = count("source", "rx").bytes();
    sealift("image copy %s --to %s --wait --timeout 2m".formatted(name, targets));
    return count("source", "rx").bytes() - before;
  }

  @Test
  void theSourceSendsOneCopyForFiveRegions() throws IOException {
    sealift("region set hub --max-rate none --during none");
    sealift("region set shop-1,shop-2,shop-3,shop-4 --via hub");

    double ratio =
        (double) sentFor("five", "hub,shop-1,shop-2,shop-3,shop-4") / sentFor("one", "hub");

    System.out.printf("figure: five regions cost the source %.3f copies%n", ratio);
    assertThat(ratio).isBetween(0.95, 1.05);
  }

  @Test
  void tenJobsOfThreeAccountsKeepTheRegionsRate() throws Exception {
    assertThat(utilizationUnderACalendar()).allMatch(share -> share > 0);
  }

  /** A busy machine cannot use the whole rate. */
  @Test
  @Tag("measurement")
  void tenJobsUseNineTenthsOfTheRegionsRate() throws Exception {
    assertThat(utilizationUnderACalendar()).allMatch(share -> share >= 0.9);
  }

  /** Checks the limits before and in a window, and returns the share of each that was used. */
  private List<Double> utilizationUnderACalendar() throws Exception {
    sealift("region set hub --max-rate off");
    Map<String, ClusterClient> jobs = tenJobs();
    ZonedDateTime edge =
        ZonedDateTime.now(ZoneOffset.UTC).plusSeconds(95).truncatedTo(ChronoUnit.MINUTES);
    sealift(
        "region set hub --max-rate 6MiB --zone UTC --during %s-%s=2MiB"
            .formatted(edge.toLocalTime(), edge.toLocalTime().plusHours(1)));

    double before = assertRate("before the window", samplesUntil(edge), 6 * MIB);
    List<Sample> window = samplesUntil(edge.plusSeconds(35));
    double during =
        assertRate(
            "from 5 s after its start",
            window.stream()
                .filter(sample -> sample.nanos() - window.get(0).nanos() >= 5e9)
                .toList(),
            2 * MIB);
    sealift("region set hub --max-rate none --during none");
    jobs.forEach((job, client) -> client.awaitSucceeded(job));
    return List.of(before, during);
  }

  /** Half of them are compressed. */
  private Map<String, ClusterClient> tenJobs() throws Exception {
    ClientSettings login = sites.login();
    List<ClusterClient> accounts = new ArrayList<>();
    for (String name : List.of("ann", "ben", "cat")) {
      accounts.add(
          new ClusterClient(
              new ClientSettings(
                  login.endpoint(),
                  new ClusterClient(login).createAccount(name, "OPERATOR"),
                  login.authorities())));
    }
    Map<String, ClusterClient> jobs = new HashMap<>();
    for (int number = 0; number < 10; number++) {
      ClusterClient client = accounts.get(number % accounts.size());
      String image =
          client.importImage(
              "source", "image-" + number, DiskImages.write(work.resolve("disk.raw"), 120, number));
      jobs.put(
          client.submit(
              ClusterClient.copy(image, "source", "hub")
                  .put("transfer", number % 2 == 0 ? "auto" : "plain")),
          client);
    }
    return jobs;
  }

  private List<Sample> samplesUntil(ZonedDateTime end) {
    List<Sample> samples = new CopyOnWriteArrayList<>();
    Awaitility.await()
        .forever()
        .until(() -> samples.add(count("hub", "tx")) && Instant.now().isAfter(end.toInstant()));
    return samples;
  }

  private static double assertRate(String when, List<Sample> samples, long limit) {
    double average = samples.getLast().rateSince(samples.get(0)) / limit;
    double highest =
        samples.stream()
            .flatMap(first ->
                samples.stream()
                    .filter(last -> last.nanos() - first.nanos() >= 10e9)
                    .limit(1)
                    .map(last -> last.rateSince(first) / limit))
            .max(Comparator.naturalOrder())
            .orElseThrow();
    System.out.printf(
        "figure: %s: %.1f %% on average, at most %.1f %% in 10 s%n",
        when, 100 * average, 100 * highest);
    assertThat(highest).as(when).isLessThanOrEqualTo(1.05);
    return average;
  }
}
