package io.sealift.coordinator.query;

import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Operation;
import io.sealift.model.CopyJobId;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.OperationState;
import io.sealift.runtime.schedule.Scheduler;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Waits until operations or jobs have ended, according to this coordinator's replica of the cluster
 * state. Safe for use by many threads.
 */
public final class CompletionWaiter {
  private static final Duration TIMEOUT = Duration.ofSeconds(8);
  private final Map<CopyJobId, CompletableFuture<Entity>> waiting = new ConcurrentHashMap<>();
  private final ClusterStateReplica replica;
  private final Scheduler scheduler;
  private final Executor completionExecutor;

  public CompletionWaiter(ClusterStateReplica replica, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.completionExecutor = scheduler.threads("completions");
    this.replica = replica;
  }

  /** Returns the operation when it has ended. Fails with a {@code TimeoutException} after 8 s. */
  public CompletionStage<Operation> ended(CopyJobId id) {
    return awaitEnd(id, Operation.KIND).thenApply(Operation.class::cast);
  }

  /**
   * Completes with true when the job has ended, or with false when the wait times out. Never
   * completes exceptionally.
   */
  public CompletionStage<Boolean> jobEnded(CopyJobId id, Duration timeout) {
    return scheduler
        .orTimeout(awaitEnd(id, CopyJob.KIND).copy(), timeout)
        .handle((job, failure) -> job != null);
  }

  private CompletableFuture<Entity> awaitEnd(CopyJobId id, String kind) {
    CompletableFuture<Entity> future =
        waiting.computeIfAbsent(id, key -> scheduler.orTimeout(new CompletableFuture<>(), TIMEOUT));
    // Check the current state only after registering the future, so that a job which ends between
    // the two steps is not missed.
    replica.read(state -> state.find(kind + id)).ifPresent(this::onEntity);
    return future.whenComplete((entity, problem) -> waiting.remove(id, future));
  }

  /**
   * Completes the waiting future if the entity is a job or operation that has ended. Must be called
   * for each entity that is read from the journal.
   */
  public void onEntity(Entity entity) {
    if (entity instanceof Operation operation && operation.state() != OperationState.RUNNING) {
      complete(operation.operationId(), entity);
    } else if (entity instanceof CopyJob job && job.state() != JobState.RUNNING) {
      complete(job.jobId(), entity);
    }
  }

  private void complete(CopyJobId id, Entity ended) {
    CompletableFuture<Entity> future = waiting.get(id);
    if (future != null) {
      future.completeAsync(() -> ended, completionExecutor);
    }
  }
}
