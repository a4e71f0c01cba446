package io.sealift.coordinator.decision.scrub;

import io.sealift.coordinator.command.SnapshotRepairCommand;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.decision.lifecycle.TargetLifecycle;
import io.sealift.coordinator.decision.lifecycle.TargetPermissionChecker;
import io.sealift.coordinator.rules.AccountScopedLookup;
import io.sealift.coordinator.rules.HubRouting;
import io.sealift.coordinator.rules.RequestFieldValidator;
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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Starts repairs. A repair is a job that copies a healthy snapshot with the same plain bytes, with
 * the broken snapshot as its base. {@link TargetLifecycle} replaces the broken snapshot with the
 * copy once the copy is durable.
 */
public record RepairDecider(DecisionContext context) implements Decider {
  /**
   * The maximum number of copies to consider as a repair source, to bound the time of one decision.
   */
  private static final int MAX_CANDIDATES = 200;

  public void startDue(List<Snapshot> damaged) {
    for (Snapshot broken : damaged) {
      if (Repair.running(state(), broken).isEmpty() && keyLoss(broken).isEmpty()) {
        sources(broken, Optional.empty())
            .filter(source -> hasAgent(source.region()) && isDue(broken, source))
            .findFirst()
            .ifPresent(source -> start(broken, source));
      }
    }
  }

  /**
   * Whether a repair from this source may start now. After a failed repair, an untried source may
   * be used at once, but an already tried source only after a backoff.
   */
  private boolean isDue(Snapshot broken, Snapshot source) {
    Optional<Repair> repair = Repair.of(state(), broken.snapshotId());
    Optional<CopyJob> last = repair.flatMap(tried -> state().job(tried.jobId()));
    if (last.isEmpty()) {
      return true;
    }
    Duration pause = Duration.ZERO;
    if (last.get().state() == JobState.CANCELLED) {
      pause = Backoff.REPAIR.longest();
    } else if (tried(broken).contains(source.snapshotId())
        || repair.get().sources().size() == MAX_CANDIDATES) {
      pause = Backoff.REPAIR.after(repair.get().tries());
    }
    Duration passed = Duration.between(last.get().finishedAt().orElse(now()), now()).abs();
    return passed.compareTo(pause) >= 0;
  }

  /**
   * Starts the repairs of an image now. Returns the ids of their jobs, separated by commas.
   *
   * @throws RefusedException if the image or region is unknown, or with {@code CONFLICT} if the
   *     image is neither damaged nor lost, its store or key is unusable, or no source exists
   */
  public String requested(AccountId account, SnapshotRepairCommand.RepairImage request) {
    Image image =
        new AccountScopedLookup(state(), account)
            .requireImage(Optional.empty(), request.imageId().value());
    Optional<RegionId> from =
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
    List<String> jobs = new ArrayList<>();
    for (SnapshotId id : new LinkedHashSet<>(image.snapshots())) {
      Snapshot disk =
          state()
              .snapshot(id)
              .orElseThrow(() -> refusal(image, "snapshot %s was deleted".formatted(id)));
      if (disk.status() != Snapshot.Status.AVAILABLE) {
        jobs.add(repair(image, disk, from).value());
      }
    }
    return String.join(",", jobs);
  }

  private CopyJobId repair(Image image, Snapshot broken, Optional<RegionId> from) {
    Optional<TargetCopy> running = Repair.running(state(), broken);
    Optional<CopyJob> same =
        running
            .flatMap(target -> state().job(target.jobId()))
            .filter(job -> from.isEmpty() || from.equals(job.sourceRegion()));
    if (same.isPresent()) {
      running
          .filter(target -> target.state() instanceof TargetState.Paused)
          .ifPresent(lifecycle()::resume);
      return same.get().jobId();
    }
    Optional<TargetPermissionChecker.MissingRight> loss = keyLoss(broken);
    if (loss.isPresent()) {
      throw refusal(image, loss.get().reason());
    }
    Snapshot source =
        sources(broken, from).findFirst().orElseThrow(() -> refusal(image, noSource(broken, from)));
    running.ifPresent(lifecycle()::cancel);
    return start(broken, source);
  }

