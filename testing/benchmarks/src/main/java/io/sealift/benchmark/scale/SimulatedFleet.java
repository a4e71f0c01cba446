package io.sealift.benchmark.scale;

import io.sealift.client.ApiJson;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.ImageVersionCommand.Replicate;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.AgentId;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.model.digest.DiskSketch;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.ImportRequestBuilder;
import io.sealift.protocol.api.VersionApi.RuleChange;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.TaskMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Ten nightly images go to all sites with {@code --keep 3}. The engine's decisions and the backups
 * are real. Agents and time are simulated, and there is no broker. Confined to one thread.
 */
public final class SimulatedFleet {

  public static final int RELEASES_A_DAY = 10;

  private static final AccountId ACCOUNT = new AccountId("acme");
  private static final RegionId HEAD_OFFICE = new RegionId("north");
  private static final int SLOTS = 4;

  private final StubAgents agents = new StubAgents();
  private final JsonMessageCodec<ReportMessage> codec =
      JsonMessageCodec.stamping(ReportMessage.class);
  private final SplittableRandom random = new SplittableRandom(1);
  private final Map<String, Entity> journal = new LinkedHashMap<>();
  private final List<TaskMessage> tasks = new ArrayList<>();
  private final BrokerlessEngine engine;
  private final SimulatedBackups backups;
  private int day;

  /**
   * The figures of one day.
   *
   * @param writtenRecords by the engine, for each release
   * @param liveRecords by kind, at the day's end
   */
  public record Day(double writtenRecords, Map<String, Long> liveRecords, long backupBytes) {}

  public SimulatedFleet(int branches) {
    List<RegionId> sites =
        IntStream.range(0, branches).mapToObj(i -> new RegionId("shop-" + i)).toList();
    List<Region> regions =
        Stream.concat(Stream.of(HEAD_OFFICE), sites.stream()).map(Region::configured).toList();
    engine =
        new BrokerlessEngine(
            new EnginePolicy(5, 5, Duration.ofDays(30), CatalogPolicy.DEFAULTS, regions));
    engine.liveRecords = Optional.of(journal);
    Account account =
        new Account(
            ACCOUNT,
            AccountRole.OPERATOR,
            List.of(new Account.StoredAccessKey("ak-1", "sealed", true)),
            engine.now());
    engine.state.apply(account.key(), account);
    backups = new SimulatedBackups(sites);
  }

  /**
   * Runs the days up to this one, and returns its figures. The first day is 1.
   *
   * @throws IOException if a version is not released
   */
  public Day runUntil(int last) throws IOException {
    Day figures;
    do {
      figures = nextDay();
    } while (day < last);
    return figures;
  }

  /** The most bytes of backups that a site has received in a calendar month. */
  public long monthlyBackupBytes() {
    return backups.mostBytesOfASiteAndMonth();
  }

  private Day nextDay() throws IOException {
    day++;
    Instant start = engine.now();
    long records = engine.records;
    for (int name = 0; name < RELEASES_A_DAY; name++) {
      release("web-" + name);
    }
    engine.pass(Duration.ofHours(1));
    work();
    Day figures =
        new Day(
            (double) (engine.records - records) / RELEASES_A_DAY,
            journal.keySet().stream()
                .collect(
                    Collectors.groupingBy(key -> key.split("/", -1)[0], Collectors.counting())),
            backups.measure(journal));
    engine.pass(Duration.between(engine.now(), start.plus(Duration.ofDays(1))));
    return figures;
  }

  private void release(String name) throws IOException {
    DiskSketch sketch = DiskSketch.of(100, random.longs(DiskSketch.SAMPLES).toArray());
    var disk =
        new ImportRequest.Disk(
            64L << 20, DiskDigest.of(agents.randomBytes(32)), Optional.of(sketch));
    ImportRequest request =
        ImportRequestBuilder.builder()
            .requestToken(engine.newId())
            .region(HEAD_OFFICE.value())
            .name(name)
            .disks(List.of(disk))
            .build();
    hearAgents();
    CopyJobId job =
        new CopyJobId(
            engine.command(ACCOUNT, new Command.SubmitImport(request, Optional.empty()), tasks));
    work();
    engine.upload(new TargetId(job, HEAD_OFFICE), ACCOUNT, 1, agents, tasks);
    work();
    if (day == 1) {
      byte[] rule =
          "{\"name\":\"%s\",\"allRegions\":true,\"keep\":3}"
              .formatted(name)
              .getBytes(StandardCharsets.UTF_8);
      engine.command(ACCOUNT, new Replicate(ApiJson.decode(rule, RuleChange.class)), tasks);
      work();
    }
    ImageVersions versions = new ImageVersions(engine.state, new ImageNameId(ACCOUNT, name));
    if (versions.latest().filter(version -> version.number() == day).isEmpty()) {
      throw new IOException("%s:%d is not released".formatted(name, day));
    }
  }

  /** Performs tasks until the engine has nothing more to decide. */
  private void work() throws IOException {
    long records;
    do {
      records = engine.records;
      engine.pass(Duration.ofMillis(500 + random.nextLong(500)));
      hearAgents();
      List<byte[]> reports =
          tasks.stream()
              .map(task -> codec.encode(agents.perform(task, AgentId.of(task.head().region(), 1))))
              .toList();
      tasks.clear();
      tasks.addAll(engine.step(reports));
      while (engine.hasDueRegions()) {
        tasks.addAll(engine.step(List.of()));
      }
    } while (engine.records > records);
    backups.deliver(engine.state, engine.now());
  }

  private void hearAgents() {
    for (RegionId region : engine.state.regions()) {
      engine.heard(
          StubAgents.registration(AgentId.of(region, 1), region, SLOTS, SLOTS, engine.now()));
    }
  }
}
