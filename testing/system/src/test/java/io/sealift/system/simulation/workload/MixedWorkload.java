package io.sealift.system.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.protocol.api.AccountApi;
import io.sealift.system.simulation.PatchInvariant;
import io.sealift.system.simulation.SimulatedCluster;
import io.sealift.system.simulation.host.SimulatedHost;
import io.sealift.system.simulation.runtime.Simulation;
import io.sealift.system.simulation.site.SimulatedSite;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The run of one seed: random actions and faults, and then a calm time in which all must finish.
 *
 * <p>It uses swarm testing: each seed leaves out many actions, and gives the others random weights.
 * With one fixed mix, actions would undo each other, and a rare sequence would hardly ever occur.
 */
final class MixedWorkload {
  private static final int ACTIONS = 40;
  private static final int TRACE_LINES = Integer.getInteger("sealift.simulation.lines", 60);

  /**
   * The hours between the operator's looks. They cover retries, grace periods, and the week for
   * which a clock is doubted.
   */
  private static final List<Integer> CALM_HOURS =
      List.of(0, 0, 2, 0, 25, 2, 0, 25, 2, 170, 2, 25, 2, 2, 0, 0);

  private final World world;
  private final SimulatedCluster cluster;
  private final Simulation simulation;
  private final Requests requests;
  private final Builds builds;
  private final Releases releases;
  private final Hosts hosts;

  /**
   * A run that has kept all invariants.
   *
   * @param actions the names of all actions, also of those that the seed has left out
   * @param happened the actions that took effect, and the situations that occurred
   */
  record Result(List<String> trace, List<String> actions, Set<String> happened) {}

  private MixedWorkload(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.simulation = cluster.simulation();
    this.world = new World(cluster);
    this.requests = new Requests(world);
    this.builds = new Builds(world);
    this.releases = new Releases(world, requests, builds);
    this.hosts = new Hosts(world, builds);
  }

  private List<Feature> features() {
    return List.of(
        new VersionInvariants(world, requests),
        requests,
        builds,
        releases,
        new Keys(world, requests),
        new Jobs(world, requests),
        hosts,
        new Faults(world),
        new AccessKeys(world, requests),
        new Disasters(world),
        new Problems(world));
  }

  /** Runs a seed. A failure shows the end of the trace, and the command that repeats it. */
  @SuppressWarnings("checkstyle:IllegalCatch") // Each kind of failure needs its seed.
  static Result run(long seed) {
    List<String> trace = List.of();
    try (var cluster = new SimulatedCluster(seed, "hq")) {
      trace = cluster.simulation().trace();
      return new MixedWorkload(cluster).run();
    } catch (Exception | AssertionError e) {
      throw new AssertionError(
          "seed %d: %s%n%nThe trace ends with:%n%s%n%nTo repeat it: %s"
              .formatted(seed, e, tail(trace), command(seed)),
          e);
    }
  }

  private Result run() throws IOException, InterruptedException {
    var patches = new PatchInvariant(cluster);
    setUp();
    List<Action> all =
        world.features.stream().flatMap(feature -> feature.actions().stream()).toList();
    List<Action> swarm = swarm(all);
    if (simulation.chance(40)) {
      new Faults(world).breakBranch(simulation.random().nextInt(ACTIONS / 2, ACTIONS));
    }
    for (int step = 0; step < ACTIONS; step++) {
      act(swarm);
      pause();
      world.nextStep();
    }
    settle();
    if (patches.patchRequests() > 0) {
      world.happened("a site fetches a patch");
    }
    for (Feature feature : world.features) {
      feature.checkAtEnd();
    }
    simulation.note(
        "finished after %d events in %s"
            .formatted(simulation.handledEvents(), Duration.ofNanos(simulation.elapsedNanos())));
    return new Result(
        List.copyOf(simulation.trace()),
        all.stream().map(Action::name).toList(),
        world.situations());
  }

