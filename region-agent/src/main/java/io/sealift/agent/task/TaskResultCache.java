package io.sealift.agent.task;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.sealift.protocol.message.ReportMessage.AttemptReport;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.runtime.schedule.Time;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The recent results of slow tasks. A repeated task can still wait in Kafka when its first attempt
 * ends. The agent then repeats only the report, which the engine treats like any late report.
 * Thread-safe.
 */
public final class TaskResultCache {
  private static final int MAX_RESULTS = 1_000;

  private final Cache<List<Object>, AttemptReport> results;

  public TaskResultCache(Time time) {
    this.results =
        Caffeine.newBuilder()
            .ticker(time::nanoTime)
            .executor(Runnable::run)
            .maximumSize(MAX_RESULTS)
            .expireAfterWrite(Duration.ofMinutes(15))
            .build();
  }

  Optional<AttemptReport> get(TaskMessage task) {
    return key(task).map(results::getIfPresent);
  }

  void put(TaskMessage task, AttemptReport result) {
    key(task).ifPresent(key -> results.put(key, result));
  }

  /** Identifies the work without its tickets. Empty for tasks that are cheap to run again. */
  private static Optional<List<Object>> key(TaskMessage task) {
    if (task instanceof TaskMessage.CopySegment copy) {
      return Optional.of(List.of(task.head().taskId(), copy.prepared().sealId(), copy.segment()));
    }
    return task instanceof TaskMessage.VerifySnapshots verification
        ? Optional.of(List.of(task.head().taskId(), verification.snapshots()))
        : Optional.empty();
  }
}
