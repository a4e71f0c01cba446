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
  private static final Duration SILENCE = Duration.ofMinutes(2);
  private static final int MAX_TRACKS_PER_TARGET = 4096;
  private static final int MAX_TRACKS_PER_REGION = 10_000;
  private static final int MAX_ENDED = 1_000;
  private static final int ALMOST = 99;

  /**
   * An upload is abandoned after this time without a report. Reports stop when its client leaves.
   */
  private static final Duration UPLOAD_CLOSED = Duration.ofSeconds(15);

  /**
   * An upload counts as abandoned after this time without progress, even if its connection still
   * looks open, as it does after a network outage. The time allows for one block on a slow link.
   */
  private static final Duration UPLOAD_STUCK = Duration.ofMinutes(1);

  private static final class Entry {
    final Map<AttemptId, AttemptProgress> tracks = new HashMap<>();
    final RateHistory rates = new RateHistory();
    StageTimes times = StageTimes.NONE;
    Instant heardAt = Instant.MIN;
    Instant movedAt = Instant.MIN;
    int round;
    long shownBytes;
    Map<SnapshotId, Long> shownDisks = Map.of();

    TargetStatistics trace() {
      return new TargetStatistics(times, rates.rates());
    }
  }

  private final Map<TargetId, Entry> entries = new HashMap<>();
  private final Map<RegionId, Integer> tracked = new HashMap<>();
  private final Map<TargetId, TargetStatistics> ended = new LinkedHashMap<>();

  public synchronized void accept(ReportMessage message, Instant at) {
    if (message instanceof AttemptsRunning running) {
      running.attempts().forEach(attempt -> note(attempt, Optional.empty(), at));
    } else if (message instanceof SegmentSealed sealed) {
      RunningAttempt ended =
          new RunningAttempt(sealed.head(), sealed.attempt(), sealed.receipt().plainBytes());
      note(ended, Optional.of(sealed), at);
    }
  }

  private void note(RunningAttempt report, Optional<SegmentSealed> end, Instant at) {
    TargetId id = new TargetId(report.head().jobId(), report.head().region());
    // Limit the attempts tracked per region. Otherwise a hostile region could fill the memory with
    // invented attempts between two calls of sweep().
    boolean isKnown =
        entries.containsKey(id) && entries.get(id).tracks.containsKey(report.attempt());
    if (!isKnown && tracked.merge(id.region(), 1, Integer::sum) > MAX_TRACKS_PER_REGION) {
      return;
    }
    Entry entry = entries.computeIfAbsent(id, key -> new Entry());
    entry.heardAt = at.isAfter(entry.heardAt) ? at : entry.heardAt;
    Map<AttemptId, AttemptProgress> tracks = entry.tracks;
    @Nullable AttemptProgress track = tracks.get(report.attempt());
    if (track == null || end.isPresent() || report.bytesDone() > track.mostBytes()) {
      entry.movedAt = at.isAfter(entry.movedAt) ? at : entry.movedAt;
    }
    if (track == null) {
      if (tracks.size() >= MAX_TRACKS_PER_TARGET) {
        tracks.values().removeIf(old -> old.isSilentSince(at.minus(SILENCE)));
      }
      if (tracks.size() >= MAX_TRACKS_PER_TARGET) {
        return;
      }
      track = new AttemptProgress(report.head().taskId());
      tracks.put(report.attempt(), track);
    }
    long before = track.lastGain(at);
    entry.rates.add(before, at.getEpochSecond(), track.recordProgress(report.bytesDone(), at));
    if (end.isPresent()) {
      track.end();
    }
    Optional<StageTimes> times = end.flatMap(SegmentSealed::times);
    if (times.isPresent() && track.tellsTimes()) {
      entry.times = entry.times.plus(times.get());
    }
  }

  public synchronized TargetStatistics trace(TargetId id) {
    @Nullable Entry entry = entries.get(id);
    return entry != null ? entry.trace() : ended.getOrDefault(id, TargetStatistics.NONE);
  }

  /**
   * Returns the plain bytes copied so far for each disk of the target. The values can be slightly
   * too high, because an unfinished segment counts with the most that any attempt has reported.
   */
  public synchronized Map<SnapshotId, Long> diskBytes(ClusterState state, TargetCopy target) {
    @Nullable Entry entry = entries.get(target.id());
    Map<TaskId, Long> mostBytes = mostBytes(entry);
    Map<SnapshotId, Long> running = new HashMap<>();
    if (!mostBytes.isEmpty()) {
      for (AgentTask task : state.work().tasksOf(target.id())) {
        if (task.work() instanceof AgentTask.Segment segment) {
          running.merge(
              segment.snapshotId(),
              Math.min(mostBytes.getOrDefault(task.taskId(), 0L), state.work().openBytes(segment)),
              Long::sum);
        }
      }
    }
    Map<SnapshotId, Long> done = new LinkedHashMap<>();
    for (SnapshotId id : target.snapshots()) {
      done.put(id, state.segments().plainBytes(id) + running.getOrDefault(id, 0L));
    }
    if (entry != null) {
      Map<SnapshotId, Long> before = entry.shownDisks;
      done.replaceAll((id, bytes) -> Math.max(bytes, before.getOrDefault(id, 0L)));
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
    Map<TaskId, Long> mostBytes = mostBytes(entry);
    boolean hasEnded = target.state().isEnd();
    long bytes = hasEnded ? journaled : bytesDone(state, target, entry, mostBytes);
    // Never show less progress than before, even if the journal records fewer bytes for an ended
    // target than this coordinator has already shown.
    if (bytes > 0 && !hasEnded) {
      entry = entries.computeIfAbsent(target.id(), key -> new Entry());
      bytes = shown(entry, target.round(), bytes);
    } else if (entry != null) {
      bytes = shown(entry, target.round(), bytes);
    }
    int percent = percent(bytes, total);
    if (entry == null || !(target.state() instanceof TargetState.Creating)) {
      return new TargetProgress(percent, total, bytes, Optional.empty(), Optional.empty());
    }
    EtaEstimator estimator = new EtaEstimator(now);
    entry.tracks.values().forEach(track -> track.addGains(estimator));
    // Estimate the remaining time from the running attempts, not from the displayed progress,
    // because some work is repeated after a pause or a crash.
    Map<TaskId, Long> living = livingBytes(entry);
    long left = total - bytesDone(state, target, entry, living);
    return new TargetProgress(
        percent, total, bytes, estimator.bytesPerSecond(), estimator.secondsFor(left));
  }

  /**
   * Sums the finished and the reported bytes. An upload has no tasks, so its agent reports each
   * segment under a made-up task id.
   */
  private static long bytesDone(
      ClusterState state, TargetCopy target, @Nullable Entry entry, Map<TaskId, Long> reported) {
    long bytes = state.work().bytesDone(target, task -> reported.getOrDefault(task, 0L));
    if (entry == null || !target.imported()) {
      return bytes;
    }
    Map<TaskId, Long> unfinished = new HashMap<>(reported);
    entry.tracks.values().stream()
        .filter(AttemptProgress::hasEnded)
        .map(AttemptProgress::taskId)
        .forEach(unfinished::remove);
    for (long more : unfinished.values()) {
      bytes += Math.max(0, Math.min(more, target.bytesTotal() - bytes));
    }
    return bytes;
  }

  /**
   * Whether an upload's client has probably gone, because its reports or its progress have stopped.
   * The result is only shown to users, and does not end the import.
   */
  public synchronized boolean isAbandoned(TargetCopy upload, Instant now) {
    @Nullable Entry entry = entries.get(upload.id());
    Instant closed = now.minus(UPLOAD_CLOSED);
    return upload.state().since().isBefore(closed)
        && (entry == null
            || entry.heardAt.isBefore(closed)
            || entry.movedAt.isBefore(now.minus(UPLOAD_STUCK)));
  }

  /**
   * Whether a retry of the task is still catching up: it has not yet copied more bytes than an
   * earlier attempt had.
   */
  public synchronized boolean repeats(AgentTask task) {
    @Nullable Entry entry = entries.get(task.targetId());
    if (entry == null) {
      return false;
    }
    List<AttemptProgress> tracks =
        entry.tracks.values().stream()
            .filter(track -> track.taskId().equals(task.taskId()))
            .sorted(Comparator.comparingLong(AttemptProgress::mostBytes).reversed())
            .toList();
    return tracks.stream().skip(1).anyMatch(other -> !tracks.get(0).hasPassed(other));
  }

  private static int percent(long bytes, long total) {
    return total == 0 ? 0 : (int) Math.min(ALMOST, Math.floor(100.0 * bytes / total));
  }

  private static long shown(Entry entry, int round, long bytes) {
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
  private static Map<TaskId, Long> mostBytes(@Nullable Entry entry) {
    Map<TaskId, Long> mostBytes = new HashMap<>();
    if (entry != null) {
      entry
          .tracks
          .values()
          .forEach(track -> mostBytes.merge(track.taskId(), track.mostBytes(), Math::max));
    }
    return mostBytes;
  }

  /**
   * Returns the highest byte count of each task's current attempts. Ignores attempts that a later
   * one has replaced, because their bytes are sent again.
   */
  private static Map<TaskId, Long> livingBytes(Entry entry) {
    Map<TaskId, Long> lastReport = new HashMap<>();
    for (AttemptProgress track : entry.tracks.values()) {
      lastReport.merge(track.taskId(), track.lastSecond(), Math::max);
    }
    Map<TaskId, Long> living = new HashMap<>();
    for (AttemptProgress track : entry.tracks.values()) {
      if (track.wasAliveIn(lastReport.getOrDefault(track.taskId(), 0L))) {
        living.merge(track.taskId(), track.mostBytes(), Math::max);
      }
    }
    return living;
  }

  /**
   * Removes data that is no longer needed: attempts without recent reports, and unknown targets.
   * The displayed progress of unfinished targets is kept. The statistics of the last {@value
   * #MAX_ENDED} available targets are kept, too.
   */
  public synchronized void sweep(ClusterState state, Instant now) {
    Instant before = now.minus(SILENCE);
    entries
        .entrySet()
        .removeIf(
            mapping -> {
              Map<AttemptId, AttemptProgress> tracks = mapping.getValue().tracks;
              Optional<TargetCopy> target = state.target(mapping.getKey());
              tracks.values().removeIf(track -> isOver(state, target, track, before));
              if (target.isPresent() && target.get().state() instanceof TargetState.Available) {
                keep(mapping.getKey(), mapping.getValue().trace());
                return true;
              }
              return target.isEmpty() && tracks.isEmpty();
            });
    tracked.clear();
    entries.forEach((id, entry) -> tracked.merge(id.region(), entry.tracks.size(), Integer::sum));
  }

  private void keep(TargetId id, TargetStatistics trace) {
    // Keep the statistics saved when the target ended. Late reports must not replace them with
    // nearly empty ones.
    ended.putIfAbsent(id, trace);
    if (ended.size() > MAX_ENDED) {
      ended.remove(ended.keySet().iterator().next());
    }
  }

  // Whether a silent attempt can be forgotten. It is kept while its task exists, because the bytes
  // of a paused task still count as progress.
  private static boolean isOver(
      ClusterState state, Optional<TargetCopy> target, AttemptProgress track, Instant before) {
    return track.isSilentSince(before)
        && (target.isEmpty() || state.task(track.taskId()).isEmpty());
  }

  synchronized int size() {
    return entries.size();
  }
}
