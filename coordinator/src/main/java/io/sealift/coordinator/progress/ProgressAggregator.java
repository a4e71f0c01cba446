package io.sealift.coordinator.progress;

import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AttemptId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.TaskId;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.ReportMessage.AttemptsRunning;
import io.sealift.protocol.message.ReportMessage.RunningAttempt;
import io.sealift.protocol.message.ReportMessage.SegmentSealed;
import io.sealift.protocol.message.StageTimes;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Calculates the progress of each target. For finished segments, only the journal counts. For
 * unfinished segments, the reports of running attempts are added: each segment once, and never more
 * than its size. The displayed progress never decreases, unless the target is retried. The result
 * does not depend on the order of the messages. Does no I/O. Thread-safe.
 */
public final class ProgressAggregator {
  private static final Duration SILENCE_TIMEOUT = Duration.ofMinutes(2);
  private static final int MAX_ATTEMPTS_PER_TARGET = 4096;
  private static final int MAX_ATTEMPTS_PER_REGION = 10_000;
  private static final int MAX_ENDED = 1_000;
  private static final int MAX_UNFINISHED_PERCENT = 99;

  /**
   * An upload is abandoned after this time without a report. Reports stop when its client leaves.
   */
  private static final Duration UPLOAD_SILENCE_TIMEOUT = Duration.ofSeconds(15);

  /**
   * An upload counts as abandoned after this time without progress, even if its connection still
   * looks open, as it does after a network outage. The time allows for one block on a slow link.
   */
  private static final Duration UPLOAD_STALL_TIMEOUT = Duration.ofMinutes(1);

  private static final class Entry {
    final Map<AttemptId, AttemptProgress> attempts = new HashMap<>();
    final RateHistory rates = new RateHistory();
    StageTimes times = StageTimes.NONE;
    Instant lastReportAt = Instant.MIN;
    Instant lastProgressAt = Instant.MIN;
    int round;
    long shownBytes;
    Map<SnapshotId, Long> shownDisks = Map.of();

    TargetStatistics statistics() {
      return new TargetStatistics(times, rates.rates());
    }
  }

  private final Map<TargetId, Entry> entries = new HashMap<>();
  private final Map<RegionId, Integer> attemptsPerRegion = new HashMap<>();
  private final Map<TargetId, TargetStatistics> endedStatistics = new LinkedHashMap<>();

  public synchronized void accept(ReportMessage message, Instant at) {
    if (message instanceof AttemptsRunning running) {
      running.attempts().forEach(attempt -> recordReport(attempt, Optional.empty(), at));
    } else if (message instanceof SegmentSealed sealed) {
      RunningAttempt ended =
          new RunningAttempt(sealed.head(), sealed.attempt(), sealed.receipt().plainBytes());
      recordReport(ended, Optional.of(sealed), at);
    }
  }

  private void recordReport(RunningAttempt report, Optional<SegmentSealed> sealed, Instant at) {
    TargetId id = new TargetId(report.head().jobId(), report.head().region());
    // Limit the attempts tracked per region. Otherwise a hostile region could fill the memory with
    // invented attempts between two calls of sweep().
    boolean isKnown =
        entries.containsKey(id) && entries.get(id).attempts.containsKey(report.attempt());
    if (!isKnown
        && attemptsPerRegion.merge(id.region(), 1, Integer::sum) > MAX_ATTEMPTS_PER_REGION) {
      return;
    }
    Entry entry = entries.computeIfAbsent(id, key -> new Entry());
    entry.lastReportAt = latest(entry.lastReportAt, at);
    Map<AttemptId, AttemptProgress> attempts = entry.attempts;
    @Nullable AttemptProgress progress = attempts.get(report.attempt());
    if (progress == null || sealed.isPresent() || report.bytesDone() > progress.maxBytes()) {
      entry.lastProgressAt = latest(entry.lastProgressAt, at);
    }
    if (progress == null) {
      if (attempts.size() >= MAX_ATTEMPTS_PER_TARGET) {
        attempts.values().removeIf(attempt -> attempt.isSilentSince(at.minus(SILENCE_TIMEOUT)));
      }
      if (attempts.size() >= MAX_ATTEMPTS_PER_TARGET) {
        return;
      }
      progress = new AttemptProgress(report.head().taskId());
      attempts.put(report.attempt(), progress);
    }
    long lastGainSecond = progress.lastGain(at);
    entry.rates.add(
        lastGainSecond, at.getEpochSecond(), progress.recordProgress(report.bytesDone(), at));
    if (sealed.isPresent()) {
      progress.end();
    }
    Optional<StageTimes> times = sealed.flatMap(SegmentSealed::times);
    if (times.isPresent() && progress.markTimesReported()) {
      entry.times = entry.times.plus(times.get());
    }
  }

  public synchronized TargetStatistics statistics(TargetId id) {
    @Nullable Entry entry = entries.get(id);
    return entry != null
        ? entry.statistics()
        : endedStatistics.getOrDefault(id, TargetStatistics.NONE);
  }

