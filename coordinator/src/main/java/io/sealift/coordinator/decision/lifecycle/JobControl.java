package io.sealift.coordinator.decision.lifecycle;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.policy.QuotaValidator;
import io.sealift.coordinator.policy.replication.ReplicationRetryPolicy;
import io.sealift.coordinator.policy.retention.HoldValidator;
import io.sealift.coordinator.policy.routing.HubRouting;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Repair;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.RefusedException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Cancels, pauses, resumes and retries the targets of a job. A command has no effect if the targets
 * already are in the requested state.
 */
public record JobControl(DecisionContext context) implements Decider {
  /**
   * Applies the action to the job's chosen targets, and returns the job's id.
   *
   * @throws RefusedException with {@code NOT_FOUND} if the job has no target in the region, or
   *     {@code CONFLICT} if no target allows the action now. A resume or retry can also be refused
   *     like a new copy
   */
  public String control(CopyJob storedJob, Command.ControlJob control) {
    CopyJob job =
        control.action() == Command.Action.RETRY ? withRepairedSource(storedJob) : storedJob;
    List<TargetCopy> selected = selectTargets(job, control.region());
    List<TargetCopy> eligible =
        selected.stream().filter(target -> allows(target.state(), control.action())).toList();
    boolean isAlreadyDone =
        selected.stream().allMatch(target -> isDone(target.state(), control.action()));
    if (eligible.isEmpty() && !isAlreadyDone) {
      throw noTargetRefusal(job, control.action());
    }
    if (control.action() == Command.Action.RETRY) {
      requireRetriable(job, eligible);
    }
    if (control.action() == Command.Action.RETRY || control.action() == Command.Action.RESUME) {
      requirePermitted(job, eligible);
    }
    for (TargetCopy target : eligible) {
      applyAction(job, target, control.action());
    }
    if (control.action() == Command.Action.RETRY && job.kind() != JobKind.REPAIR) {
      // Check that each target's hub will have the image. This comes after the retries, because one
      // retried target may be the copy to that hub.
      eligible.forEach(target ->
          HubRouting.requireAtHub(state(), "region", sources(job), target.region(), List.of()));
    }
    return job.jobId().value();
  }

  /**
   * Points the job to the current snapshots of its source image, because a repair gives the source
   * image other snapshots with the same plain bytes.
   */
  private CopyJob withRepairedSource(CopyJob job) {
    CopyJob current =
        job.sourceImage()
            .flatMap(state()::image)
            .map(image -> job.withSourceSnapshots(image.snapshots()))
            .orElse(job);
    changes().putIfChanged(current);
    return current;
  }

  private RefusedException noTargetRefusal(CopyJob job, Command.Action action) {
    String text =
        "job %s has no target to %s now"
            .formatted(job.jobId(), action.name().toLowerCase(Locale.ROOT));
    if (ReplicationRetryPolicy.isRequiredByRule(state(), job)) {
      return RefusedException.conflict("jobId", text)
          .remedy("it was cancelled, so run", "job retry", job.jobId());
    }
    return RefusedException.conflict(
        "jobId",
        job.state() == JobState.CANCELLED ? text + "; it was cancelled, so start a new one" : text);
  }

  private List<TargetCopy> selectTargets(CopyJob job, Optional<RegionId> region) {
    if (region.isPresent() && !job.targets().contains(region.get())) {
      throw RefusedException.notFound(
          "region", "job %s has no target in region %s".formatted(job.jobId(), region.get()));
    }
    return state().targets(job).stream()
        .filter(target -> region.isEmpty() || region.get().equals(target.region()))
        .toList();
  }

  private static boolean allows(TargetState state, Command.Action action) {
    return switch (action) {
      case CANCEL -> !state.isTerminal();
      case PAUSE ->
          state instanceof TargetState.Waiting
              || state instanceof TargetState.Preflight
              || state instanceof TargetState.Creating;
      case RESUME -> state instanceof TargetState.Paused;
      case RETRY -> state instanceof TargetState.CreateFailed;
    };
  }

  private static boolean isDone(TargetState state, Command.Action action) {
    return switch (action) {
      case CANCEL -> state instanceof TargetState.Cancelled;
      case PAUSE -> state instanceof TargetState.Paused;
      case RESUME, RETRY -> !state.isTerminal() && !(state instanceof TargetState.Paused);
    };
  }

  private void applyAction(CopyJob job, TargetCopy target, Command.Action action) {
    switch (action) {
      case CANCEL -> lifecycle().cancel(target);
      case PAUSE -> lifecycle().pause(target);
      case RESUME -> lifecycle().resume(target);
      case RETRY -> retry(job, target);
    }
  }

