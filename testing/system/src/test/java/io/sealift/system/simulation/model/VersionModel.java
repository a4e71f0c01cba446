package io.sealift.system.simulation.model;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.UnconfirmedImageName;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.Version.Status;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.protocol.api.ImageStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks the invariants of versions after each batch, which has at most one input. Confined to one
 * thread.
 */
final class VersionModel {
  /** Events that the simulation must reach, so that its checks prove something. */
  enum Seen {
    RELEASE,
    MANUAL_RELEASE,
    ROLLBACK,
    PILOT_OFFER,
    PILOT_RELEASE,
    SKIP,
    RETENTION,
    PIN_SAVES,
    OPTIONAL_REGION_BEHIND,
    RELEASE_AFTER_RESTORE
  }

  private final CheckedCluster cluster;
  private final List<ImageNameId> names;
  private final List<RegionId> regions;
  private final Map<VersionId, DiskDigest> contents = new HashMap<>();
  private final Map<ImageNameId, Integer> highest = new HashMap<>();

  private final Set<VersionId> withdrawnBeforeRestore = new HashSet<>();
  private final Set<VersionId> releasedBeforeRestore = new HashSet<>();
  private boolean knowsOfRestore;
  private List<NameFacts> earlier;

  /** How far the engine's clock was behind at its last command. It can only fall further behind. */
  private Duration engineLag = Duration.ZERO;

  final Set<Seen> seen = EnumSet.noneOf(Seen.class);

  VersionModel(CheckedCluster cluster, List<ImageNameId> names) {
    this.cluster = cluster;
    this.names = names;
    this.regions = cluster.size.regions();
    this.earlier = facts();
    cluster.office.pollSingleInputs();
    cluster.observer = cluster.observer.andThen(this::checkBatch).andThen(this::checkNumbers);
  }

  private static void require(boolean holds, String fact, Object... about) {
    if (!holds) {
      throw new AssertionError(fact + ": " + Arrays.toString(about));
    }
  }

  private List<NameFacts> facts() {
    return names.stream().map(id -> NameFacts.of(cluster.model.view, id)).toList();
  }

  private void checkBatch(Map<String, Optional<Entity>> records) {
    ClusterState state = cluster.model.view;
    List<NameFacts> previous = earlier;
    earlier = facts();
    if (cluster.model.isRestored() && !knowsOfRestore) {
      return; // This batch is the backup.
    }
    Optional<CommandOutcome> outcome =
        records.values().stream()
            .flatMap(Optional::stream)
            .filter(CommandOutcome.class::isInstance)
            .map(CommandOutcome.class::cast)
            .findFirst();
    outcome.ifPresent(last -> engineLag = Duration.between(last.at(), cluster.simulation.now()));
    Optional<CommandMessage> accepted =
        outcome.filter(last -> last.refusal().isEmpty()).map(cluster.requests::commandOf);
    Optional<Command> command = accepted.map(CommandMessage::command);
    // Grace periods count in the engine's time.
    Instant now = cluster.simulation.now().minus(engineLag);
    for (NameFacts before : previous) {
      NameFacts after = earlier.get(names.indexOf(before.id()));
      if (!after.equals(before)) {
        rememberDecisions(after);
        checkLatest(state, command, before, after);
        checkHolds(command, before, after);
        checkImages(state, before, after);
        checkOffers(state, before, after);
        // Retention acts in the batch of the command that has freed a version.
        NameFacts changed = accepted.map(before::afterFreeing).orElse(before);
        if (command.filter(VersionModel::deletes).isEmpty()) {
          before.images().stream()
              .filter(image ->
                  image.status() == ImageStatus.AVAILABLE && state.image(image.imageId()).isEmpty())
              .forEach(image -> checkRetention(state, image, now, changed, after));
        }
      }
    }
  }

  /** After a restore, a site can prove a decision that the backup lacks. */
  private void rememberDecisions(NameFacts named) {
    if (!knowsOfRestore) {
      named.released().forEach(number -> releasedBeforeRestore.add(named.id().version(number)));
      named.numbers().stream()
          .filter(number -> named.status(number) == Status.WITHDRAWN)
          .forEach(number -> withdrawnBeforeRestore.add(new VersionId(named.id(), number)));
    }
  }

  private static boolean deletes(Command command) {
    return command instanceof ImageVersionCommand.DeleteVersions
        || command instanceof CatalogCommand.DeleteImage;
  }

