package io.sealift.coordinator.decision.scrub;

import io.sealift.coordinator.command.SnapshotRepairCommand;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.decision.lifecycle.TargetLifecycle;
import io.sealift.coordinator.decision.lifecycle.TargetPermissionChecker;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.policy.RequestFieldValidator;
import io.sealift.coordinator.policy.copy.SharedFiles;
import io.sealift.coordinator.policy.routing.HubRouting;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.DigestMismatch;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.Repair;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.TransferMode;
import io.sealift.runtime.schedule.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Starts repairs. A repair is a job that copies a healthy snapshot with the same plain bytes, with
 * the broken snapshot as its base. {@link TargetLifecycle} replaces the broken snapshot with the
 * copy once the copy is durable.
 *
 * <p>Versions that share a damaged file are repaired one after the other. The later ones copy
 * themselves with the repaired one as their base, so they need no other region, and share again.
 */
public record RepairDecider(DecisionContext context) implements Decider {
  /**
   * The maximum number of copies to consider as a repair source, to bound the time of one decision.
   */
  private static final int MAX_CANDIDATES = 200;

  /**
   * Starts the repairs that are due. The neighbours of a repaired version go first, because a
   * version shares the most files with the next one.
   */
  public void startDue(List<Snapshot> damaged) {
    SharedFiles sharedFiles = new SharedFiles(state());
    damaged.stream()
        .map(snapshot -> Map.entry(snapshot, repairedRelatives(snapshot)))
        .sorted(
            Comparator.comparingInt(entry ->
                entry.getValue().isEmpty()
                    ? Integer.MAX_VALUE
                    : sharedFiles.distance(entry.getKey(), entry.getValue().getFirst())))
        .forEach(entry -> startIfDue(entry.getKey(), entry.getValue()));
  }

  /**
   * A relative may lack the lost blocks, or be deleted during the repair. So if no other region can
   * help, all relatives take turns.
   */
  private void startIfDue(Snapshot damaged, List<Snapshot> relatives) {
    if (Repair.runningTarget(state(), damaged).isEmpty()
        && keyProblem(damaged).isEmpty()
        && !awaitsRelative(damaged)
        && startFromNewRelative(damaged, relatives).isEmpty()) {
      sources(damaged, Optional.empty())
          .filter(source -> hasAgent(source.region()) && isDue(damaged, source))
          .findFirst()
          .ifPresentOrElse(
              source -> start(damaged, source, damaged),
              () ->
                  relatives.stream()
                      .filter(relative -> isDue(damaged, relative))
                      .min(
                          Comparator.comparingInt(
                              relative -> triedSources(damaged).indexOf(relative.snapshotId())))
                      .ifPresent(relative -> start(damaged, damaged, relative)));
    }
  }

  private List<Snapshot> repairedRelatives(Snapshot damaged) {
    return damaged.isLost() || transfer(damaged, damaged) == TransferMode.FULL
        ? List.of()
        : new SharedFiles(state()).repairedRelatives(damaged);
  }

  private boolean awaitsRelative(Snapshot damaged) {
    return new SharedFiles(state())
        .samePosition(damaged)
        .filter(other -> damaged.usesOlderFiles() || other.usesOlderFiles())
        .flatMap(other -> Repair.runningTarget(state(), other).stream())
        .anyMatch(target -> !(target.state() instanceof TargetState.Paused));
  }

  /** Starts a repair without another region, if a relative was repaired since the last try. */
  private Optional<CopyJobId> startFromNewRelative(Snapshot damaged, List<Snapshot> relatives) {
    Instant since =
        Repair.of(state(), damaged.snapshotId())
            .flatMap(repair -> state().job(repair.jobId()))
            .map(CopyJob::createdAt)
            .orElse(damaged.createdAt());
    return relatives.stream()
        .filter(relative -> relative.createdAt().isAfter(since))
        .findFirst()
        .map(relative -> start(damaged, damaged, relative));
  }