  /**
   * Returns the plain bytes copied so far for each disk of the target. The values can be slightly
   * too high, because an unfinished segment counts with the most that any attempt has reported.
   */
  public synchronized Map<SnapshotId, Long> diskBytes(ClusterState state, TargetCopy target) {
    @Nullable Entry entry = entries.get(target.id());
    Map<TaskId, Long> maxBytes = maxBytesByTask(entry);
    Map<SnapshotId, Long> running = new HashMap<>();
    if (!maxBytes.isEmpty()) {
      for (AgentTask task : state.openWork().tasksOf(target.id())) {
        if (task.work() instanceof AgentTask.Segment segment) {
          running.merge(
              segment.snapshotId(),
              Math.min(
                  maxBytes.getOrDefault(task.taskId(), 0L),
                  state.openWork().unfinishedBytes(segment)),
              Long::sum);
        }
      }
    }
    Map<SnapshotId, Long> done = new LinkedHashMap<>();
    for (SnapshotId id : target.snapshots()) {
      done.put(id, state.segments().plainBytes(id) + running.getOrDefault(id, 0L));
    }
    if (entry != null) {
      Map<SnapshotId, Long> shownBefore = entry.shownDisks;
      done.replaceAll((id, bytes) -> Math.max(bytes, shownBefore.getOrDefault(id, 0L)));
      entry.shownDisks = Map.copyOf(done);
    }
    return done;
  }

  public synchronized TargetProgress of(ClusterState state, TargetCopy target, Instant now) {
    long journaled = journaledBytes(state, target);
    if (target.state() instanceof TargetState.Available) {
      // For a finished import, show the bytes actually stored as the total, because the amount of
      // data on its disks is known only at the end.
      long total = target.imported() && journaled > 0 ? journaled : target.bytesTotal();
      return new TargetProgress(100, total, total, Optional.empty(), Optional.empty());
    }
    long total = target.bytesTotal();
    @Nullable Entry entry = entries.get(target.id());
    Map<TaskId, Long> maxBytes = maxBytesByTask(entry);
    boolean hasEnded = target.state().isTerminal();
    long bytes = hasEnded ? journaled : bytesDone(state, target, entry, maxBytes);
    // Never show less progress than before, even if the journal records fewer bytes for an ended
    // target than this coordinator has already shown.
    if (bytes > 0 && !hasEnded) {
      entry = entries.computeIfAbsent(target.id(), key -> new Entry());
      bytes = updateShownBytes(entry, target.round(), bytes);
    } else if (entry != null) {
      bytes = updateShownBytes(entry, target.round(), bytes);
    }
    int percent = percent(bytes, total);
    if (entry == null || !(target.state() instanceof TargetState.Creating)) {
      return new TargetProgress(percent, total, bytes, Optional.empty(), Optional.empty());
    }
    EtaEstimator estimator = new EtaEstimator(now);
    entry.attempts.values().forEach(progress -> progress.addGains(estimator));
    // Estimate the remaining time from the running attempts, not from the displayed progress,
    // because some work is repeated after a pause or a crash.
    Map<TaskId, Long> currentBytes = currentBytesByTask(entry);
    long remainingBytes = total - bytesDone(state, target, entry, currentBytes);
    return new TargetProgress(
        percent, total, bytes, estimator.bytesPerSecond(), estimator.secondsFor(remainingBytes));
  }

  /**
   * Sums the finished and the reported bytes. An upload has no tasks, so its agent reports each
   * segment under a made-up task id.
   */
  private static long bytesDone(
      ClusterState state, TargetCopy target, @Nullable Entry entry, Map<TaskId, Long> reported) {
    long bytes = state.openWork().bytesDone(target, task -> reported.getOrDefault(task, 0L));
    if (entry == null || !target.imported()) {
      return bytes;
    }
    Map<TaskId, Long> unfinished = new HashMap<>(reported);
    entry.attempts.values().stream()
        .filter(AttemptProgress::hasEnded)
        .map(AttemptProgress::taskId)
        .forEach(unfinished::remove);
    for (long taskBytes : unfinished.values()) {
      bytes += Math.max(0, Math.min(taskBytes, target.bytesTotal() - bytes));
    }
    return bytes;
  }

  /**
   * Whether an upload's client has probably gone, because its reports or its progress have stopped.
   * The result is only shown to users, and does not end the import.
   */
  public synchronized boolean isAbandoned(TargetCopy upload, Instant now) {
    @Nullable Entry entry = entries.get(upload.id());
    return isDistant(upload.state().since(), now, UPLOAD_SILENCE_TIMEOUT)
        && (entry == null
            || isDistant(entry.lastReportAt, now, UPLOAD_SILENCE_TIMEOUT)
            || isDistant(entry.lastProgressAt, now, UPLOAD_STALL_TIMEOUT));
  }

  /** Compares in both directions, because a time is in the future after the clock was set back. */
  private static boolean isDistant(Instant time, Instant now, Duration limit) {
    return time.isBefore(now.minus(limit)) || time.isAfter(now.plus(limit));
  }

