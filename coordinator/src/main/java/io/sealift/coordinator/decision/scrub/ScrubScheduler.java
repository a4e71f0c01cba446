package io.sealift.coordinator.decision.scrub;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.policy.copy.SharedFiles;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.Scrub;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.api.RegionChange;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.SnapshotVerificationRange;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Schedules each region's scrub as a sequence of short check tasks, called steps. A region runs one
 * step at a time.
 */
public record ScrubScheduler(DecisionContext context) implements Decider {
  private static final long MIN_BYTES_PER_SECOND = 1 << 20;
  private static final Duration MAX_INTERVAL = Duration.ofDays(366);

  /**
   * The intended duration of one scrub task, in seconds. A change of the scrub's rate takes effect
   * with the next task.
   */
  private static final int STEP_SECONDS = 10;

  /** The factor by which a scrub is slowed down while copies are using the region. */
  private static final int BUSY_SLOWDOWN_FACTOR = 8;

  private static final int SEGMENTS_PER_STEP = 64;
  private static final int SNAPSHOTS_PER_STEP = 32;
  private static final int MAX_SKIPPED_PER_STEP = 1_000;

  /**
   * Changes the interval and the rate of a region's scrub.
   *
   * @throws RefusedException with {@code INVALID} if either value is out of range
   */
  public void configure(RegionId region, RegionChange change) {
    Scrub scrub = Scrub.of(state(), region);
    long intervalSeconds = change.scrubEverySeconds().orElse(scrub.everySeconds());
    if (intervalSeconds < 0 || intervalSeconds > MAX_INTERVAL.toSeconds()) {
      throw RefusedException.invalid(
          "scrubEverySeconds", "must be at most %d days".formatted(MAX_INTERVAL.toDays()));
    }
    long rate = change.scrubBytesPerSecond().orElse(scrub.bytesPerSecond());
    if (rate < MIN_BYTES_PER_SECOND) {
      throw RefusedException.invalid("scrubBytesPerSecond", "must be at least 1 MiB per second");
    }
    changes()
        .putIfChanged(
            new Scrub(
                scrub.region(),
                intervalSeconds,
                rate,
                intervalSeconds > 0 ? scrub.pass() : Optional.empty(),
                scrub.last()));
  }

  public void advance(RegionId region) {
    Scrub scrub = Scrub.of(state(), region);
    if (state().openWork().hasScrubTask(scrub)) {
      return;
    }
    if (scrub.pass().isPresent()) {
      startStep(scrub, scrub.pass().get());
    } else if (state().health().dueAt(scrub).filter(due -> isDue(scrub, due)).isPresent()) {
      startNow(region);
      advance(region);
    }
  }

  /**
   * Starts a new scrub of all the region's snapshots, unless the scrub is off or the region is
   * empty.
   */
  public void startNow(RegionId region) {
    Scrub scrub = Scrub.of(state(), region);
    if (scrub.everySeconds() <= 0) {
      return;
    }
    state()
        .health()
        .oldest(region)
        .ifPresent(oldest ->
            changes().put(scrub.at(new Scrub.Pass(now(), Scrub.Position.of(oldest, 0), 0))));
  }

  /**
   * Whether the next scrub pass should start, normally because {@code due} has passed. If a wrong
   * clock has put {@code due} too far ahead, the pass starts unless one ran within the last
   * interval.
   */
  private boolean isDue(Scrub scrub, Instant due) {
    Instant intervalStart = now().minusSeconds(scrub.everySeconds());
    boolean hasRun =
        scrub
            .last()
            .map(Scrub.FinishedPass::startedAt)
            .filter(at -> at.isAfter(intervalStart) && at.isBefore(futureThreshold()))
            .isPresent();
    return !due.isAfter(now())
        || (due.minusSeconds(scrub.everySeconds()).isAfter(futureThreshold()) && !hasRun);
  }

  private Instant futureThreshold() {
    return now().plus(Duration.ofDays(1));
  }