  /**
   * Whether a repair from this source may start now. After a failed repair, an untried source may
   * be used at once, but an already tried source only after a backoff.
   */
  private boolean isDue(Snapshot damaged, Snapshot source) {
    Optional<Repair> repair = Repair.of(state(), damaged.snapshotId());
    Optional<CopyJob> lastJob = repair.flatMap(previous -> state().job(previous.jobId()));
    if (lastJob.isEmpty()) {
      return true;
    }
    Duration delay = Duration.ZERO;
    if (lastJob.get().state() == JobState.CANCELLED) {
      delay = Backoff.REPAIR.maxDelay();
    } else if (triedSources(damaged).contains(source.snapshotId())
        || repair.get().sources().size() == MAX_CANDIDATES) {
      delay = Backoff.REPAIR.delayAfter(repair.get().tries());
    }
    Duration elapsed = Duration.between(lastJob.get().finishedAt().orElse(now()), now()).abs();
    return elapsed.compareTo(delay) >= 0;
  }

  /**
   * Starts the repairs of an image now. Returns the ids of their jobs, separated by commas.
   *
   * @throws RefusedException if the image or region is unknown, or with {@code CONFLICT} if the
   *     image is neither damaged nor lost, its store or key is unusable, or no source exists
   */
  public String startRequested(AccountId account, SnapshotRepairCommand.RepairImage request) {
    Image image =
        new AccountScopedLookup(state(), account)
            .requireImage(Optional.empty(), request.imageId().value());
    Optional<RegionId> sourceRegion =
        request
            .from()
            .map(region -> RequestFieldValidator.region("from", region, state().regions()));
    if (image.status() != ImageStatus.DAMAGED && image.status() != ImageStatus.LOST) {
      throw refusal(image, "it is neither damaged nor lost");
    }
    if (!IntegrityCheckDecider.mayRun(state(), image.region())) {
      throw refusal(
          image,
          "the store of region %s is missing, or not yet compared after a restore"
              .formatted(image.region()));
    }
    List<String> jobIds = new ArrayList<>();
    for (SnapshotId id : new LinkedHashSet<>(image.snapshots())) {
      Snapshot disk =
          state()
              .snapshot(id)
              .orElseThrow(() -> refusal(image, "snapshot %s was deleted".formatted(id)));
      if (disk.status() != Snapshot.Status.AVAILABLE) {
        jobIds.add(repair(image, disk, sourceRegion).value());
      }
    }
    return String.join(",", jobIds);
  }

  private CopyJobId repair(Image image, Snapshot damaged, Optional<RegionId> sourceRegion) {
    Optional<TargetCopy> running = Repair.runningTarget(state(), damaged);
    Optional<CopyJob> matchingJob =
        running
            .flatMap(target -> state().job(target.jobId()))
            .filter(job -> sourceRegion.isEmpty() || sourceRegion.equals(job.sourceRegion()));
    if (matchingJob.isPresent()) {
      running
          .filter(target -> target.state() instanceof TargetState.Paused)
          .ifPresent(lifecycle()::resume);
      return matchingJob.get().jobId();
    }
    Optional<TargetPermissionChecker.MissingRight> keyProblem = keyProblem(damaged);
    if (keyProblem.isPresent()) {
      throw refusal(image, keyProblem.get().reason());
    }
    Optional<CopyJobId> localJob =
        sourceRegion.isEmpty()
            ? startFromNewRelative(damaged, repairedRelatives(damaged))
            : Optional.empty();
    if (localJob.isPresent()) {
      return localJob.get();
    }
    Snapshot source =
        sources(damaged, sourceRegion)
            .findFirst()
            .orElseThrow(() -> refusal(image, noSourceMessage(damaged, sourceRegion)));
    running.ifPresent(lifecycle()::cancel);
    return start(damaged, source, damaged);
  }

  private String noSourceMessage(Snapshot damaged, Optional<RegionId> sourceRegion) {
    String copy = "healthy copy of snapshot %s with a usable key".formatted(damaged.snapshotId());
    return sourceRegion
        .map(region -> "region %s has no %s".formatted(region, copy))
        .or(() ->
            RegionSettings.of(state(), damaged.region())
                .via()
                .map(hub ->
                    "its hub %s has no %s; copy the image there, or name another region with --from"
                        .formatted(hub, copy)))
        .orElse("no region has a " + copy);
  }

