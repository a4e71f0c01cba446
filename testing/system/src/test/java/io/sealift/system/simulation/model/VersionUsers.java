package io.sealift.system.simulation.model;

import static io.sealift.coordinator.TestCommands.submitImport;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.command.ImageVersionCommand.Replicate;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.HostReportApi;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.VersionApi.RuleChange;
import io.sealift.protocol.api.VersionApi.RuleTarget;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.system.simulation.runtime.Simulation;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Users who import versions and change rules, next to the {@link SimulatedUsers}, who copy, cancel
 * and delete the same images. After the faults they remove all that a rule may wait for. Confined
 * to one thread.
 */
final class VersionUsers {
  private static final AccountId ACME = new AccountId("acme");
  static final List<ImageNameId> NAMES =
      List.of(new ImageNameId(ACME, "web"), new ImageNameId(new AccountId("bold"), "web"));

  private final CheckedCluster cluster;
  private final Simulation simulation;
  private final ClusterState view;

  VersionUsers(CheckedCluster cluster) {
    this.cluster = cluster;
    this.simulation = cluster.simulation;
    this.view = cluster.model.view;
    NAMES.forEach(this::importVersion);
    cluster.every(800, this::act);
    cluster.every(20_000, this::unblock);
  }

  private void act() {
    if (!cluster.faulty()) {
      return;
    }
    ImageNameId id = NAMES.get(simulation.chance(75) ? 0 : 1);
    NameFacts named = NameFacts.of(view, id);
    named.pilots().forEach(pilot -> report(id, pilot));
    if (named.rule().isEmpty() && simulation.chance(40)) {
      replicate(id);
      return;
    }
    switch (cluster.between(0, 24)) {
      case 0, 1 -> replicate(id);
      case 2 ->
          cluster.command(
              id.account(),
              simulation.chance(40)
                  ? new ImageVersionCommand.StopReplication(id.name())
                  : delete(id.name(), simulation.chance(20)));
      case 3, 4, 5 -> change(named, VersionAction.RELEASE);
      case 6, 7 -> change(named, VersionAction.ROLLBACK);
      case 8 -> change(named, VersionAction.WITHDRAW);
      case 9, 10 -> change(named, VersionAction.PIN);
      case 11 -> change(named, VersionAction.UNPIN);
      case 12, 13 -> cluster.command(id.account(), delete(some(named), false));
      case 14 -> controlCopies(named, Command.Action.CANCEL, 50);
      case 15, 16 -> controlCopies(named, Command.Action.RETRY, 100);
      case 17 -> interruptRegion();
      default -> importVersion(id);
    }
  }

  /** All agents of a region stop, for longer than the engine waits for them. */
  private void interruptRegion() {
    int millis = cluster.between(5_000, 40_000);
    if (simulation.chance(40)) {
      cluster
          .roles
          .site(simulation.pick(cluster.size.regions()))
          .agents()
          .forEach(agent -> cluster.faults.crash(agent, millis));
    }
  }

  private void report(ImageNameId id, RegionId pilot) {
    Optional<Integer> version =
        new ImageVersions(view, id).latestIn(pilot).map(image -> image.version().number());
    cluster.command(
        id.account(),
        new ImageVersionCommand.ReportHost(
            new HostReportApi.HostReport(
                id.name(),
                pilot,
                "host",
                "web-run",
                false,
                version,
                maybe(10, "no boot"),
                Optional.empty())));
  }

  private void importVersion(ImageNameId id) {
    cluster.command(
        id.account(),
        submitImport(
            new ImportRequest(
                "version-" + cluster.ids.next(),
                (simulation.chance(80)
                        ? cluster.size.regions().get(0)
                        : simulation.pick(cluster.size.regions()))
                    .value(),
                id.name(),
                Optional.empty(),
                Collections.nCopies(simulation.chance(15) ? 2 : 1, cluster.model.newDisk(5)),
                Optional.empty(),
                Optional.of(simulation.chance(20)),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                maybe(30, "build " + cluster.millis()),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                Optional.empty())));
  }

  private <T> Optional<T> maybe(int percent, T value) {
    return simulation.chance(percent) ? Optional.of(value) : Optional.empty();
  }

  private List<RegionId> someRegions(int percent) {
    return cluster.size.regions().stream().filter(region -> simulation.chance(percent)).toList();
  }

  private void replicate(ImageNameId id) {
    List<RuleTarget> targets =
        someRegions(70).stream()
            .map(region -> new RuleTarget(region.value(), key(id.account(), region)))
            .toList();
    List<String> pilots =
        targets.stream()
            .map(RuleTarget::region)
            .limit(simulation.chance(50) ? cluster.between(1, 2) : 0)
            .toList();
    Optional<Integer> keep = maybe(80, cluster.between(1, 3));
    cluster.command(
        id.account(),
        new Replicate(
            new RuleChange(
                id.name(),
                maybe(25, true),
                maybe(85, targets),
                maybe(70, someRegions(25).stream().map(RegionId::value).toList()),
                keep,
                keep.isEmpty() && simulation.chance(50),
                Optional.empty(),
                Optional.empty(),
                false,
                Optional.of(simulation.pick(List.of(0L, 0L, 15L))),
                pilots.isEmpty() ? maybe(70, simulation.chance(25)) : Optional.empty(),
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(pilots),
                pilots.isEmpty() ? Optional.empty() : maybe(80, 2L),
                false)));
  }

