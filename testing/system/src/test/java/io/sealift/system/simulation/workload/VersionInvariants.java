package io.sealift.system.simulation.workload;

import io.sealift.agent.store.StoreLayout;
import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Version.Status;
import io.sealift.model.RegionId;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.HostReportApi.HostReport;
import io.sealift.system.simulation.runtime.Simulation;
import io.sealift.system.simulation.workload.VersionList.Row;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks releases, rollbacks and retention against {@code docs/guides/versions.md}. It measures
 * with the true time, so a wrong clock excuses nothing.
 *
 * <p>One transaction can contain several decisions. So a condition counts if it holds before or
 * after the transaction.
 */
final class VersionInvariants implements Feature {
  /** The head office notices a silent site within this running time. */
  private static final Duration DETECTION = Duration.ofMinutes(10);

  /** A decision may be this much older than its transaction. */
  private static final Duration TOLERANCE = Duration.ofMinutes(2);

  private final World world;
  private final Requests requests;
  private final NavigableMap<Long, Instant> timeByElapsedNanos =
      new TreeMap<>(Map.of(Long.MIN_VALUE, Simulation.START));
  private final Map<RegionId, Instant> absentSince = new HashMap<>();
  private final Map<Integer, Instant> readySince = new HashMap<>();
  private final Map<Integer, Instant> supersededSince = new HashMap<>();
  private final Set<Integer> withdrawn = new HashSet<>();

  /** A site can prove these releases after a restore. */
  private final Set<Integer> released = new HashSet<>();

  /** A withdrawal belongs to the content, which a restore may bring back under another number. */
  private final Set<ImageDigest> withdrawnContent = new HashSet<>();

  private VersionList before = VersionList.EMPTY;
  private VersionList after = VersionList.EMPTY;
  private List<Image> imagesBefore = List.of();
  private boolean wasRestored;
  private final Map<RegionId, Optional<RegionStore>> stores = new HashMap<>();
  private final Set<RegionId> withNewStore = new HashSet<>();
  private final Set<RegionId> uncompared = new HashSet<>();
  private final Set<RegionId> justCompared = new HashSet<>();

  VersionInvariants(World world, Requests requests) {
    this.world = world;
    this.requests = requests;
  }

  @Override
  public void stateWasRestored() {
    after = VersionList.EMPTY;
    wasRestored = true;
  }

  @Override
  public void check() {
    before = after;
    after = VersionList.of(world.state());
    recordTimes();
    recordStores();
    if (!after.equals(before)) {
      after.rows().values().stream()
          .filter(row -> !before.rows().containsValue(row))
          .forEach(row -> world.simulation().note("version " + row));
      before.rows().keySet().stream()
          .filter(number -> after.row(number).isEmpty())
          .forEach(number -> world.simulation().note("version %d is deleted".formatted(number)));
      checkWithdrawals();
      if (before.rule().isPresent() && after.rule().isPresent()) {
        checkChange();
      }
    }
    imagesBefore = List.copyOf(world.state().all(Image.class, Image.KIND));
    // A restore brings back the absences of its backup.
    absentSince
        .keySet()
        .removeIf(region -> !wasRestored && RegionAbsence.of(world.state(), region).isEmpty());
  }

  private void recordStores() {
    withNewStore.clear();
    justCompared.clear();
    for (RegionId region : world.state().regions()) {
      Optional<RegionStore> store =
          world
              .state()
              .find(RegionStore.class, RegionStore.KIND + region)
              .map(RegionStore::present);
      if (!store.equals(stores.put(region, store))) {
        withNewStore.add(region);
      }
      if (Restore.awaitsComparison(world.state(), region)) {
        uncompared.add(region);
      } else if (uncompared.remove(region)) {
        justCompared.add(region);
      }
    }
  }

