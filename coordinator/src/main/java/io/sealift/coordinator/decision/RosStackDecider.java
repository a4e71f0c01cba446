package io.sealift.coordinator.decision;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.CopyOption;
import io.sealift.coordinator.command.RosStackCommand;
import io.sealift.coordinator.command.RosStackCommand.KeptImages;
import io.sealift.coordinator.command.RosStackCommand.OnFailure;
import io.sealift.coordinator.command.RosStackCommand.StackRequest;
import io.sealift.coordinator.decision.batch.Decision;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.policy.CopyPlan;
import io.sealift.coordinator.policy.catalog.RosStackValidator;
import io.sealift.coordinator.policy.copy.CopyRequestValidator;
import io.sealift.coordinator.policy.retention.DeletionValidator;
import io.sealift.coordinator.policy.retention.HoldValidator;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.RosStack;
import io.sealift.coordinator.state.RosStack.Rollback;
import io.sealift.coordinator.state.RosStackBuilder;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.protocol.api.RefusedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Validates and executes the commands that create, update and delete a {@link RosStack}: a group of
 * image copies, managed through the API of Alibaba Cloud's Resource Orchestration Service (ROS).
 */
record RosStackDecider(DecisionContext context) implements Decider {
  String decide(AccountId account, RosStackCommand command) {
    if (command instanceof RosStackCommand.CreateStack create) {
      return create(account, create.request());
    }
    return command instanceof RosStackCommand.UpdateStack update
        ? update(account, update)
        : delete(account, (RosStackCommand.DeleteStack) command);
  }

  private String create(AccountId account, StackRequest request) {
    Optional<CopyJobId> existingJob =
        jobs().findByToken(account, request.copy().requestToken(), request);
    if (existingJob.isPresent()) {
      return RosStackValidator.idOf(existingJob.get());
    }
    CopyPlan plan = plan(account, request);
    CopyJobId jobId = jobs().copy(account, plan, request).jobId();
    RosStack stack =
        RosStackBuilder.builder()
            .stackId(RosStackValidator.idOf(jobId))
            .account(account)
            .region(plan.sourceRegion())
            .name(request.name())
            .jobId(jobId)
            .tags(request.tags())
            .resourceGroup(request.resourceGroup())
            .timeoutMinutes(request.timeoutMinutes())
            .rollback(
                request.onFailure() == OnFailure.ROLL_BACK
                    ? Optional.of(Rollback.ON_FAILURE)
                    : Optional.empty())
            .createdAt(now())
            .parameters(request.parameters())
            .template(request.template())
            .build();
    changes().put(stack);
    return stack.stackId();
  }

  private CopyPlan plan(AccountId account, StackRequest request) {
    new RosStackValidator(state(), account).check(request);
    return new CopyRequestValidator(state(), policy().catalog(), policy().maxTargets(), account)
        .check(request.copy(), CopyOption.ECS);
  }

  private String update(AccountId account, RosStackCommand.UpdateStack update) {
    RosStack stack =
        new RosStackValidator(state(), account)
            .requireStack(Optional.of(update.region()), update.stackId());
    RosStackValidator.checkUpdate(stack, job(stack), update);
    Optional<Rollback> rollback =
        update
            .onFailure()
            .map(onFailure ->
                onFailure == OnFailure.ROLL_BACK
                    ? Optional.of(Rollback.ON_FAILURE)
                    : Optional.<Rollback>empty())
            .orElse(stack.rollback());
    changes()
        .put(
            stack
                .updated(engineTime())
                .withTimeoutMinutes(update.timeoutMinutes().or(stack::timeoutMinutes))
                .withRollback(rollback)
                .withTemplate(update.template()));
    return stack.stackId();
  }

  private String delete(AccountId account, RosStackCommand.DeleteStack delete) {
    RosStack stack =
        new RosStackValidator(state(), account)
            .requireStack(Optional.of(delete.region()), delete.stackId());
    if (stack.isDeleted()) {
      return stack.stackId();
    }
    List<TargetCopy> targets = targets(stack);
    List<ImageId> imagesToDelete =
        delete.images() == KeptImages.ALL ? List.of() : requireDeletableImages(account, targets);
    targets.forEach(target -> HoldValidator.requireCancellable(state(), target));
    cancelUnfinished(targets);
    imagesToDelete.forEach(lifecycle()::removeImage);
    changes().put(stack.deleted(engineTime()));
    return stack.stackId();
  }

