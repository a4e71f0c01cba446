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
  private final ChunkedSortedSet<TimestampedId<String>> endedWork =
      new ChunkedSortedSet<>(TimestampedId::compareTo);

  /** The request tokens of running jobs, which do not expire. */
  private final NavigableSet<TimestampedId<String>> heldRequests = new TreeSet<>();

  ExpiryIndex(EntityLookup state, RosStackDeadlineIndex stackIndex) {
    this.state = state;
    this.stackIndex = stackIndex;
  }

  void onChange(String key, @Nullable Entity before, @Nullable Entity after) {
    switch (before) {
      case CommandOutcome outcome -> outcomes.remove(entryOf(outcome));
      case AcceptedRequest request -> {
        requests.remove(entryOf(request));
        heldRequests.remove(entryOf(request));
      }
      case RosStack stack ->
          state.job(stack.jobId()).flatMap(ExpiryIndex::endEntry).ifPresent(endedWork::add);
      case null, default -> {}
    }
    endEntry(key, before).ifPresent(endedWork::remove);
    endEntry(key, after).ifPresent(endedWork::add);
    if (before instanceof CopyJob job && job.succeededForRule()) {
      endEntry(key, job).ifPresent(ruleJobs::remove);
    }
    if (after instanceof CopyJob job && job.succeededForRule()) {
      endEntry(key, job).ifPresent(ruleJobs::add);
    }
    switch (after) {
      case CommandOutcome outcome -> outcomes.add(entryOf(outcome));
      case AcceptedRequest request -> indexRequest(request);
      case RosStack stack -> excludeFromExpiry(stack.jobId());
      case null, default -> {}
    }
    if ((after == null ? before : after) instanceof CopyJob job) {
      if (stackIndex.has(job.jobId())) {
        excludeFromExpiry(job.jobId());
      }
      if (isRunning(before) != isRunning(after)) {
        job.request(state).ifPresent(this::indexRequest);
      }
    }
  }

  private static boolean isRunning(@Nullable Entity entity) {
    return entity instanceof CopyJob job && job.state() == JobState.RUNNING;
  }

  private Optional<CopyJob> runningJob(AcceptedRequest request) {
    return state.job(request.jobId()).filter(ExpiryIndex::isRunning);
  }

  private void indexRequest(AcceptedRequest request) {
    boolean isHeld =
        runningJob(request).filter(job -> job.requestToken().equals(request.token())).isPresent();
    (isHeld ? requests : heldRequests).remove(entryOf(request));
    (isHeld ? heldRequests : requests).add(entryOf(request));
  }

  private void excludeFromExpiry(CopyJobId stackJobId) {
    state.job(stackJobId).flatMap(ExpiryIndex::endEntry).ifPresent(endedWork::remove);
  }

  private static Optional<TimestampedId<String>> endEntry(CopyJob job) {
    return endEntry(job.key(), job);
  }

  // Pairs an ended job's or operation's end time with its key, passed in to avoid a second string.
  private static Optional<TimestampedId<String>> endEntry(String key, @Nullable Entity entity) {
    if (entity instanceof CopyJob job) {
      return job.finishedAt().map(at -> new TimestampedId<>(at, key));
    }
    return entity instanceof Operation operation
        ? operation.endedAt().map(at -> new TimestampedId<>(at, key))
        : Optional.empty();
  }

  private static TimestampedId<String> entryOf(CommandOutcome outcome) {
    return new TimestampedId<>(outcome.at(), outcome.key());
  }

  private static TimestampedId<String> entryOf(AcceptedRequest request) {
    return new TimestampedId<>(request.at(), request.key());
  }

  /**
   * Returns the journal keys of the command results ({@link CommandOutcome}) that are older than
   * this time.
   */
  public Stream<String> outcomesBefore(Instant time) {
    return keysBefore(outcomes, time);
  }

  /**
   * Returns the journal keys of the request tokens that are older than this time. Tokens of running
   * jobs are excluded.
   */
  public Stream<String> requestsBefore(Instant time) {
    // Filter out tokens of running jobs here too: only a job's original token is set aside in
    // heldRequests, and some jobs have a second token.
    return keysBefore(requests, time)
        .filter(key -> state.find(AcceptedRequest.class, key).flatMap(this::runningJob).isEmpty());
  }

  /**
   * Returns the keys of the jobs and operations that ended before this time. Excludes jobs that a
   * {@link RosStack} record still refers to.
   */
  public Stream<String> endedBefore(Instant time) {
    return keysBefore(endedWork, time);
  }

  /** Returns those of {@link #endedBefore} that are successful jobs of replication rules. */
  public Stream<String> ruleJobsBefore(Instant time) {
    return keysBefore(ruleJobs, time)
        .filter(key ->
            state.find(CopyJob.class, key).filter(job -> stackIndex.has(job.jobId())).isEmpty());
  }

  /** Returns the latest timestamp among the indexed command outcomes and request tokens. */
  public Optional<Instant> newest() {
    return Stream.of(outcomes, requests, heldRequests)
        .filter(entries -> !entries.isEmpty())
        .map(entries -> entries.last().at())
        .max(Instant::compareTo);
  }

  private static Stream<String> keysBefore(Collection<TimestampedId<String>> keys, Instant time) {
    return TimestampedId.before(keys, time).map(TimestampedId::id);
  }
}
