package io.sealift.coordinator.decision;

import io.sealift.coordinator.decision.batch.Decision;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.batch.RegionWorkQueue;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.decision.lifecycle.HubWaitDecider;
import io.sealift.coordinator.decision.lifecycle.RebuildScheduler;
import io.sealift.coordinator.decision.region.RestoreDecider;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RegionRateLimit;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.Version;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.AgentMessage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Dispatches work to agents: starts waiting targets, keeps a limited number of segment tasks in
 * flight in each region, and publishes the tasks that delete discarded snapshots.
 */
final class TaskDispatcher implements Decider {
  private static final int SNAPSHOTS_PER_DELETION = 100;

  /**
   * The maximum number of segment tasks published in one iteration of the engine's loop. The limit
   * keeps the engine responsive to agents' reports.
   */
  private static final int MAX_SEGMENT_TASKS_PER_ITERATION = 300;

  private final DecisionContext context;
  private final RegionWorkQueue queue;
  private int remainingTasks = MAX_SEGMENT_TASKS_PER_ITERATION;

  TaskDispatcher(DecisionContext context, RegionWorkQueue queue) {
    this.context = context;
    this.queue = queue;
  }

  @Override
  public DecisionContext context() {
    return context;
  }

  /**
   * Returns the decisions that start the next queued targets of any region, and that publish tasks
   * in the regions of those targets and in the {@code dueRegions} regions.
   */
  List<Decision> dispatchDecisions(Collection<RegionId> dueRegions) {
    List<Decision> decisions = new ArrayList<>();
    Set<RegionId> regions = new LinkedHashSet<>(dueRegions);
    for (TargetId id : startableTargets()) {
      decisions.add(admissionDecision(TargetCopy.KIND + id));
      // Dispatch work in the target's region right away, because a resumed target can start
      // segments at once.
      regions.add(id.region());
    }

    for (RegionId region : regions) {
      decisions.add(
          Decision.repeated("rate of region " + region, () -> applyBandwidthCalendar(region)));
      decisions.add(Decision.repeated("store of region " + region, () -> reconcileStore(region)));
      if (Restore.awaitsComparison(state(), region)) {
        continue;
      }
      decisions.add(
          Decision.repeated(
              "copies via region " + region, () -> new HubWaitDecider(context).advance(region)));
      decisions.add(Decision.repeated("segments of region " + region, () -> fillWindow(region)));
      decisions.add(
          Decision.repeated("images of region " + region, () -> startVerifications(region)));
      decisions.add(
          Decision.repeated("garbage of region " + region, () -> dispatchDeletions(region)));
    }
    return decisions;
  }

  private List<TargetId> startableTargets() {
    return state().queue().next(policy().runningPerAccountAndRegion()).stream()
        .filter(id -> !Restore.awaitsComparison(state(), id.region()))
        .filter(id -> !SuspendedRight.SuspendedRegion.isSet(state(), id.region()))
        .toList();
  }

  /**
   * Starts the copies that rules have created in this batch. A later batch would need another
   * transaction, and would write each target, its history and its image again.
   */
  void startRuleCopies() {
    startableTargets().stream()
        .filter(id -> Version.isCopiedByRule(state(), id))
        .toList()
        .forEach(id -> findWaitingTarget(TargetCopy.KIND + id).ifPresent(this::admit));
  }

  /**
   * Journals the rate limit that the region's bandwidth calendar sets for the current time. This
   * runs every two seconds for a region with agents.
   */
  private void applyBandwidthCalendar(RegionId region) {
    int dispatched = state().openWork().dispatchedSegments(region);
    RegionRateLimit rateLimit =
        RegionRateLimit.at(
            state(),
            region,
            roster().agents(region, engineTime()),
            sharesUplinkWithRelay(region),
            dispatched,
            now());
    if (!rateLimit.equals(RegionRateLimit.of(state(), region))) {
      changes().put(rateLimit);
    }
  }

  private boolean sharesUplinkWithRelay(RegionId region) {
    return roster().isHeadOffice(region)
        && RegionSettings.of(state(), region).sendCalendar().isPresent()
        && state().openWork().openTargets().stream()
            .anyMatch(copy ->
                copy.fetchesFrom(state())
                    .filter(source -> roster().crossesHeadOffice(source, copy.region()))
                    .isPresent());
  }

  private void reconcileStore(RegionId region) {
    if (hasAgent(region)) {
      new RestoreDecider(context).compare(region);
      new RebuildScheduler(context).retryUnreadSnapshots(region);
    }
  }