  private void checkLatest(
      ClusterState state, Optional<Command> command, NameFacts before, NameFacts after) {
    int latest = after.latest();
    require(
        after.numbers().stream().filter(number -> after.status(number) == Status.CANDIDATE).count()
            <= 1,
        "two candidates",
        after);
    note(Seen.SKIP, after.numbers().stream().anyMatch(n -> after.status(n) == Status.SKIPPED));
    boolean isForced =
        command.orElse(null) instanceof ImageVersionCommand.ChangeVersion change && change.force();
    if (latest == before.latest() || latest == 0 || after.rule().isEmpty() || isForced) {
      return;
    }
    for (RegionId region : after.required(regions)) {
      // A step back may leave a region behind, but must not take its only released version.
      boolean losesNothing =
          latest < before.latest()
              && (after.released().stream().anyMatch(number -> after.has(region, number))
                  || before.released().stream()
                      .noneMatch(number -> before.isUsable(state, region, number)));
      require(
          after.has(region, latest) || losesNothing,
          "latest moved to a version that a region lacks",
          region,
          command,
          before,
          after);
    }
    boolean isByHand = command.orElse(null) instanceof ImageVersionCommand.ChangeVersion;
    if (latest > before.latest()) {
      require(
          !UnconfirmedImageName.isHeld(state, after.id()),
          "a release before the confirmation",
          before,
          after);
      require(
          isByHand || !after.rule().get().manual() || hasPassed(state, after),
          "a manual rule has released",
          before,
          after);
      note(Seen.PILOT_RELEASE, !isByHand && !after.pilots().isEmpty());
      seen.add(isByHand ? Seen.MANUAL_RELEASE : Seen.RELEASE);
      note(Seen.RELEASE_AFTER_RESTORE, cluster.model.isRestored());
      note(
          Seen.OPTIONAL_REGION_BEHIND,
          after.covered(regions).stream().anyMatch(region -> !after.has(region, latest)));
    } else {
      // A site can prove a withdrawal that the backup lacks.
      boolean isRecovered =
          knowsOfRestore
              && after.status(before.latest()) == Status.WITHDRAWN
              && withdrawnBeforeRestore.contains(new VersionId(before.id(), before.latest()));
      require(command.isPresent() || isRecovered, "latest went back by itself", before, after);
      note(Seen.ROLLBACK, isByHand);
    }
  }

  /** No rule releases a version that a request has held, and stopping a rule releases none. */
  private void checkHolds(Optional<Command> command, NameFacts before, NameFacts after) {
    require(
        !(command.orElse(null) instanceof ImageVersionCommand.StopReplication)
            || after.latest() == before.latest(),
        "stopping a rule has changed the latest version",
        before,
        after);
    for (int number : after.numbers()) {
      require(
          !before.isHeld(number)
              || after.isHeld(number)
              || (knowsOfRestore && releasedBeforeRestore.contains(after.id().version(number)))
              || (command.orElse(null) instanceof ImageVersionCommand.ChangeVersion change
                  && change.action() == ImageVersionCommand.VersionAction.RELEASE),
          "a hold has ended without a release",
          command,
          before,
          after);
      require(
          !after.isHeld(number)
              || before.isHeld(number)
              || command.isPresent()
              || after.status(number) == Status.WITHDRAWN,
          "a version is held without a request",
          before,
          after);
    }
  }

  private static boolean hasPassed(ClusterState state, NameFacts named) {
    List<RegionId> passed =
        FollowingHost.of(state, named.id().account(), named.id()).stream()
            .map(FollowingHost::report)
            .filter(report ->
                report.error().isEmpty() && report.version().equals(Optional.of(named.latest())))
            .map(report -> report.region())
            .toList();
    return named.rule().orElseThrow().releaseAfterSeconds().isPresent()
        && passed.containsAll(named.pilots());
  }

  private void checkOffers(ClusterState state, NameFacts before, NameFacts after) {
    for (RegionId region : regions) {
      int number =
          new ImageVersions(state, after.id())
              .latestIn(region)
              .map(image -> image.version().number())
              .orElse(0);
      if (number == 0 || after.released().contains(number)) {
        continue;
      }
      require(
          after.pilots().contains(region) && after.status(number) == Status.READY,
          "a name means an unreleased version",
          region,
          after);
      require(
          before.status(number) == Status.READY
              || (!UnconfirmedImageName.isHeld(state, after.id())
                  && after.required(regions).stream().allMatch(each -> after.has(each, number))),
          "the pilots got a version too early",
          before,
          after);
      seen.add(Seen.PILOT_OFFER);
    }
  }

  private void note(Seen event, boolean happened) {
    if (happened) {
      seen.add(event);
    }
  }

  private void checkImages(ClusterState state, NameFacts before, NameFacts after) {
    for (Image image : after.images()) {
      List<Image> inRegion =
          after.images().stream().filter(other -> other.region().equals(image.region())).toList();
      // A store keeps an image that was made after the backup, next to one that it replaced.
      require(
          cluster.model.isRestored()
              || inRegion.stream().filter(other -> other.version().equals(image.version())).count()
                  == 1,
          "two images of a version in a region",
          image,
          after);
      boolean isNew =
          before.images().stream().noneMatch(old -> old.imageId().equals(image.imageId()));
      if (isNew && isOfRule(state, image)) {
        require(
            inRegion.stream()
                    .filter(other -> other.isBeingCreated() && other.source().isPresent())
                    .count()
                == 1,
            "a rule has started a second copy",
            image,
            after);
      }
    }
  }