  /** Returns the later time, unless the clock was set back between the two reports. */
  private static Instant latest(Instant recorded, Instant at) {
    return at.isAfter(recorded) || isDistant(recorded, at, SILENCE_TIMEOUT) ? at : recorded;
  }

  /**
   * Whether a retry of the task is still catching up: it has not yet copied more bytes than an
   * earlier attempt had.
   */
  public synchronized boolean isCatchingUp(AgentTask task) {
    @Nullable Entry entry = entries.get(task.targetId());
    if (entry == null) {
      return false;
    }
    List<AttemptProgress> attempts =
        entry.attempts.values().stream()
            .filter(progress -> progress.taskId().equals(task.taskId()))
            .sorted(Comparator.comparingLong(AttemptProgress::maxBytes).reversed())
            .toList();
    return attempts.stream().skip(1).anyMatch(other -> !attempts.get(0).hasPassed(other));
  }

  private static int percent(long bytes, long total) {
    return total == 0
        ? 0
        : (int) Math.min(MAX_UNFINISHED_PERCENT, Math.floor(100.0 * bytes / total));
  }

  private static long updateShownBytes(Entry entry, int round, long bytes) {
    if (entry.round != round) {
      entry.round = round;
      entry.shownBytes = 0;
    }
    entry.shownBytes = Math.max(entry.shownBytes, bytes);
    return entry.shownBytes;
  }

  private static long journaledBytes(ClusterState state, TargetCopy target) {
    if (target.state() instanceof TargetState.Cancelled cancelled) {
      return cancelled.bytesDone();
    }
    if (target.state() instanceof TargetState.CreateFailed failed) {
      return failed.bytesDone();
    }
    return state.segments().plainBytes(target.snapshots());
  }

  /** Returns, for each task, the highest byte count reported by any of its attempts. */
  private static Map<TaskId, Long> maxBytesByTask(@Nullable Entry entry) {
    Map<TaskId, Long> maxBytes = new HashMap<>();
    if (entry != null) {
      entry
          .attempts
          .values()
          .forEach(progress -> maxBytes.merge(progress.taskId(), progress.maxBytes(), Math::max));
    }
    return maxBytes;
  }

  /**
   * Returns the highest byte count of each task's current attempts. Ignores attempts that a later
   * one has replaced, because their bytes are sent again.
   */
  private static Map<TaskId, Long> currentBytesByTask(Entry entry) {
    Map<TaskId, Long> lastReport = new HashMap<>();
    for (AttemptProgress progress : entry.attempts.values()) {
      lastReport.merge(progress.taskId(), progress.lastSecond(), Math::max);
    }
    Map<TaskId, Long> currentBytes = new HashMap<>();
    for (AttemptProgress progress : entry.attempts.values()) {
      if (progress.wasAliveIn(lastReport.getOrDefault(progress.taskId(), 0L))) {
        currentBytes.merge(progress.taskId(), progress.maxBytes(), Math::max);
      }
    }
    return currentBytes;
  }

  /**
   * Removes data that is no longer needed: attempts without recent reports, and unknown targets.
   * The displayed progress of unfinished targets is kept. The statistics of the last {@value
   * #MAX_ENDED} available targets are kept, too.
   */
  public synchronized void sweep(ClusterState state, Instant now) {
    Instant cutoff = now.minus(SILENCE_TIMEOUT);
    entries
        .entrySet()
        .removeIf(mapping -> {
          Map<AttemptId, AttemptProgress> attempts = mapping.getValue().attempts;
          Optional<TargetCopy> target = state.target(mapping.getKey());
          attempts.values().removeIf(progress -> isObsolete(state, target, progress, cutoff));
          if (target.isPresent() && target.get().state() instanceof TargetState.Available) {
            retainStatistics(mapping.getKey(), mapping.getValue().statistics());
            return true;
          }
          return target.isEmpty() && attempts.isEmpty();
        });
    attemptsPerRegion.clear();
    entries.forEach(
        (id, entry) -> attemptsPerRegion.merge(id.region(), entry.attempts.size(), Integer::sum));
  }

  private void retainStatistics(TargetId id, TargetStatistics statistics) {
    // Keep the statistics saved when the target ended. Late reports must not replace them with
    // nearly empty ones.
    endedStatistics.putIfAbsent(id, statistics);
    if (endedStatistics.size() > MAX_ENDED) {
      endedStatistics.remove(endedStatistics.keySet().iterator().next());
    }
  }

  // Whether a silent attempt can be forgotten. It is kept while its task exists, because the bytes
  // of a paused task still count as progress.
  private static boolean isObsolete(
      ClusterState state, Optional<TargetCopy> target, AttemptProgress progress, Instant cutoff) {
    return progress.isSilentSince(cutoff)
        && (target.isEmpty() || state.task(progress.taskId()).isEmpty());
  }

  synchronized int size() {
    return entries.size();
  }
}
