package io.sealift.system.simulation.model;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.site.IncrementalStateCheck;
import io.sealift.coordinator.state.EngineClaim;
import io.sealift.coordinator.state.Entity;
import io.sealift.model.AccountId;
import io.sealift.model.IdSource;
import io.sealift.model.RegionId;
import io.sealift.system.simulation.SimulatedCluster;
import io.sealift.system.simulation.office.SimulatedCoordinator;
import io.sealift.system.simulation.office.SimulatedHeadOffice;
import io.sealift.system.simulation.runtime.SimulatedMachine;
import io.sealift.system.simulation.runtime.SimulatedProcess;
import io.sealift.system.simulation.runtime.Simulation;
import io.sealift.system.simulation.site.SimulatedSite;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The real roles with their users, their faults and the reference model. Two coordinators run on
 * separate machines, so that their clocks can differ from the broker's.
 */
final class CheckedCluster {
  private static final long FAULTS_MILLIS = 90_000;
  private static final long STEP_MILLIS = 5_000;
  private static final int HEAL_STEPS = 240;

  /**
   * How large a cluster is.
   *
   * @param running copies of an account that run in a region at once
   * @param actMillis time between two actions of users
   * @param waiting further targets, which wait most of the time
   * @param images further images, which no user touches
   */
  record Size(
      List<RegionId> regions,
      int agentsPerRegion,
      int running,
      int actMillis,
      int waiting,
      int images) {
    static final Size USUAL =
        new Size(
            List.of(new RegionId("north-1"), new RegionId("south-1"), new RegionId("west-1")),
            2,
            2,
            400,
            0,
            0);
  }

  final SimulatedCluster roles;
  final Simulation simulation;
  final SimulatedHeadOffice office;
  final List<SimulatedCoordinator> coordinators;
  final SimulatedProcess user;
  final IdSource ids;
  final Size size;
  final ReferenceModel model = new ReferenceModel(this);
  final CancelRaces races = new CancelRaces(this);
  final UserRequests requests = new UserRequests(this);
  final OlderVersionReads olderVersions = new OlderVersionReads(this);
  final DenseFaults faults;
  Consumer<Map<String, Optional<Entity>>> observer = records -> {};
  private final Map<RegionId, SiteFiles> files = new HashMap<>();
  private long beganAtNanos;
  private boolean wasClaimed;

  private CheckedCluster(SimulatedCluster roles, long seed, Size size) {
    this.roles = roles;
    this.size = size;
    this.simulation = roles.simulation();
    this.office = roles.office();
    this.coordinators = List.of(office.addCoordinator(), office.addCoordinator());
    this.user = simulation.start(new SimulatedMachine("users"), "users");
    this.ids = user.ids();
    this.faults = new DenseFaults(this, seed % 10 == 2);
  }

  /** Starts a cluster, and gives it to the scenario. */
  @SuppressWarnings("checkstyle:IllegalCatch") // Every failure must name its seed.
  static void simulate(long seed, Size size, Consumer<CheckedCluster> scenario) {
    try (var roles =
        new SimulatedCluster(
            seed, size.regions().stream().map(RegionId::value).toArray(String[]::new))) {
      try {
        var cluster = new CheckedCluster(roles, seed, size);
        cluster.start();
        scenario.accept(cluster);
      } catch (AssertionError | RuntimeException e) {
        roles.simulation().trace().stream()
            .filter(line -> !line.contains(" sealift.") && !line.contains(" __"))
            .forEach(System.out::println);
        throw new AssertionError("%s%nTo repeat it: %s".formatted(e, repeatCommand(seed)), e);
      }
    }
  }