  private String noSource(Snapshot broken, Optional<RegionId> from) {
    String copy = "healthy copy of snapshot %s with a usable key".formatted(broken.snapshotId());
    return from.map(region -> "region %s has no %s".formatted(region, copy))
        .or(
            () ->
                RegionSettings.of(state(), broken.region())
                    .via()
                    .map(
                        hub ->
                            "its hub %s has no %s; copy the image there, or name another region with --from"
                                .formatted(hub, copy)))
        .orElse("no region has a " + copy);
  }

  private static RefusedException refusal(Image image, String reason) {
    return RefusedException.conflict(
        "imageId", "cannot repair image %s: %s".formatted(image.imageId(), reason));
  }

  private Optional<TargetPermissionChecker.MissingRight> keyLoss(Snapshot broken) {
    KeyReference key = broken.keyReference();
    return rights()
        .ofKey(broken.account(), key)
        .or(
            () ->
                state()
                    .key(key)
                    .filter(known -> !known.missingVersions().isEmpty())
                    .map(
                        known ->
                            new TargetPermissionChecker.MissingRight(
                                FailureCode.KEY_NOT_FOUND,
                                "the key ring of region %s is outdated"
                                    .formatted(broken.region()))));
  }

  /**
   * Returns the possible sources for a repair, best first: the healthy copies that the region
   * trusts. If there are none, returns the copies that it has reported as faulty and, for a damaged
   * snapshot, the damaged copies, because their damage is probably in other blocks. The order
   * prefers a region with agents, then a working link, then the least recently tried copy, then the
   * same region, then an open source.
   */
  private Stream<Snapshot> sources(Snapshot broken, Optional<RegionId> from) {
    DigestMismatch.Reporter reporter =
        DigestMismatch.Reporter.ofRegion(broken.account(), broken.region());
    List<Snapshot> healthy = sources(broken, from, Snapshot.Status.AVAILABLE).toList();
    List<Snapshot> trusted =
        healthy.stream().filter(copy -> !reporter.distrusts(state(), copy.snapshotId())).toList();
    Stream<Snapshot> damaged =
        broken.isLost() ? Stream.empty() : sources(broken, from, Snapshot.Status.DAMAGED);
    return (trusted.isEmpty() ? Stream.concat(damaged, healthy.stream()) : trusted.stream())
        .sorted(
            Comparator.<Snapshot, Boolean>comparing(source -> !hasAgent(source.region()))
                .thenComparing(source -> roster().isLinkDown(source.region(), broken.region()))
                .thenComparing(source -> tried(broken).indexOf(source.snapshotId()))
                .thenComparing(source -> !source.region().equals(broken.region()))
                .thenComparing(source -> roster().link(source.region(), broken.region())));
  }

  private Stream<Snapshot> sources(
      Snapshot broken, Optional<RegionId> from, Snapshot.Status status) {
    return roster()
        .openFirst(() -> state().health().copiesOf(broken, status), broken.region())
        .filter(
            source ->
                from.map(source.region()::equals)
                    .orElseGet(
                        () -> HubRouting.isDirect(state(), source.region(), broken.region())))
        .filter(
            source ->
                state().regions().contains(source.region())
                    && IntegrityCheckDecider.mayRun(state(), source.region()))
        .filter(
            source ->
                source.prepared().isPresent() && IntegrityCheckDecider.isReadable(state(), source))
        .limit(MAX_CANDIDATES);
  }

  private List<SnapshotId> tried(Snapshot broken) {
    return Repair.of(state(), broken.snapshotId()).map(Repair::sources).orElse(List.of());
  }

  private CopyJobId start(Snapshot broken, Snapshot source) {
    TransferMode transfer =
        policy().catalog().transfer(broken.account(), source.region(), broken.region());
    CopyJobId job = jobs().repair(broken, source, transfer);
    Optional<Repair> before = Repair.of(state(), broken.snapshotId());
    List<SnapshotId> tried = new ArrayList<>(tried(broken));
    tried.remove(source.snapshotId());
    if (tried.size() < MAX_CANDIDATES) {
      tried.add(source.snapshotId());
    }
    changes()
        .put(new Repair(broken.snapshotId(), job, tried, before.map(Repair::tries).orElse(0) + 1));
    return job;
  }
}