  private static RefusedException refusal(Image image, String reason) {
    return RefusedException.conflict(
        "imageId", "cannot repair image %s: %s".formatted(image.imageId(), reason));
  }

  private Optional<TargetPermissionChecker.MissingRight> keyProblem(Snapshot damaged) {
    KeyReference key = damaged.keyReference();
    return permissions()
        .checkKey(damaged.account(), key)
        .or(() ->
            state()
                .key(key)
                .filter(regionKey -> !regionKey.missingVersions().isEmpty())
                .map(regionKey ->
                    new TargetPermissionChecker.MissingRight(
                        FailureCode.KEY_NOT_FOUND,
                        "the key ring of region %s is outdated".formatted(damaged.region()))));
  }

  /**
   * Returns the possible sources for a repair, best first: the healthy copies that the region
   * trusts. If there are none, returns the copies that it has reported as faulty and, for a damaged
   * snapshot, the damaged copies, because their damage is probably in other blocks. The order
   * prefers a region with agents, then a working link, then the least recently tried copy, then the
   * same region, then an open source.
   */
  private Stream<Snapshot> sources(Snapshot snapshot, Optional<RegionId> sourceRegion) {
    DigestMismatch.Reporter reporter =
        DigestMismatch.Reporter.ofRegion(snapshot.account(), snapshot.region());
    List<Snapshot> healthy = sources(snapshot, sourceRegion, Snapshot.Status.AVAILABLE).toList();
    List<Snapshot> trusted =
        healthy.stream().filter(copy -> !reporter.distrusts(state(), copy.snapshotId())).toList();
    Stream<Snapshot> damaged =
        snapshot.isLost()
            ? Stream.empty()
            : sources(snapshot, sourceRegion, Snapshot.Status.DAMAGED);
    return (trusted.isEmpty() ? Stream.concat(damaged, healthy.stream()) : trusted.stream())
        .sorted(
            Comparator.<Snapshot, Boolean>comparing(source -> !hasAgent(source.region()))
                .thenComparing(source -> roster().isLinkDown(source.region(), snapshot.region()))
                .thenComparingInt(source -> triedSources(snapshot).indexOf(source.snapshotId()))
                .thenComparing(source -> !source.region().equals(snapshot.region()))
                .thenComparing(source -> roster().link(source.region(), snapshot.region())));
  }

  private Stream<Snapshot> sources(
      Snapshot damaged, Optional<RegionId> sourceRegion, Snapshot.Status status) {
    return roster()
        .openFirst(() -> state().health().copiesOf(damaged, status), damaged.region())
        .filter(source ->
            sourceRegion
                .map(source.region()::equals)
                .orElseGet(() -> HubRouting.isDirect(state(), source.region(), damaged.region())))
        .filter(source ->
            state().regions().contains(source.region())
                && IntegrityCheckDecider.mayRun(state(), source.region()))
        .filter(source ->
            source.prepared().isPresent() && IntegrityCheckDecider.isReadable(state(), source))
        .limit(MAX_CANDIDATES);
  }

  private List<SnapshotId> triedSources(Snapshot damaged) {
    return Repair.of(state(), damaged.snapshotId()).map(Repair::sources).orElse(List.of());
  }

  private TransferMode transfer(Snapshot damaged, Snapshot source) {
    return policy().catalog().transfer(damaged.account(), source.region(), damaged.region());
  }

  private CopyJobId start(Snapshot damaged, Snapshot source, Snapshot base) {
    CopyJobId job = jobs().repair(damaged, source, base, transfer(damaged, source));
    Optional<Repair> previous = Repair.of(state(), damaged.snapshotId());
    List<SnapshotId> triedSources = new ArrayList<>(triedSources(damaged));
    SnapshotId tried = (source.equals(damaged) ? base : source).snapshotId();
    triedSources.remove(tried);
    if (triedSources.size() < MAX_CANDIDATES) {
      triedSources.add(tried);
    }
    changes()
        .put(
            new Repair(
                damaged.snapshotId(),
                job,
                triedSources,
                previous.map(Repair::tries).orElse(0) + 1));
    return job;
  }
}