  private static String repeatCommand(long seed) {
    // The outermost test class on the stack is the one that JUnit has called.
    String test =
        Stream.of(Thread.currentThread().getStackTrace())
            .filter(frame -> frame.getClassName().matches("io\\.sealift\\..*(Test|IT)"))
            .map(
                frame -> frame.getClassName().replaceAll(".*\\.", "") + "#" + frame.getMethodName())
            .reduce((inner, outer) -> outer)
            .orElseThrow();
    return "./sealift test %s%s -Dsealift.simulation.seed=%d"
        .formatted(
            test,
            test.startsWith(ManySeedsTest.class.getSimpleName()) ? " --measurements" : "",
            seed);
  }

  private void start() {
    office.set("copy.running-per-region", Integer.toString(size.running()));
    office.observe(this::check);
    roles.broker().observe(requests::observe);
    for (SimulatedSite site : roles.sites()) {
      if (simulation.chance(70)) {
        site.useVault();
      }
      while (site.agents().size() < size.agentsPerRegion()) {
        var _ = site.addAgent();
      }
      // Slow answers keep attempts open for long enough that faults and requests meet them.
      site.agents()
          .forEach(
              agent -> roles.network().setLink(agent.machine(), Duration.ofMillis(40), 1L << 30));
      files.put(site.region(), new SiteFiles(site, simulation));
    }
    faults.startRoles();
    roles.await(
        "all roles are ready",
        () -> office.isReady() && roles.sites().stream().allMatch(SimulatedSite::isReady),
        Duration.ofMinutes(3));
    List.of("acme", "bold", "crowd").forEach(requests::createAccount);
    beganAtNanos = simulation.elapsedNanos();
  }

  private void check(Map<String, Optional<Entity>> records) {
    model.accept(records);
    if (wasClaimed) {
      office.committingState().ifPresent(model.audit::requireSame);
    }
    wasClaimed = records.containsKey(EngineClaim.KEY);
    if (!model.isRestored()) {
      races.accept(records);
      olderVersions.accept(records);
    }
    observer.accept(records);
  }

  /** Compares the incremental views and indexes with fresh ones after each batch. This is slow. */
  void checkIncrementalState() {
    IncrementalStateCheck check = new IncrementalStateCheck(model.view);
    observer = observer.andThen(records -> check.run());
  }

  void run() {
    runUntilDone(model::unfinished);
    model.requireWhole();
  }

  /** Runs the users and the faults, ends the faults, and requires that all work ends. */
  void runUntilDone(Supplier<List<String>> unfinished) {
    var _ = new SimulatedUsers(this);
    every(1_000, new Uploads(this)::startDue);
    faults.begin();
    simulation.run(Duration.ofMillis(FAULTS_MILLIS - millis()));
    simulation.note("the faults end");
    faults.end();
    List<String> problems = List.of("not run");
    for (int i = 0; i < HEAL_STEPS && !problems.isEmpty(); i++) {
      simulation.run(Duration.ofMillis(STEP_MILLIS));
      faults.startRoles();
      problems = unfinished.get();
    }
    if (!problems.isEmpty()) {
      throw new AssertionError("R32: never quiet: " + problems);
    }
    model.audit.forgetDecrypted();
  }

  boolean faulty() {
    return millis() < FAULTS_MILLIS;
  }

  /** Returns the time since the cluster became ready. */
  long millis() {
    return TimeUnit.NANOSECONDS.toMillis(simulation.elapsedNanos() - beganAtNanos);
  }

  int between(int min, int max) {
    return simulation.random().nextInt(min, max + 1);
  }

  void after(long millis, Runnable action) {
    simulation.after(Duration.ofMillis(millis), action);
  }

  void every(long millis, Runnable action) {
    user.worker("timer").repeat(Duration.ofMillis(millis), Duration.ofMillis(millis), action::run);
  }

  SiteFiles files(RegionId region) {
    return Objects.requireNonNull(files.get(region));
  }

  void command(AccountId account, Command command) {
    requests.send(
        new UserRequests.FromApi(
            new CommandMessage("c-" + ids.next(), account, command, Optional.empty())));
  }
}