  private Decision admissionDecision(String key) {
    return new Decision(
        key,
        () -> findWaitingTarget(key).ifPresent(this::admit),
        reason ->
            findWaitingTarget(key)
                .ifPresent(target -> lifecycle().fail(target, FailureCode.INTERNAL, reason)));
  }

  /**
   * Starts a waiting target, or fails it if its account has lost a required permission during the
   * wait.
   */
  private void admit(TargetCopy target) {
    permissions()
        .missingRight(target)
        .ifPresentOrElse(
            loss -> lifecycle().fail(target, loss.code(), loss.reason()),
            () -> lifecycle().admit(target));
  }

  /**
   * Returns the target with this journal key if it still waits to start. An earlier decision of
   * this batch may have ended it.
   */
  private Optional<TargetCopy> findWaitingTarget(String key) {
    return state()
        .find(TargetCopy.class, key)
        .filter(target -> target.state() instanceof TargetState.Waiting);
  }

  /**
   * Publishes segment tasks until the region has its maximum number of tasks in flight.
   * Rate-limited targets together get at most half of the slots, because they are slow and would
   * block other targets. Each agent also runs a few rate-limited tasks in addition to its slots.
   */
  private void fillWindow(RegionId region) {
    if (remainingTasks == 0) {
      // This loop iteration has reached its task limit. Queue the region, so that the next
      // iteration handles it before the regions that were just served.
      queue.add(region);
    }
    int slots = roster().slots(region, engineTime());
    int extraLimitedTasks =
        roster().agents(region, engineTime()) * AgentMessage.EXTRA_RATE_LIMITED_ATTEMPTS;
    RegionRateLimit rateLimit = RegionRateLimit.of(state(), region);
    int window = queue.window().size(region, slots, engineTime());
    for (;
        remainingTasks > 0
            && state().segmentQueue().hasRoom(rateLimit, slots + extraLimitedTasks)
            && occupiedSlots(region, extraLimitedTasks) < window;
        remainingTasks--) {
      Optional<TargetId> next =
          state().segmentQueue().next(region, Math.max(1, slots / 2), extraLimitedTasks);
      if (next.isEmpty()) {
        return;
      }

      lifecycle().startTask(next.get(), state().openWork().pending(next.get()).first());
    }
  }

  /**
   * Returns how many of the region's published segment tasks occupy a slot.
   *
   * @param extraLimitedTasks how many rate-limited tasks the agents can run without a slot
   */
  private int occupiedSlots(RegionId region, int extraLimitedTasks) {
    return state().openWork().dispatchedSegments(region)
        - Math.min(extraLimitedTasks, state().segmentQueue().limitedTasks(region));
  }

  private void dispatchDeletions(RegionId region) {
    Set<SnapshotId> pendingDeletions = state().pendingDeletions().waiting(region);
    if (pendingDeletions.isEmpty()
        || !hasAgent(region)
        || !RebuildScheduler.mayDelete(state(), region)) {
      return;
    }
    List<SnapshotId> batch = pendingDeletions.stream().limit(SNAPSHOTS_PER_DELETION).toList();
    // Every task needs a job id, but a deletion has no job, so derive an id from its first
    // snapshot.
    CopyJobId id =
        new CopyJobId(
            CopyJobId.PREFIX + batch.get(0).value().substring(SnapshotId.PREFIX.length()));
    lifecycle().startTask(new TargetId(id, region), new AgentTask.Delete(batch));
  }

  /**
   * Dispatches queued verifications. Each one reads a whole image, so verifications may use at most
   * half of a region's slots. The rest stay free for copies and key changes.
   */
  private void startVerifications(RegionId region) {
    int maxVerifications = Math.max(1, roster().slots(region, engineTime()) / 2);
    Optional<TargetId> next = state().verifications().next(region);
    while (next.isPresent()
        && state().verifications().dispatched(region).size() < maxVerifications) {
      TargetId id = next.get();
      startVerification(id, state().operation(id.jobId()).orElseThrow());
      next = state().verifications().next(region);
    }
  }

  /**
   * Starts to verify the image's current snapshots. A repair may have replaced the image's
   * snapshots while the operation waited.
   */
  private void startVerification(TargetId id, Operation operation) {
    Optional<Image> image = operation.image().flatMap(state()::image);
    if (image.isEmpty()) {
      changes().put(operation.failed("the image was deleted before its turn came", now()));
      return;
    }
    ImageId imageId = image.get().imageId();
    List<SnapshotId> snapshots = image.get().snapshots();
    changes()
        .putIfChanged(
            operation.withKind(new Operation.Verification(imageId, snapshots, Optional.of(now()))));
    lifecycle().startTask(id, new AgentTask.Operate());
  }
}