  private void recordTimes() {
    Instant now = world.simulation().now();
    long elapsed = world.simulation().elapsedNanos();
    timeByElapsedNanos.put(elapsed, now);
    for (RegionAbsence absence : world.state().all(RegionAbsence.class, RegionAbsence.KIND)) {
      absentSince.putIfAbsent(
          absence.region(),
          Objects.requireNonNull(timeByElapsedNanos.floorEntry(elapsed - DETECTION.toNanos()))
              .getValue());
    }
    Stream.of(before, after)
        .flatMap(list -> list.rows().headMap(after.latest()).keySet().stream())
        .forEach(number -> supersededSince.putIfAbsent(number, now));
    after
        .waiting()
        .filter(row -> row.status() == Status.READY)
        .forEach(row -> readySince.putIfAbsent(row.number(), now));
  }

  private void checkWithdrawals() {
    // One transaction can withdraw and delete a version. If a restore brings the version back, a
    // site proves that withdrawal.
    before.rows().keySet().stream()
        .filter(number -> after.row(number).isEmpty() && isAskedToWithdraw(number))
        .forEach(withdrawn::add);
    for (Row row : after.rows().values()) {
      if (row.status() == Status.WITHDRAWN && withdrawn.add(row.number())) {
        // An image that returns after its number was used again gets a new number, and is
        // withdrawn.
        boolean isRenumbered = wasRestored && before.row(row.number()).isEmpty();
        boolean wasWithdrawnBefore =
            wasRestored && contentOf(row).anyMatch(withdrawnContent::contains);
        require(
            isRenumbered || wasWithdrawnBefore || isAskedToWithdraw(row.number()),
            "only a user withdraws a version");
      }
      if (row.status() == Status.WITHDRAWN) {
        contentOf(row).forEach(withdrawnContent::add);
      }
    }
  }

  private Stream<ImageDigest> contentOf(Row row) {
    return world.state().all(Image.class, Image.KIND).stream()
        .filter(image -> image.version().number() == row.number())
        .flatMap(image -> image.digest(world.state()).stream());
  }

  private boolean isAskedToWithdraw(int number) {
    return isAsked("rollback", number) || isAsked("withdraw", number);
  }

  private void checkChange() {
    if (after.latest() > before.latest()) {
      checkRelease(after.latest());
    } else if (after.latest() < before.latest()) {
      checkRollback();
    }
    for (Row row : before.rows().values()) {
      row.stored().stream()
          .filter(region -> !exists(row.number(), region))
          .forEach(region -> checkDeletion(row, region));
    }
  }

  private boolean exists(int number, RegionId region) {
    return world.state().all(Image.class, Image.KIND).stream()
        .anyMatch(image -> image.version().number() == number && image.region().equals(region));
  }

  private void checkRelease(int number) {
    require(either(list -> !list.isHeld()), "no release before a restore is confirmed");
    boolean isForced = isAsked("release --force", number);
    require(
        isForced
            || isAsked("release", number)
            || before.row(number).filter(Row::isHeld).isEmpty()
            || (wasRestored && released.contains(number)),
        "only a user releases a version that waited when its rule was relaxed");
    released.add(number);
    for (RegionId region : world.state().regions()) {
      if (!either(list -> list.isUsable(number, region) || !list.requires(region))) {
        require(
            isForced
                || eitherRule(rule -> hasPassed(absentSince.get(region), rule.maxWaitSeconds())),
            "a release waits for " + region);
        world.happened(
            isForced
                ? "a forced release leaves a site out"
                : "a release leaves an absent site out");
      }
    }
    if (!isForced && !isAsked("release", number) && !eitherRule(rule -> !rule.manual())) {
      require(
          eitherRule(rule -> hasPassed(readySince.get(number), rule.releaseAfterSeconds())),
          "a manual rule waits for a user, or for the end of the pilots' test");
      require(
          either(list -> list.pilots().stream().allMatch(pilot -> hasApproved(pilot, number))),
          "all hosts of the pilots report a version before its release");
      world.happened("the pilots release a version");
    }
  }