  /**
   * Refuses the command unless all these targets can be retried. Runs before any target is changed.
   */
  private void requireRetriable(CopyJob job, List<TargetCopy> targets) {
    if (job.kind() == JobKind.IMPORT) {
      throw RefusedException.conflict(
          "jobId", "a failed import cannot be retried; import the image again");
    }
    if (!job.kind().canBeRetried() && !targets.isEmpty()) {
      throw RefusedException.conflict(
          "jobId", "a failed copy of a snapshot cannot be retried; copy the snapshot again");
    }
    for (TargetCopy target : targets) {
      AccountScopedLookup lookup = new AccountScopedLookup(state(), job.account());
      job.sourceImage()
          .ifPresent(source -> lookup.requireNotCopied("region", source, target.region()));
      Optional<ImageId> deletedImage = target.imageId().filter(id -> state().image(id).isEmpty());
      if (deletedImage.isPresent()) {
        throw RefusedException.conflict(
            "region",
            "image %s in region %s was deleted, or replaced by a later copy"
                .formatted(deletedImage.get(), target.region()));
      }
      Optional<Image> finishedImage = target.image(state()).filter(Image::isFinished);
      if (finishedImage.isPresent()) {
        throw RefusedException.conflict(
            "region",
            "image %s was found in the store of region %s"
                .formatted(finishedImage.get().imageId(), target.region()));
      }
    }
  }

  /**
   * Refuses a resume or retry if a target has lost a required permission or the source image is
   * deprecated, as for a new copy.
   */
  private void requirePermitted(CopyJob job, List<TargetCopy> targets) {
    for (TargetCopy target : targets) {
      Optional<TargetPermissionChecker.MissingRight> missingRight =
          permissions().missingRight(target);
      if (missingRight.isPresent()) {
        throw RefusedException.conflict(
            "jobId",
            "job %s cannot continue in region %s: %s"
                .formatted(job.jobId(), target.region(), missingRight.get().reason()));
      }
    }
    Optional<Image> deprecated =
        job.sourceImage()
            .flatMap(state()::image)
            .filter(image ->
                ExtendedImageAttributes.of(state(), image.imageId()).status()
                    == ExtendedImageAttributes.Status.DEPRECATED);
    if (deprecated.isPresent()) {
      throw RefusedException.conflict(
          "jobId",
          "source image %s is not available but %s"
              .formatted(deprecated.get().imageId(), ImageStatus.DEPRECATED));
    }
  }

  /**
   * Restarts a failed copy from the beginning, under the same image id but with new snapshots. Data
   * of the failed copy is not reused.
   */
  private void retry(CopyJob job, TargetCopy target) {
    target.image(state()).ifPresent(image -> HoldValidator.requireNotReplaced(state(), image));
    List<Snapshot> sources = sources(job);
    if (job.kind() != JobKind.REPAIR) {
      QuotaValidator.requireCopyFits(state(), job.account(), "region", target.region(), sources);
    }
    List<SnapshotId> snapshots =
        jobs().addSnapshots(job, sources, target.region(), target.keyReference());
    if (job.kind() == JobKind.REPAIR) {
      changes()
          .put(
              state()
                  .snapshot(snapshots.get(0))
                  .orElseThrow()
                  .withBase(Optional.of(requireDamagedSnapshot(job))));
    }
    target
        .image(state())
        .ifPresent(
            image -> changes().put(image.withStatus(ImageStatus.WAITING).withSnapshots(snapshots)));
    TargetState waiting = new TargetState.Waiting(now());
    lifecycle()
        .transition(
            target
                .nextRound(snapshots, waiting)
                .withHop(HubRouting.sourceOverride(state(), job, target.region())),
            waiting);
    lifecycle().evaluateJob(job.jobId());
    changes().sendDirectives(job.jobId());
  }

  /**
   * Returns the snapshot that this job tried to repair. Refuses the command if a later repair has
   * started, or if no repair is needed any more.
   */
  private SnapshotId requireDamagedSnapshot(CopyJob job) {
    return state()
        .references()
        .repairBy(job.jobId())
        .map(Repair::snapshotId)
        .orElseThrow(() ->
            RefusedException.conflict(
                "jobId",
                "job %s is outdated: a later repair has started, or none is needed"
                    .formatted(job.jobId())));
  }

  private List<Snapshot> sources(CopyJob job) {
    return job.sourceSnapshots().stream().map(id -> state().snapshot(id).orElseThrow()).toList();
  }
}
