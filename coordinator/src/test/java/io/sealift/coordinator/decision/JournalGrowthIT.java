package io.sealift.coordinator.decision;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.TestCommands;
import io.sealift.coordinator.backup.TestJournalBackups;
import io.sealift.coordinator.engine.JournalCodec;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.model.CopyJobId;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.model.digest.DiskSketch;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.message.ReportMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Ten nightly images go to 30 sites with {@code --keep 3}: real deciders, simulated agents. */
class JournalGrowthIT {
  /** Imports stay in the journal for 30 days, so it grows until then. */
  private static final int SETTLED_DAY = 33;

  private static final int DAYS = Integer.getInteger("sealift.simulation.days", 40);

  /** The size of the backup of a real head office after 30 joins, before its first image. */
  private static final int BASE_BYTES = 64_000;

  private final FakeRegions cluster =
      new FakeRegions(
          TestPolicies.defaults(
              Stream.concat(
                      Stream.of(NORTH),
                      IntStream.range(0, 30).mapToObj(i -> new RegionId("shop-" + i)))
                  .collect(Collectors.toSet())));
  private final TestName web = new TestName(cluster);
  private final Random random = new Random(1);

  /** The journal as Kafka compacts it. */
  private final Map<String, Entity> journal = new LinkedHashMap<>();

  @Test
  void theJournalAndItsBackupStopGrowing() throws IOException {
    cluster.ids = new RandomIdSource();
    Instant start = cluster.now;
    Map<String, Long> settled = Map.of();
    for (int day = 1; day <= DAYS; day++) {
      cluster.now = start.plus(Duration.ofDays(day));
      for (int name = 0; name < 10; name++) {
        release("web-" + name);
        if (day == 1) {
          cluster.done(ACME, new TestRule("web-" + name).all().keep(3).command());
        }
      }
      cluster.now = start.plus(Duration.ofDays(day).plusHours(1));
      work();
      if (day == SETTLED_DAY) {
        settled = recordsByKind();
      }
    }

    Map<String, byte[]> records = new LinkedHashMap<>();
    journal.forEach((key, entity) -> records.put(key, withRealEntropy(entity)));
    assertThat(recordsByKind()).containsEntry("image", 10 * 4 * 31L).isEqualTo(settled);
    assertThat(BASE_BYTES + TestJournalBackups.size(records)).isLessThan(500_000);
  }

  private Map<String, Long> recordsByKind() {
    return journal.keySet().stream()
        .collect(Collectors.groupingBy(key -> key.split("/", -1)[0], Collectors.counting()));
  }

  /** Replaces the constants of simulated agents, which would compress too well. */
  private byte[] withRealEntropy(Entity entity) {
    return new String(JournalCodec.encode(entity), StandardCharsets.UTF_8)
        .replace("ab".repeat(32), HexFormat.of().formatHex(randomBytes(32)))
        .replace(":\"wrapped\"", ":\"" + Base64.getEncoder().encodeToString(randomBytes(60)) + "\"")
        .getBytes(StandardCharsets.UTF_8);
  }

  private byte[] randomBytes(int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return bytes;
  }

  private void release(String name) {
    DiskSketch sketch = DiskSketch.of(1000, random.longs(DiskSketch.SAMPLES).toArray());
    var disk =
        new ImportRequest.Disk(200L << 20, TestDigests.of(cluster.next()), Optional.of(sketch));
    ImportRequest request = web.request(name, empty(), empty(), empty()).withDisks(List.of(disk));
    CopyJobId job = cluster.accepted(ACME, TestCommands.submitImport(request));
    work();
    TargetCopy target = cluster.target(job, NORTH);
    cluster.upload(target, target.snapshots().get(0), 0);
    web.stores.complete(target);
    work();
  }

  private void work() {
    do {
      cluster.now = cluster.now.plusMillis(500 + random.nextInt(500));
      for (RegionId region : cluster.state.regions()) {
        cluster
            .decider()
            .agentRegistered(
                TestAgents.agent("agent-" + region, region, 4, 4, cluster.now), cluster.now);
      }
      List<ReportMessage> reports = new ArrayList<>();
      cluster.reports = reports::add;
      cluster.work();
      cluster.report(reports);
    } while (!cluster.last.isEmpty());
    for (Map.Entry<String, Optional<Entity>> record : cluster.journal) {
      journal.remove(record.getKey());
      record.getValue().ifPresent(entity -> journal.put(record.getKey(), entity));
    }
    cluster.journal.clear();
    cluster.events.clear();
  }
}