  private CopyJob job(RosStack stack) {
    return state().job(stack.jobId()).orElseThrow();
  }

  private List<TargetCopy> targets(RosStack stack) {
    return state().targets(job(stack));
  }

  private void cancelUnfinished(List<TargetCopy> targets) {
    targets.stream().filter(target -> !target.state().isTerminal()).forEach(lifecycle()::cancel);
  }

  /**
   * Returns the images of the targets that have ended, so that the caller can delete them. Refuses
   * the whole command if any of these images must not be deleted.
   */
  private List<ImageId> requireDeletableImages(AccountId account, List<TargetCopy> targets) {
    List<ImageId> imageIds = new ArrayList<>();
    for (TargetCopy target : targets) {
      requireDeletableImages(account, target).ifPresent(imageIds::add);
    }
    return imageIds;
  }

  private Optional<ImageId> requireDeletableImages(AccountId account, TargetCopy target) {
    Optional<Image> image =
        target.state().isTerminal() ? target.imageId().flatMap(state()::image) : Optional.empty();
    if (image.isEmpty()) {
      return Optional.empty();
    }
    String id = image.get().imageId().value();
    CatalogCommand.DeleteImage deletion =
        new CatalogCommand.DeleteImage(Optional.empty(), id, CatalogCommand.SnapshotRetention.KEEP);
    return Optional.of(
        DeletionValidator.requireDeletableImage(state(), account, deletion).imageId());
  }

  /**
   * Returns one decision for each {@link RosStack} (a group of image copies) with work that is due,
   * up to {@link EnginePolicy#STACK_BATCH_SIZE}. The decision cancels copies that exceed the
   * timeout, rolls back after a failed copy, and removes the stack some time after it was deleted.
   */
  List<Decision> expiryDecisions(Predicate<String> isSkipped) {
    return Stream.concat(
            state().stacks().dueBefore(engineTime()),
            state().stacks().deletedBefore(engineTime().minus(EnginePolicy.STACK_RETENTION)))
        .filter(stack -> !isSkipped.test(stack.key()) && !awaitsComparison(stack))
        .limit(EnginePolicy.STACK_BATCH_SIZE)
        .map(stack -> Decision.repeated(stack.key(), () -> expire(stack)))
        .toList();
  }

  /**
   * Whether a target region of the {@link RosStack} still awaits its comparison after a restore.
   * The stack must not time out meanwhile, because its copies may have succeeded after the backup.
   */
  private boolean awaitsComparison(RosStack stack) {
    return state().job(stack.jobId()).stream()
        .flatMap(job -> job.targets().stream())
        .anyMatch(region -> Restore.awaitsComparison(state(), region));
  }

  private void expire(RosStack stack) {
    if (stack.isDeleted()) {
      changes().remove(stack.key());
      return;
    }
    if (state().stacks().deadline(stack).filter(engineTime()::isAfter).isPresent()) {
      cancelUnfinished(state().stacks().targetsSubjectToTimeout(stack));
    }
    if (state().stacks().mustRollBack(stack)) {
      rollBack(stack);
    }
  }

  /**
   * Rolls back a {@link RosStack}: cancels its unfinished copies and deletes the finished ones.
   * Images that are held, shared or being copied are kept, because they may be in use. The rollback
   * is not repeated for them later.
   */
  private void rollBack(RosStack stack) {
    cancelUnfinished(targets(stack));
    for (TargetCopy target : targets(stack)) {
      deletableImage(stack, target).ifPresent(lifecycle()::removeImage);
    }
    changes().put(stack.rolledBack());
  }

  private Optional<ImageId> deletableImage(RosStack stack, TargetCopy target) {
    try {
      return requireDeletableImages(stack.account(), target);
    } catch (RefusedException e) {
      return Optional.empty();
    }
  }
}