  private Optional<String> key(AccountId account, RegionId region) {
    return keys()
        .filter(key -> key.owner().equals(Optional.of(account)) && key.region().equals(region))
        .findFirst()
        .flatMap(key -> maybe(40, key.keyId().value()));
  }

  private Stream<KeyDescription> keys() {
    return cluster.model.all(RegionKey.class, RegionKey.KIND).map(RegionKey::description);
  }

  private String some(NameFacts named) {
    List<Integer> newest = named.numbers().stream().limit(5).toList();
    return named.id().name() + ":" + (newest.isEmpty() ? 1 : simulation.pick(newest));
  }

  private void change(NameFacts named, VersionAction action) {
    String image =
        action == VersionAction.ROLLBACK && simulation.chance(70) ? named.id().name() : some(named);
    cluster.command(
        named.id().account(),
        new ImageVersionCommand.ChangeVersion(
            image, action, action == VersionAction.WITHDRAW && simulation.chance(25)));
  }

  private Command delete(String image, boolean allVersions) {
    return new ImageVersionCommand.DeleteVersions(
        image,
        maybe(40, simulation.pick(cluster.size.regions()).value()),
        allVersions,
        CatalogCommand.SnapshotRetention.DELETE,
        false);
  }

  private static Stream<Version.Copy> copies(NameFacts named) {
    return named.numbers().stream()
        .flatMap(number -> named.record(number).stream())
        .flatMap(version -> version.copies().stream());
  }

  private void controlCopies(NameFacts named, Command.Action action, int percent) {
    copies(named)
        .filter(copy -> simulation.chance(percent))
        .forEach(copy -> control(named, copy, action));
  }

  private void control(NameFacts named, Version.Copy copy, Command.Action action) {
    cluster.command(
        named.id().account(), new Command.ControlJob(copy.jobId(), Optional.empty(), action));
  }

  private void unblock() {
    if (cluster.faulty()) {
      return;
    }

    keys()
        .filter(key -> key.state() != KeyState.ENABLED)
        .forEach(key ->
            cluster.command(
                key.owner().orElseThrow(),
                new Command.ChangeKey(
                    key.keyId().value(), TaskMessage.KeyAction.ENABLE, Optional.empty())));
    // A paused copy waits for its user.
    cluster.model.openTargets().stream()
        .filter(target -> target.state() instanceof TargetState.Paused)
        .forEach(target ->
            cluster.command(
                target.account(),
                new Command.ControlJob(
                    target.jobId(), Optional.of(target.region()), Command.Action.CANCEL)));
    for (ImageNameId id : NAMES) {
      NameFacts named = NameFacts.of(view, id);
      named.images().stream()
          .filter(image -> !view.shares().withSubject(Share.Subject.of(image.imageId())).isEmpty())
          .forEach(image ->
              cluster.command(
                  ACME,
                  new CatalogCommand.ShareImage(
                      image.region().value(),
                      image.imageId().value(),
                      List.of(),
                      List.of("bold"))));
      copies(named)
          .filter(copy -> is(copy, JobState.CANCELLED))
          .forEach(copy -> control(named, copy, Command.Action.RETRY));
      named.rule().ifPresent(rule -> shortenWaits(named, rule));
      // A version that waited when its rule was stopped or relaxed waits for its user.
      named.numbers().stream()
          .filter(number -> named.isHeld(number) && named.status(number) == Version.Status.READY)
          .forEach(number ->
              cluster.command(
                  id.account(),
                  new ImageVersionCommand.ChangeVersion(
                      id.name() + ":" + number, VersionAction.RELEASE, false)));
    }
  }

  private boolean is(Version.Copy copy, JobState state) {
    return view.job(copy.jobId()).filter(job -> job.state() == state).isPresent();
  }

  /**
   * A change of the rule ends the long pauses of failed copies. Wrong clocks have moved some grace
   * periods by days.
   */
  private void shortenWaits(NameFacts named, ReplicationRule rule) {
    Duration ahead = Duration.ofHours(101);
    boolean hasOldExpiry =
        named.records().values().stream()
            .flatMap(version -> version.expiredAt().values().stream())
            .anyMatch(at -> at.isBefore(simulation.now().plusSeconds(3_600 * 100 + 1)));
    if (hasOldExpiry
        || copies(named).anyMatch(copy -> copy.tries() > 1 && is(copy, JobState.FAILED))) {
      cluster.faults.setClocks(ahead);
      cluster.command(
          named.id().account(),
          new Replicate(
              new RuleChange(
                  named.id().name(),
                  Optional.empty(),
                  Optional.empty(),
                  Optional.empty(),
                  Optional.empty(),
                  false,
                  Optional.empty(),
                  Optional.empty(),
                  false,
                  Optional.of(rule.graceSeconds() == 1 ? 2L : 1L),
                  Optional.empty(),
                  Optional.empty(),
                  false,
                  Optional.empty(),
                  Optional.empty(),
                  Optional.empty(),
                  Optional.empty(),
                  Optional.empty(),
                  false)));
    }
  }
}
