package io.sealift.coordinator.state.index;

import io.sealift.coordinator.state.AcceptedRequest;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.EntityLookup;
import io.sealift.coordinator.state.RosStack;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.CopyJobId;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Indexes each {@link RosStack} (a multi-region copy of the ROS API) by the time of its rollback,
 * timeout or deletion. All times are in {@code EngineClock}.
 */
public final class RosStackDeadlineIndex {
  /**
   * A {@link RosStack} and its queue entry, which holds its deadline or deletion time. The entry is
   * empty if nothing is scheduled.
   */
  private record QueuedStack(RosStack stack, Optional<TimestampedId<CopyJobId>> entry) {}

  private final EntityLookup state;
  private final Map<CopyJobId, QueuedStack> stacks = new HashMap<>();
  private final NavigableSet<TimestampedId<CopyJobId>> deleted = new TreeSet<>();

  /**
   * The job ids of {@link RosStack}s, ordered by when they time out. Stacks that need an immediate
   * rollback come first.
   */
  private final NavigableSet<TimestampedId<CopyJobId>> deadlines = new TreeSet<>();

  RosStackDeadlineIndex(EntityLookup state) {
    this.state = state;
  }

  void onChange(@Nullable Entity before, @Nullable Entity after) {
    if (before instanceof RosStack stack) {
      dequeue(stack.jobId());
    }
    @Nullable Entity entity = after == null ? before : after;
    if (after instanceof RosStack stack) {
      enqueue(stack);
    } else if (entity instanceof CopyJob job) {
      reindex(job.jobId());
    } else if (entity instanceof TargetCopy target) {
      reindex(target.jobId());
    } else if (entity instanceof AcceptedRequest request) {
      reindex(request.jobId());
    }
  }

  private void reindex(CopyJobId id) {
    dequeue(id).ifPresent(this::enqueue);
  }

  private Optional<RosStack> dequeue(CopyJobId id) {
    Optional<QueuedStack> removed = Optional.ofNullable(stacks.remove(id));
    removed.ifPresent(queued -> queued.entry().ifPresent(queueFor(queued.stack())::remove));
    return removed.map(QueuedStack::stack);
  }

  private void enqueue(RosStack stack) {
    Optional<TimestampedId<CopyJobId>> entry =
        queueTime(stack).map(at -> new TimestampedId<>(at, stack.jobId()));
    entry.ifPresent(queueFor(stack)::add);
    stacks.put(stack.jobId(), new QueuedStack(stack, entry));
  }

  private NavigableSet<TimestampedId<CopyJobId>> queueFor(RosStack stack) {
    return stack.isDeleted() ? deleted : deadlines;
  }

  private Optional<Instant> queueTime(RosStack stack) {
    if (stack.isDeleted()) {
      return stack.change().map(RosStack.Change::at);
    }
    return mustRollBack(stack) ? Optional.of(Instant.MIN) : deadline(stack);
  }

  /** Whether a {@link RosStack} (a multi-region copy of the ROS API) owns the job. */
  boolean has(CopyJobId id) {
    return stacks.containsKey(id);
  }

  /**
   * Whether all copies of the {@link RosStack} must be deleted, because rollback is enabled and one
   * copy has failed or was cancelled.
   */
  public boolean mustRollBack(RosStack stack) {
    return stack.rollback().equals(Optional.of(RosStack.Rollback.ON_FAILURE))
        && targets(stack)
            .map(TargetCopy::state)
            .anyMatch(targetState ->
                targetState.isTerminal() && !(targetState instanceof TargetState.Available));
  }

  /**
   * Returns the unfinished copies to cancel when the {@link RosStack} times out. Copies that a user
   * has retried are exempt.
   */
  public List<TargetCopy> targetsSubjectToTimeout(RosStack stack) {
    return targets(stack)
        .filter(target -> !target.state().isTerminal() && target.round() == 1)
        .toList();
  }

  /**
   * Returns when the {@link RosStack} times out. Empty if it has no timeout, or no copy that the
   * timeout applies to.
   */
  public Optional<Instant> deadline(RosStack stack) {
    if (stack.timeoutMinutes().isEmpty() || targetsSubjectToTimeout(stack).isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(acceptedAt(stack).plus(Duration.ofMinutes(stack.timeoutMinutes().get())));
  }

  private Instant acceptedAt(RosStack stack) {
    return state
        .job(stack.jobId())
        .flatMap(job -> job.request(state))
        .map(AcceptedRequest::at)
        .orElse(Instant.EPOCH);
  }

  private Stream<TargetCopy> targets(RosStack stack) {
    return state.job(stack.jobId()).map(state::targets).orElse(List.of()).stream();
  }

  /** Returns each {@link RosStack} that needs a rollback, or that times out before this time. */
  public Stream<RosStack> dueBefore(Instant time) {
    return stacksBefore(deadlines, time);
  }

  /** Returns the stacks that were deleted before this time. */
  public Stream<RosStack> deletedBefore(Instant time) {
    return stacksBefore(deleted, time);
  }

  /**
   * Returns the most recent deletion time among the deleted stacks that are still in the journal.
   */
  public Optional<Instant> newest() {
    return deleted.isEmpty() ? Optional.empty() : Optional.of(deleted.last().at());
  }

  private Stream<RosStack> stacksBefore(
      NavigableSet<TimestampedId<CopyJobId>> queue, Instant time) {
    return TimestampedId.before(queue, time)
        .flatMap(entry -> Stream.ofNullable(stacks.get(entry.id())))
        .map(QueuedStack::stack);
  }
}