  /**
   * Returns the next snapshot to check. Skips snapshots that were created after this scrub pass
   * began, unless their creation time is in the future because of a wrong clock.
   */
  private Optional<Snapshot> nextSnapshot(
      RegionId region, Scrub.Pass pass, Scrub.Position position) {
    Optional<Snapshot> candidate = state().health().atScrubPosition(region, position);
    return candidate
        .filter(snapshot ->
            snapshot.createdAt().isAfter(pass.startedAt())
                && snapshot.createdAt().isBefore(futureThreshold()))
        .map(newer ->
            state()
                .health()
                .atScrubPosition(
                    region, new Scrub.Position(futureThreshold(), newer.snapshotId(), 0)))
        .orElse(candidate);
  }

  private void startStep(Scrub scrub, Scrub.Pass pass) {
    long rate = rate(scrub);
    List<SnapshotVerificationRange> checks = new ArrayList<>();
    Scrub.Position position = pass.next();
    long bytes = 0;
    int segments = 0;
    int skipped = 0;
    while (bytes / STEP_SECONDS < rate
        && segments < SEGMENTS_PER_STEP
        && checks.size() < SNAPSHOTS_PER_STEP
        && skipped < MAX_SKIPPED_PER_STEP) {
      Optional<Snapshot> candidate = nextSnapshot(scrub.region(), pass, position);
      if (candidate.isEmpty()) {
        break;
      }
      Snapshot snapshot = candidate.get();
      int end = snapshot.geometry().segmentCount();
      if (!IntegrityCheckDecider.isReadable(state(), snapshot)) {
        skipped++;
      } else if (snapshot.damage().isPresent()) {
        // A damaged snapshot is checked in one step, because only a check of all its files can
        // clear the damage.
        checks.add(snapshot.fullVerificationRange().orElseThrow());
        bytes += snapshot.committed().orElseThrow().plainBytes();
      } else {
        CommittedSnapshot committed = snapshot.committed().orElseThrow();
        int first = snapshot.snapshotId().equals(position.snapshotId()) ? position.segment() : 0;
        BitSet dataSegments = committed.segments();
        long bytesPerSegment = committed.plainBytes() / Math.max(1, dataSegments.cardinality());
        int segment = dataSegments.nextSetBit(first);
        for (;
            segment >= 0 && bytes / STEP_SECONDS < rate && segments < SEGMENTS_PER_STEP;
            segments++) {
          bytes += bytesPerSegment;
          segment = dataSegments.nextSetBit(segment + 1);
        }
        end = segment < 0 ? end : segment;
        checks.add(
            SnapshotVerificationRange.of(committed, snapshot.digest(), first, end)
                .after(new SharedFiles(state()).checkedBefore(snapshot)));
      }
      position = Scrub.Position.of(snapshot, end);
    }
    Scrub.Pass reached = new Scrub.Pass(pass.startedAt(), position, pass.unchecked() + skipped);
    if (!checks.isEmpty()) {
      lifecycle()
          .startTask(
              new TargetId(SnapshotVerificationRange.SCRUB_JOB_ID, scrub.region()),
              new AgentTask.Check(checks, Optional.of(rate), Optional.of(reached)));
    } else {
      changes()
          .put(skipped == MAX_SKIPPED_PER_STEP ? scrub.at(reached) : scrub.ended(reached, now()));
    }
  }

  private long rate(Scrub scrub) {
    return state().references().isBusy(scrub.region())
        ? Math.max(MIN_BYTES_PER_SECOND, scrub.bytesPerSecond() / BUSY_SLOWDOWN_FACTOR)
        : scrub.bytesPerSecond();
  }

  /**
   * Saves the scrub's progress after one of its check tasks has ended, unless the scrub was turned
   * off meanwhile.
   */
  void stepEnded(RegionId region, Scrub.Pass reached) {
    Scrub scrub = Scrub.of(state(), region);
    if (scrub.pass().filter(pass -> pass.startedAt().equals(reached.startedAt())).isPresent()) {
      changes().put(scrub.at(reached));
    }
  }
}
