package io.sealift.system.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.client.follow.VmTemplatePlatform;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Version.Status;
import io.sealift.model.RegionId;
import io.sealift.model.digest.ImageDigest;
import io.sealift.system.simulation.host.MemoryPlatform;
import io.sealift.system.simulation.host.SimulatedHost;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Hosts follow the image while their hypervisors fail. They use only offered versions, and go back
 * only after a decision.
 */
final class Hosts implements Feature {
  private final World world;
  private final Builds builds;
  private final Map<SimulatedHost, History> histories = new LinkedHashMap<>();
  private boolean wasRestored;

  /** The decisions about one host's region. A site may lag, so an old decision still counts. */
  private static final class History {
    final Set<Integer> offered = new HashSet<>();
    final Set<Integer> takenBack = new HashSet<>();
    List<Integer> lastOffer = List.of();
    int current;
    Optional<ImageDigest> currentDigest = Optional.empty();
  }

  Hosts(World world, Builds builds) {
    this.world = world;
    this.builds = builds;
  }

  void add(String name, RegionId region) {
    var host =
        new SimulatedHost(
            world.cluster(), name, region, World.IMAGE, () -> world.operator().login(region));
    var history = new History();
    histories.put(host, history);
    world.hosts().add(host);
    host.platform().observe((version, disk) -> checkTemplate(host, history, version, disk));
    host.platform()
        .observeRemovals(version ->
            assertThat(history.takenBack)
                .as("%s stops offering %d only after a decision", host, version)
                .contains(version));
    host.start();
  }

  @Override
  public List<Action> actions() {
    return List.of(
        new Action("a hypervisor fails", () -> breakPlatform(MemoryPlatform.Fault.ERROR)),
        new Action("passes crash midway", () -> breakPlatform(MemoryPlatform.Fault.CRASH)),
        new Action(
            "a hypervisor is full",
            () -> {
              SimulatedHost host = any();
              host.platform().setFull(true);
              return world.fault(host + " is full", () -> host.platform().setFull(false));
            }),
        new Action(
            "a host is off",
            () -> {
              SimulatedHost host = any();
              host.kill();
              return world.fault(host + " is off", host::start);
            }));
  }

  private SimulatedHost any() {
    return world.simulation().pick(world.hosts());
  }

  private boolean breakPlatform(MemoryPlatform.Fault fault) {
    SimulatedHost host = any();
    host.platform().setFault(fault, 30);
    return world.fault("%s on %s".formatted(fault, host), () -> host.platform().setFault(fault, 0));
  }

  @Override
  public void check() {
    VersionList versions = VersionList.of(world.state());
    histories.forEach((host, history) -> {
      List<Integer> offer = versions.offeredIn(host.region());
      history.offered.addAll(offer);
      history.lastOffer.stream()
          .filter(number -> !offer.contains(number))
          .forEach(history.takenBack::add);
      versions
          .newestFirst()
          .filter(row -> row.status() == Status.WITHDRAWN || row.status() == Status.SKIPPED)
          .forEach(row -> history.takenBack.add(row.number()));
      // A restore can turn a release into a version that awaits approval. The rollback of a
      // later version then also takes it from the hosts outside the pilots.
      versions
          .waiting()
          .filter(row -> row.status() == Status.READY && !offer.contains(row.number()))
          .filter(row ->
              versions.rows().tailMap(row.number()).values().stream()
                  .anyMatch(later -> later.status() == Status.WITHDRAWN))
          .forEach(row -> history.takenBack.add(row.number()));
      if (wasRestored
          && versions.row(history.current).isEmpty()
          && versions.latest() > history.current) {
        // Retention may delete a version after a restore has forgotten its release.
        history.takenBack.add(history.current);
      }
      if (wasRestored
          && versions
              .newestFirst()
              .filter(row -> row.status() == Status.WITHDRAWN)
              .flatMap(row -> digestsOf(row.number()))
              .anyMatch(digest -> history.currentDigest.equals(Optional.of(digest)))) {
        // If an import has taken its number, a version comes back withdrawn under a new one.
        history.takenBack.add(history.current);
      }
      history.lastOffer = offer;
    });
  }

  private Stream<ImageDigest> digestsOf(int version) {
    return world.state().all(Image.class, Image.KIND).stream()
        .filter(image -> image.version().number() == version)
        .flatMap(image -> image.digest(world.state()).stream());
  }

  private void checkTemplate(SimulatedHost host, History history, int version, byte[] disk) {
    if (wasRestored) {
      var _ = builds.identify(disk);
    } else {
      builds.requireBuild(version, disk);
    }
    assertThat(history.offered)
        .as("%s uses only versions that were offered to its region", host)
        .contains(version);
    if (version < history.current) {
      assertThat(history.takenBack)
          .as("%s goes back to %d only after a decision", host, version)
          .contains(history.current);
      world.happened("a host goes back");
    }
    if (VersionList.of(world.state())
        .row(version)
        .filter(row -> row.status() == Status.READY)
        .isPresent()) {
      world.happened("a pilot uses an unreleased version");
    }
    if (host.platform().interruptions() > 0) {
      world.happened("a host recovers from an interrupted pass");
    }
    history.current = version;
    history.currentDigest = digestsOf(version).findFirst();
  }

  @Override
  public void stateWasRestored() {
    wasRestored = true;
    // Forgetting a release is no decision against it.
    histories.values().forEach(history -> history.lastOffer = List.of());
  }

  @Override
  public void siteWasReplaced(RegionId region) {
    histories.forEach((host, history) -> {
      // The hypervisor may be another machine than the agent's, and then keeps its templates.
      if (host.region().equals(region) && world.simulation().chance(50)) {
        host.wipe();
        history.current = 0;
        host.start();
      }
    });
  }

  @Override
  public void heal() {
    histories.forEach((host, history) -> {
      // Without a restore, an honest site never gives a reason for this remedy.
      if (wasRestored && host.refusesOlder()) {
        world.simulation().note("follow --accept-older on " + host);
        history.takenBack.add(history.current);
        host.passNow(true);
      }
      host.fireTimer();
    });
  }

  @Override
  public List<String> unfinished() {
    int latest = VersionList.of(world.state()).latest();
    return world.hosts().stream()
        .filter(host ->
            !host.version().equals(Optional.of(latest))
                || host.error().isPresent()
                || host.platform().list().size() > SimulatedHost.KEEP
                || !host.platform().list().stream()
                    .allMatch(VmTemplatePlatform.Template::isComplete))
        .map(host ->
            "%s has version %s and %d templates; %s"
                .formatted(
                    host,
                    host.version().orElse(0),
                    host.platform().list().size(),
                    host.error().orElse("no error")))
        .toList();
  }

  @Override
  public void checkAtEnd() {
    world
        .hosts()
        .forEach(host ->
            builds.requireBuild(
                host.version().orElseThrow(), host.platform().currentDisk().orElseThrow()));
  }
}
