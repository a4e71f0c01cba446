package io.sealift.coordinator.state.index;

import io.sealift.coordinator.state.AcceptedRequest;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.EntityLookup;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RosStack;
import io.sealift.model.CopyJobId;
import io.sealift.protocol.api.JobState;
import java.time.Instant;
import java.util.Collection;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Indexes the records that expire, oldest first: command outcomes, request tokens, and ended jobs
 * and operations.
 */
public final class ExpiryIndex {
  private final EntityLookup state;
  private final RosStackDeadlineIndex stackIndex;
  private final NavigableSet<TimestampedId<String>> outcomes = new TreeSet<>();
  private final NavigableSet<TimestampedId<String>> requests = new TreeSet<>();
  private final NavigableSet<TimestampedId<String>> ruleJobs = new TreeSet<>();
  private final ChunkedSortedSet<TimestampedId<String>> ended =
      new ChunkedSortedSet<>(TimestampedId::compareTo);

  /** The request tokens of running jobs, which do not expire. */
  private final NavigableSet<TimestampedId<String>> heldRequests = new TreeSet<>();

  ExpiryIndex(EntityLookup state, RosStackDeadlineIndex stackIndex) {
    this.state = state;
    this.stackIndex = stackIndex;
  }

  void changed(String key, @Nullable Entity before, @Nullable Entity after) {
    if (before instanceof CommandOutcome outcome) {
      outcomes.remove(timed(outcome));
    } else if (before instanceof AcceptedRequest request) {
      requests.remove(timed(request));
      heldRequests.remove(timed(request));
    } else if (before instanceof RosStack stack) {
      state.job(stack.jobId()).flatMap(ExpiryIndex::end).ifPresent(ended::add);
    }
    end(key, before).ifPresent(ended::remove);
    end(key, after).ifPresent(ended::add);
    if (before instanceof CopyJob job && job.succeededForRule()) {
      end(key, job).ifPresent(ruleJobs::remove);
    }
    if (after instanceof CopyJob job && job.succeededForRule()) {
      end(key, job).ifPresent(ruleJobs::add);
    }
    if (after instanceof CommandOutcome outcome) {
      outcomes.add(timed(outcome));
    } else if (after instanceof AcceptedRequest request) {
      place(request);
    } else if (after instanceof RosStack stack) {
      keep(stack.jobId());
    }
    if ((after == null ? before : after) instanceof CopyJob job) {
      if (stackIndex.has(job.jobId())) {
        keep(job.jobId());
      }
      if (isRunning(before) != isRunning(after)) {
        job.request(state).ifPresent(this::place);
      }
    }
  }

  private static boolean isRunning(@Nullable Entity entity) {
    return entity instanceof CopyJob job && job.state() == JobState.RUNNING;
  }

  private Optional<CopyJob> runningJob(AcceptedRequest request) {
    return state.job(request.jobId()).filter(ExpiryIndex::isRunning);
  }

  private void place(AcceptedRequest request) {
    boolean isHeld =
        runningJob(request).filter(job -> job.requestToken().equals(request.token())).isPresent();
    (isHeld ? requests : heldRequests).remove(timed(request));
    (isHeld ? heldRequests : requests).add(timed(request));
  }

  private void keep(CopyJobId ofStack) {
    state.job(ofStack).flatMap(ExpiryIndex::end).ifPresent(ended::remove);
  }

  private static Optional<TimestampedId<String>> end(CopyJob job) {
    return end(job.key(), job);
  }

  // Pairs an ended job's or operation's end time with its key, passed in to avoid a second string.
  private static Optional<TimestampedId<String>> end(String key, @Nullable Entity entity) {
    if (entity instanceof CopyJob job) {
      return job.finishedAt().map(at -> new TimestampedId<>(at, key));
    }
    return entity instanceof Operation operation
        ? operation.endedAt().map(at -> new TimestampedId<>(at, key))
        : Optional.empty();
  }

  private static TimestampedId<String> timed(CommandOutcome outcome) {
    return new TimestampedId<>(outcome.at(), outcome.key());
  }

  private static TimestampedId<String> timed(AcceptedRequest request) {
    return new TimestampedId<>(request.at(), request.key());
  }

  /**
   * Returns the journal keys of the command results ({@link CommandOutcome}) that are older than
   * this time.
   */
  public Stream<String> outcomesBefore(Instant time) {
    return before(outcomes, time);
  }

  /**
   * Returns the journal keys of the request tokens that are older than this time. Tokens of running
   * jobs are excluded.
   */
  public Stream<String> requestsBefore(Instant time) {
    // Filter out tokens of running jobs here too: only a job's original token is set aside in
    // heldRequests, and some jobs have a second token.
    return before(requests, time)
        .filter(key -> state.find(AcceptedRequest.class, key).flatMap(this::runningJob).isEmpty());
  }

  /**
   * Returns the keys of the jobs and operations that ended before this time. Excludes jobs that a
   * {@link RosStack} record still refers to.
   */
  public Stream<String> endedBefore(Instant time) {
    return before(ended, time);
  }

  /** Returns those of {@link #endedBefore} that are successful jobs of replication rules. */
  public Stream<String> ruleJobsBefore(Instant time) {
    return before(ruleJobs, time)
        .filter(
            key ->
                state
                    .find(CopyJob.class, key)
                    .filter(job -> stackIndex.has(job.jobId()))
                    .isEmpty());
  }

  /** Returns the latest timestamp among the indexed command outcomes and request tokens. */
  public Optional<Instant> newest() {
    return Stream.of(outcomes, requests, heldRequests)
        .filter(times -> !times.isEmpty())
        .map(times -> times.last().at())
        .max(Instant::compareTo);
  }

  private static Stream<String> before(Collection<TimestampedId<String>> keys, Instant time) {
    return TimestampedId.before(keys, time).map(TimestampedId::id);
  }
}
