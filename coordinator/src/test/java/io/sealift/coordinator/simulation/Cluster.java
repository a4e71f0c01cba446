package io.sealift.coordinator.simulation;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.decision.TestPolicies;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.engine.MemoryJournal;
import io.sealift.coordinator.site.IncrementalStateCheck;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.IdSource;
import io.sealift.model.KeyRingId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyRingDifferences;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.ReportMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A cluster, and what goes wrong in it. Confined to one thread. */
final class Cluster {
  private static final long FAULTS_MILLIS = 90_000;
  private static final long STEP_MILLIS = 5_000;
  private static final int HEAL_STEPS = 120;

  /**
   * How large a cluster is.
   *
   * @param running copies of an account that run in a region at once
   * @param actMillis time between two actions of users
   * @param inputs most inputs that a coordinator decides at once while there are faults
   * @param waiting further targets, which wait most of the time
   * @param images further images, which no user touches
   */
  record Size(
      List<RegionId> regions,
      int agentsPerRegion,
      int running,
      int actMillis,
      int inputs,
      int waiting,
      int images) {
    static final Size USUAL =
        new Size(
            List.of(new RegionId("north-1"), new RegionId("south-1"), new RegionId("west-1")),
            2,
            2,
            600,
            6,
            0,
            0);
  }

  final EventScheduler scheduler;
  final IdSource ids;
  final Size size;
  final EnginePolicy policy;
  final MemoryJournal journal;
  final ReferenceModel model;
  final CancelRaces races;
  final SimulatedCrowd crowd;
  final OlderVersionReads olderVersions = new OlderVersionReads(this);
  final List<Input> commands = new ArrayList<>();
  final List<ReportMessage> reports = new ArrayList<>();
  final List<DirectiveMessage.JobDirectives> controls = new ArrayList<>();
  SimulatedCoordinator.Offsets committed = new SimulatedCoordinator.Offsets(0, 0);
  private final Map<RegionId, SimulatedRegion> regions = new TreeMap<>();
  private final List<SimulatedAgent> agents = new ArrayList<>();
  private final List<SimulatedCoordinator> coordinators;
  private final boolean losesAllHints;
  private long kafkaAwayUntil;
  Consumer<Map<String, Optional<Entity>>> observer = records -> {};
  DecisionCheck decisionCheck = (changes, command, now, decision) -> decision.run();
  private int drawn;

  Cluster(long seed) {
    this(seed, Size.USUAL);
  }

  Cluster(long seed, Size size) {
    this.size = size;
    policy =
        TestPolicies.withRunning(TestPolicies.defaults(Set.copyOf(size.regions())), size.running());
    scheduler = new EventScheduler(seed);
    losesAllHints = seed % 10 == 9;
    ids = () -> Long.toString(10_000_000_000_000L + ++drawn);
    model = new ReferenceModel(this);
    races = new CancelRaces(this);
    journal =
        new MemoryJournal(
            records -> {
              model.accept(records);
              if (!model.isRestored()) {
                races.accept(records);
              }
              observer.accept(records);
            });
    size.regions().forEach(id -> regions.put(id, new SimulatedRegion(id, scheduler)));
    coordinators =
        List.of(
            new SimulatedCoordinator(this, "coordinator-1"),
            new SimulatedCoordinator(this, "coordinator-2"));
    for (SimulatedRegion region : regions.values()) {
      for (int i = 1; i <= size.agentsPerRegion(); i++) {
        SimulatedAgent agent = new SimulatedAgent(this, region, i);
        agents.add(agent);
        region.agents.add(agent);
      }
      scheduler.every(20_000, () -> sweep(region));
    }
    SimulatedUsers unused = new SimulatedUsers(this);
    crowd = new SimulatedCrowd(this);
    scheduler.every(1_000, crowd::act);
    scheduler.every(500, this::elect);
    scheduler.every(1_000, this::hurt);
  }

  /** Runs one decision, and checks its effect on the state. */
  @FunctionalInterface
  interface DecisionCheck {
    /**
     * Must leave the decision made.
     *
     * @param command empty for all other inputs, and for the engine's own decisions
     */
    void around(BatchChanges changes, Optional<Command> command, Instant now, Runnable decision);
  }

  /** What a user asks for, by either door. */
  sealed interface Input {}

  /** By an API. */
  record FromApi(CommandMessage message) implements Input {}

  /** By a record of the user's own. */
  record FromKafka(AccountId account, CopyRequest request) implements Input {}

  /**
   * Checks the views and the unsettled versions after each batch. This is slow, so few seeds do it.
   */
  void checkIncrementalState() {
    IncrementalStateCheck check = new IncrementalStateCheck(model.view);
    observer = observer.andThen(records -> check.run());
  }

  /** Runs with faults, then repairs everything and runs until all work is done. */
  void run() {
    runUntilDone(model::unfinished);
    model.requireWhole();
  }

  /** Does the same with another list of the work that is not done yet. */
  void runUntilDone(Supplier<List<String>> unfinished) {
    scheduler.runUntil(FAULTS_MILLIS);
    scheduler.note("healed");
    kafkaAwayUntil = 0;
    agents.forEach(SimulatedAgent::wake);
    coordinators.forEach(SimulatedCoordinator::wake);
    regions
        .values()
        .forEach(
            region -> {
              region.keys.down = false;
              region.store.full = false;
            });
    List<String> problems = List.of("not run");
    for (int i = 0; i < HEAL_STEPS && !problems.isEmpty(); i++) {
      scheduler.runUntil(scheduler.millis() + STEP_MILLIS);
      problems = unfinished.get();
    }
    if (!problems.isEmpty()) {
      throw new AssertionError("R32: never quiet: " + problems);
    }
  }

