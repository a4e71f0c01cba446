package io.sealift.coordinator.engine;

import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.progress.TargetProgress;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.IdSource;
import io.sealift.protocol.message.JobEventMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Reports the progress of running targets as events, at a bounded rate. These events change no
 * state, so they add no record to the journal. Confined to the engine's thread.
 */
final class ProgressEventEmitter {
  private static final Duration ROUND_INTERVAL = Duration.ofSeconds(1);

  /**
   * The time after which a slow copy gets another progress event, even if its percentage has not
   * changed.
   */
  private static final Duration MAX_EVENT_GAP = Duration.ofSeconds(30);

  private static final int MAX_EVENTS_PER_ROUND = 100;

  private record ReportedProgress(int percent, long bytesDone, Instant at) {
    static final ReportedProgress NOTHING = new ReportedProgress(-1, -1, Instant.EPOCH);

    boolean isOutdatedBy(TargetProgress progress, Instant time) {
      return progress.percent() != percent
          || (progress.bytesDone() != bytesDone && !time.isBefore(at.plus(MAX_EVENT_GAP)));
    }
  }

  private final UserEventRouter.ProgressSource source;
  private final IdSource ids;
  private final Map<TargetId, ReportedProgress> reported = new HashMap<>();
  private Instant lastRound = Instant.EPOCH;

  ProgressEventEmitter(UserEventRouter.ProgressSource source, IdSource ids) {
    this.source = source;
    this.ids = ids;
  }

  /** Adds the events that are due. The targets that have waited the longest come first. */
  void addTo(BatchChanges changes, Instant now) {
    // Emit at most once per ROUND. abs() is needed because the engine's clock can resume at an
    // earlier time when this coordinator becomes the owner again.
    if (Duration.between(lastRound, changes.time()).abs().compareTo(ROUND_INTERVAL) < 0) {
      return;
    }
    lastRound = changes.time();
    List<TargetCopy> running =
        changes.state().openWork().openTargets().stream()
            .filter(target -> target.state() instanceof TargetState.Creating)
            .sorted(Comparator.comparing(target -> lastReported(target).at()))
            .toList();
    reported.keySet().retainAll(running.stream().map(TargetCopy::id).collect(Collectors.toSet()));
    int remainingEvents = MAX_EVENTS_PER_ROUND;
    for (int i = 0; i < running.size() && remainingEvents > 0; i++) {
      TargetCopy target = running.get(i);
      TargetProgress progress = source.of(changes.state(), target, now);
      if (lastReported(target).isOutdatedBy(progress, lastRound)) {
        reported.put(
            target.id(), new ReportedProgress(progress.percent(), progress.bytesDone(), lastRound));
        changes.emit(event(target, progress, now));
        remainingEvents--;
      }
    }
  }

  private ReportedProgress lastReported(TargetCopy target) {
    return reported.getOrDefault(target.id(), ReportedProgress.NOTHING);
  }

  private JobEventMessage event(TargetCopy target, TargetProgress progress, Instant now) {
    Map<String, Object> data = new HashMap<>();
    data.put("jobId", target.jobId().value());
    data.put("account", target.account().value());
    data.put("region", target.region().value());
    data.put("percent", progress.percent());
    data.put("bytesDone", progress.bytesDone());
    data.put("bytesTotal", progress.bytesTotal());
    progress.bytesPerSecond().ifPresent(rate -> data.put("bytesPerSecond", rate));
    progress.etaSeconds().ifPresent(seconds -> data.put("etaSeconds", seconds));
    return JobEventMessage.of(
        "e-" + ids.next(), JobEventMessage.PROGRESS_TYPE, target.jobId().value(), now, data);
  }
}