  private boolean hasApproved(RegionId pilot, int number) {
    List<HostReport> reports =
        world.state().all(FollowingHost.class, FollowingHost.KIND).stream()
            .map(FollowingHost::report)
            .filter(report -> report.region().equals(pilot))
            .toList();
    return !reports.isEmpty()
        && reports.stream()
            .allMatch(
                report -> report.error().isEmpty() && report.version().equals(Optional.of(number)));
  }

  private void checkRollback() {
    if (after.row(before.latest()).isEmpty()
        && before.row(before.latest()).orElseThrow().stored().isEmpty()) {
      return; // The operator has given up a version that all regions have lost.
    }
    require(withdrawn.contains(before.latest()), "latest goes back only after a user's decision");
    before
        .released()
        .map(Row::number)
        .filter(number -> number > after.latest() && !withdrawn.contains(number))
        .forEach(number ->
            require(
                either(list -> list.row(number).filter(row -> row.usable().isEmpty()).isPresent()),
                "a rollback goes to the newest earlier release that any region can use"));
    if (world.state().regions().stream()
        .anyMatch(region -> after.requires(region) && !after.isUsable(after.latest(), region))) {
      world.happened("a rollback goes to a version that a site lacks");
    }
  }

  private void checkDeletion(Row row, RegionId region) {
    int number = row.number();
    String kept = "retention keeps %s in %s ".formatted(VersionList.name(number), region);
    require(either(list -> !list.isHeld()), kept + "until a restore is confirmed");
    require(!row.isPinned() || isAsked("unpin", number), kept + "while it is pinned");
    require(either(list -> number < list.latest()), kept + "until a newer version is released");
    require(eitherRule(rule -> rule.keep().isPresent()), kept + "without --keep");
    require(
        eitherRule(
            rule -> hasPassed(supersededSince.get(number), Optional.of(rule.graceSeconds()))),
        kept + "during the grace period");
    if (row.isReleased() && !isAsked("withdraw", number)) {
      List<Row> newer = after.released().filter(other -> other.number() > number).toList();
      require(
          eitherRule(rule -> newer.size() >= rule.keep().orElse(Integer.MAX_VALUE)),
          kept + "as one of the newest releases");
      // Accepting a new store makes the old images lost, so they are of no use to the region. The
      // comparison after a restore also marks an image as lost if its files are gone.
      require(
          withNewStore.contains(region)
              || (justCompared.contains(region) && lacksFiles(number, region))
              || newer.stream().anyMatch(other -> other.stored().contains(region)),
          kept + "as the region's newest release");
    }
    world.happened("retention deletes an image");
  }

  /** Whether the region's store lacks a disk that the version had before this transaction. */
  private boolean lacksFiles(int number, RegionId region) {
    Path snapshots =
        world.cluster().site(region).storeDirectory().resolve(StoreLayout.SNAPSHOTS_DIRECTORY);
    return imagesBefore.stream()
        .filter(image -> image.version().number() == number && image.region().equals(region))
        .flatMap(image -> image.snapshots().stream())
        .anyMatch(
            id -> !Files.exists(snapshots.resolve(id.value()).resolve(StoreLayout.MANIFEST_FILE)));
  }

  private boolean hasPassed(@Nullable Instant since, Optional<Long> seconds) {
    return since != null
        && seconds.isPresent()
        && since.plusSeconds(seconds.get()).isBefore(world.simulation().now().plus(TOLERANCE));
  }

  private boolean isAsked(String verb, int number) {
    return requests.isUnanswered(verb + " " + VersionList.name(number));
  }

  private boolean either(Predicate<VersionList> condition) {
    return condition.test(before) || condition.test(after);
  }

  private boolean eitherRule(Predicate<ReplicationRule> condition) {
    return either(list -> list.rule().filter(condition).isPresent());
  }

  private void require(boolean holds, String promise) {
    if (!holds) {
      throw new AssertionError(
          "broken: %s%nbefore %s%nafter  %s%n%s".formatted(promise, before, after, after.rule()));
    }
  }
}