  /** Adds records while no coordinator runs, as the restore of a backup does. */
  void restore(Map<String, Optional<Entity>> records) {
    coordinators.forEach(coordinator -> coordinator.crash(1));
    journal.land(journal.generation(), records);
  }

  Optional<ClusterState> ownersState() {
    return coordinators.stream()
        .flatMap(coordinator -> coordinator.ownState().stream())
        .findFirst();
  }

  /** Gives the clocks of all coordinators the same error. */
  void setClocks(Duration error) {
    coordinators.forEach(coordinator -> coordinator.setClock(error.toMillis()));
  }

  boolean faulty() {
    return scheduler.millis() < FAULTS_MILLIS;
  }

  SimulatedRegion region(RegionId id) {
    SimulatedRegion region = regions.get(id);
    if (region == null) {
      throw new AssertionError("no region " + id);
    }
    return region;
  }

  PreparedSnapshot prepared(SnapshotId snapshot) {
    return model.prepared(snapshot);
  }

  /** Sends a new command of a user. */
  void command(AccountId account, Command command) {
    Input input =
        new FromApi(new CommandMessage("c-" + ids.next(), account, command, Optional.empty()));
    model.asked(input);
    send(input);
  }

  void send(Input input) {
    arrives(scheduler.between(5, 300), () -> commands.add(input));
    if (faulty() && scheduler.chance(10)) {
      arrives(scheduler.between(5, 20_000), () -> commands.add(input));
    }
  }

  boolean isKafkaAway() {
    return kafkaAwayUntil > scheduler.millis();
  }

  /** Messages wait with their sender while Kafka is away. */
  private void arrives(long delayMillis, Runnable arrival) {
    scheduler.after(
        delayMillis,
        () -> {
          if (isKafkaAway()) {
            arrives(kafkaAwayUntil - scheduler.millis(), arrival);
          } else {
            arrival.run();
          }
        });
  }

  /** A message that may be lost; in one of ten clusters all of them are (R16). */
  void hint(ReportMessage message) {
    if (!losesAllHints && (!faulty() || scheduler.chance(80))) {
      deliver(message);
    }
  }

  /** A result: its writer waits until it is there, but may die just before. */
  void report(ReportMessage message) {
    if (!faulty() || scheduler.chance(97)) {
      deliver(message);
    }
    if (faulty() && scheduler.chance(10)) {
      arrives(scheduler.between(5, 30_000), () -> reports.add(message));
    }
  }

  private void deliver(ReportMessage message) {
    int late = faulty() && scheduler.chance(10) ? 10_000 : 100;
    arrives(scheduler.between(2, late), () -> reports.add(message));
  }

  void agentSpeaks(AgentMessage.AgentRegistered agent) {
    if (!isKafkaAway()) {
      coordinators.forEach(coordinator -> coordinator.hear(agent));
    }
  }

  private void elect() {
    boolean owned = coordinators.stream().anyMatch(SimulatedCoordinator::owns);
    if (isKafkaAway() || (owned && !(faulty() && scheduler.chance(1)))) {
      return;
    }
    List<SimulatedCoordinator> able =
        coordinators.stream().filter(SimulatedCoordinator::isUp).toList();
    if (!able.isEmpty() && scheduler.chance(30)) {
      scheduler.pick(able).claim();
    }
  }

  private void sweep(SimulatedRegion region) {
    region.store.sweep(scheduler.millis() - 60_000);
    if (region.agents.get(0).isAwake()) {
      report(
          new ReportMessage.StoreInventory(
              region.agents.get(0).id, region.id, region.store.uncommitted()));
      ownersState()
          .map(region.keys::disabledUnnoticed)
          .filter(keys -> !keys.isEmpty())
          .ifPresent(keys -> reportNewer(region, keys));
    }
  }

  private void reportNewer(SimulatedRegion region, List<KeyDescription> keys) {
    KeyRingDifferences ring =
        new KeyRingDifferences(new KeyRingId(KeyRingId.PREFIX + "1"), List.of(), List.of(), keys);
    report(
        new ReportMessage.KeyRingChecked(
            region.agents.get(0).id,
            region.id,
            Optional.empty(),
            Optional.of(ring),
            Optional.empty(),
            false,
            Optional.empty(),
            false));
  }

  private void hurt() {
    if (!faulty()) {
      return;
    }
    SimulatedCoordinator coordinator = scheduler.pick(coordinators);
    SimulatedAgent agent = scheduler.pick(agents);
    SimulatedRegion region = agent.region;
    int millis = scheduler.between(300, 12_000);
    switch (scheduler.between(0, 24)) {
      case 0 -> coordinator.crash(millis);
      case 1 -> coordinator.stall(millis);
      case 2, 3 -> agent.crash(millis);
      case 4, 5 -> agent.stall(4L * millis);
      case 6 -> {
        scheduler.note(region.id + " has no key service for " + millis);
        region.keys.down = true;
        scheduler.after(millis, () -> region.keys.down = false);
      }
      case 7 -> {
        scheduler.note(region.id + " has no space for " + millis);
        region.store.full = true;
        scheduler.after(millis, () -> region.store.full = false);
      }
      case 8 -> {
        int outage = scheduler.chance(30) ? 5 * millis : millis;
        scheduler.note("Kafka is away for " + outage);
        kafkaAwayUntil = scheduler.millis() + outage;
      }
      case 9 -> coordinator.setClock(scheduler.between(-100, 100) * 3_600_000L);
      default -> {
        // All is well for a second.
      }
    }
  }

  String story() {
    return scheduler.trace();
  }
}