  private static boolean isOfRule(ClusterState state, Image image) {
    return image.isBeingCreated()
        && state.job(image.jobId()).orElseThrow().requestToken().value().startsWith("rule-");
  }

  private void checkRetention(
      ClusterState state, Image gone, Instant now, NameFacts before, NameFacts after) {
    int number = gone.version().number();
    // The same decision may have released a version, so the newer ones count as they are now.
    List<Image> images = Stream.concat(after.images().stream(), before.images(number)).toList();
    Map<Integer, Version> records = new HashMap<>(before.records());
    records.putAll(after.records());
    NameFacts undeleted = new NameFacts(after.id(), after.rule(), images, records);
    require(!undeleted.keeps(number), "retention deleted a kept version", gone, before, after);
    require(
        !before.isLastResort(gone, after),
        "retention deleted a region's newest version",
        gone,
        before,
        after);
    require(
        !UnconfirmedImageName.isHeld(state, after.id()), "retention before the confirmation", gone);
    Instant expired =
        before.record(number).map(version -> version.expiredAt().get(gone.region())).orElse(now);
    require(
        !expired.plusSeconds(after.rule().orElseThrow().graceSeconds()).isAfter(now),
        "retention within the grace period",
        gone,
        before);
    seen.add(Seen.RETENTION);
    note(
        Seen.PIN_SAVES,
        after.numbers().stream().anyMatch(other -> other < number && after.isPinned(other)));
  }

  /** Numbers count only in the journal, because a decision that is undone gives none. */
  private void checkNumbers(Map<String, Optional<Entity>> records) {
    ClusterState view = cluster.model.view;
    if (cluster.model.isRestored() && !knowsOfRestore) {
      knowsOfRestore = true;
      forgetWhatNoStoreHas();
    }
    List<Image> images =
        records.values().stream()
            .flatMap(Optional::stream)
            .filter(Image.class::isInstance)
            .map(Image.class::cast)
            .sorted(Comparator.comparing(Image::version))
            .toList();
    for (Image image : images) {
      VersionId version = image.version();
      view.snapshot(image.snapshots().get(0))
          .map(Snapshot::digest)
          .ifPresent(digest -> {
            DiskDigest first = contents.putIfAbsent(version, digest);
            require(
                first == null || first.equals(digest),
                "a number was given twice",
                image,
                NameFacts.of(view, version.nameId()));
            require(
                first != null
                    || knowsOfRestore
                    || version.number() > highest.getOrDefault(version.nameId(), 0),
                "a number went down",
                image);
            highest.merge(version.nameId(), version.number(), Math::max);
          });
    }
  }

  /**
   * Nobody can know a number that is in no backup and in no manifest, or whose files are about to
   * go.
   */
  private void forgetWhatNoStoreHas() {
    Set<VersionId> stored = new HashSet<>(inStores().values());
    contents.keySet().removeIf(version -> !stored.contains(version));
  }

  /** Returns the version of each snapshot that has a manifest. */
  Map<SnapshotId, VersionId> inStores() {
    Map<SnapshotId, VersionId> stored = new TreeMap<>();
    for (RegionId region : regions) {
      SiteFiles files = cluster.files(region);
      files.snapshots().stream()
          .filter(files::isCommitted)
          .forEach(id ->
              files
                  .version(id)
                  .filter(version -> names.contains(version.nameId()))
                  .ifPresent(version -> stored.put(id, version)));
    }
    return stored;
  }

  /** Returns what the rules still have to do, after all faults have ended. */
  List<String> unfinished() {
    List<String> problems = new ArrayList<>();
    for (ImageNameId id : names) {
      NameFacts named = NameFacts.of(cluster.model.view, id);
      named.numbers().stream()
          .filter(number -> named.rule().isPresent())
          .flatMap(number -> problem(named, number).map(text -> number + " " + text).stream())
          .findFirst()
          .ifPresent(text -> problems.add(text + " in " + named + " after " + lastCopies(named)));
    }
    return problems;
  }

  private List<TargetCopy> lastCopies(NameFacts named) {
    return named.records().values().stream()
        .flatMap(version -> version.copies().stream())
        .flatMap(
            copy -> cluster.model.view.target(new TargetId(copy.jobId(), copy.region())).stream())
        .toList();
  }

  private Optional<String> problem(NameFacts named, int number) {
    Status status = named.status(number);
    if (!named.keeps(number)) {
      return Optional.of("is not deleted")
          .filter(
              text -> !named.images(number).allMatch(image -> named.isLastResort(image, named)));
    }
    if (!named.isAnywhere(number) || status == Status.SKIPPED || status == Status.WITHDRAWN) {
      return Optional.empty();
    }
    if (status == Status.WAITING
        || status == Status.CANDIDATE
        || (status == Status.READY
            && number > named.latest()
            && !named.rule().orElseThrow().manual())) {
      return Optional.of("is not released");
    }
    return named.covered(regions).stream()
        .filter(region -> !named.has(region, number))
        .findFirst()
        .map(region -> "is not in " + region);
  }
}