  /** Leaves out the lines about Kafka's records, which would hide the actions. */
  private static String tail(List<String> trace) {
    List<String> lines = trace.stream().filter(line -> !line.contains(" sealift.")).toList();
    return String.join("\n", lines.subList(Math.max(0, lines.size() - TRACE_LINES), lines.size()));
  }

  static String command(long seed) {
    return "./sealift test MixedWorkloadTest -Dsealift.simulation.seed=" + seed;
  }

  private void setUp() throws IOException, InterruptedException {
    cluster.start();
    if (simulation.chance(20)) {
      cluster.office().addCoordinator().start();
    }
    world.operator().createRecoveryKey();
    var unusedHook =
        cluster
            .office()
            .call(
                AccountApi.ADD_WEBHOOK,
                new AccountApi.NewWebhook("https://chat.example.com/hook", Optional.empty()));
    int branches = simulation.chance(25) ? 3 : 2;
    for (int number = 1; number <= branches; number++) {
      SimulatedSite site = cluster.addSite("shop-" + number);
      if (simulation.chance(30)) {
        site.useVault();
      }
      var _ = world.operator().addRegion(site);
      hosts.add("pve-" + number, site.region());
    }
    if (simulation.chance(30)) {
      hosts.add("pve-spare", world.anyBranch().region());
    }
    world.features.addAll(features());
    cluster.office().observe(batch -> check());
    cluster.start(); // Waits for the new sites, and for the second coordinator.
    assertThat(builds.publish()).isTrue();
    cluster.await(
        "the first version is imported",
        () -> VersionList.of(world.state()).latest() == 1,
        Duration.ofMinutes(2));
    assertThat(releases.changeRule()).as("the first rule is accepted").isTrue();
    pause();
  }

  /** Runs on the engine's thread, which must not take a broken invariant for its own failure. */
  private void check() {
    try {
      world.features.forEach(Feature::check);
    } catch (AssertionError e) {
      simulation.fail(e);
    }
  }

  /** Returns this seed's actions, each as often as its weight says. Every seed imports. */
  private List<Action> swarm(List<Action> all) {
    List<Action> swarm = new ArrayList<>();
    int percent = simulation.pick(List.of(20, 40, 70));
    for (Action action : all) {
      // Frequent actions are left out less often.
      if (simulation.chance(Math.min(85, percent * action.weight()))) {
        swarm.addAll(
            Collections.nCopies(action.weight() << simulation.random().nextInt(3), action));
      }
    }
    swarm.addAll(Collections.nCopies(1 + swarm.size() / 7, new Action("import", builds::publish)));
    return swarm;
  }

  private void act(List<Action> swarm) throws IOException, InterruptedException {
    for (int tries = 0; tries < 4; tries++) {
      Action action = simulation.pick(swarm);
      if (action.step().run()) {
        world.happened(action.name());
        return;
      }
    }
  }

  /** Short pauses let the next action meet running work, and long ones let timeouts end. */
  private void pause() {
    world.hosts().stream().filter(host -> simulation.chance(30)).forEach(SimulatedHost::fireTimer);
    Duration longest =
        Duration.ofMillis(simulation.chance(5) ? 120_000 : simulation.chance(30) ? 500 : 6000);
    cluster.run(simulation.between(Duration.ZERO, longest));
  }

  private void settle() throws IOException, InterruptedException {
    world.endFaults();
    simulation.note("all faults have ended");
    for (int hours : CALM_HOURS) {
      cluster.await("the head office is ready", cluster.office()::isReady, Duration.ofMinutes(5));
      if (hours > 0) {
        simulation.note("skip %d hours".formatted(hours));
        cluster.office().skipIdle(Duration.ofHours(hours));
      }
      cluster.run(Duration.ofSeconds(15));
      for (Feature feature : world.features) {
        feature.heal();
      }
      cluster.run(Duration.ofSeconds(15));
      if (unfinished().isEmpty()) {
        return;
      }
    }
    throw new AssertionError("unfinished:\n" + String.join("\n", unfinished()));
  }

  private List<String> unfinished() {
    return world.features.stream().flatMap(feature -> feature.unfinished().stream()).toList();
  }
}
