package io.sealift.coordinator.decision.scrub;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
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
  private static final Duration MAX_EVERY = Duration.ofDays(366);

  /**
   * The intended duration of one scrub task, in seconds. A change of the scrub's rate takes effect
   * with the next task.
   */
  private static final int STEP_SECONDS = 10;

  /** The factor by which a scrub is slowed down while copies are using the region. */
  private static final int BEHIND_COPIES = 8;

  private static final int SEGMENTS_PER_STEP = 64;
  private static final int SNAPSHOTS_PER_STEP = 32;
  private static final int SKIPPED_PER_STEP = 1_000;

  /**
   * Changes the interval and the rate of a region's scrub.
   *
   * @throws RefusedException with {@code INVALID} if either value is out of range
   */
  public void set(RegionId region, RegionChange wanted) {
    Scrub scrub = Scrub.of(state(), region);
    long every = wanted.scrubEverySeconds().orElse(scrub.everySeconds());
    if (every < 0 || every > MAX_EVERY.toSeconds()) {
      throw RefusedException.invalid(
          "scrubEverySeconds", "must be at most %d days".formatted(MAX_EVERY.toDays()));
    }
    long rate = wanted.scrubBytesPerSecond().orElse(scrub.bytesPerSecond());
    if (rate < MIN_BYTES_PER_SECOND) {
      throw RefusedException.invalid("scrubBytesPerSecond", "must be at least 1 MiB per second");
    }
    changes()
        .putIfChanged(
            new Scrub(
                scrub.region(),
                every,
                rate,
                every > 0 ? scrub.pass() : Optional.empty(),
                scrub.last()));
  }

  public void advance(RegionId region) {
    Scrub scrub = Scrub.of(state(), region);
    if (state().work().hasStep(scrub)) {
      return;
    }
    if (scrub.pass().isPresent()) {
      step(scrub, scrub.pass().get());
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
        .ifPresent(
            oldest ->
                changes().put(scrub.at(new Scrub.Pass(now(), Scrub.Position.of(oldest, 0), 0))));
  }

  /**
   * Whether the next scrub pass should start, normally because {@code due} has passed. If a wrong
   * clock has put {@code due} too far ahead, the pass starts unless one ran within the last
   * interval.
   */
  private boolean isDue(Scrub scrub, Instant due) {
    Instant recent = now().minusSeconds(scrub.everySeconds());
    boolean hasRun =
        scrub
            .last()
            .map(Scrub.FinishedPass::startedAt)
            .filter(at -> at.isAfter(recent) && at.isBefore(future()))
            .isPresent();
    return !due.isAfter(now())
        || (due.minusSeconds(scrub.everySeconds()).isAfter(future()) && !hasRun);
  }

  private Instant future() {
    return now().plus(Duration.ofDays(1));
  }

  /**
   * Returns the next snapshot to check. Skips snapshots that were created after this scrub pass
   * began, unless their creation time is in the future because of a wrong clock.
   */
  private Optional<Snapshot> next(RegionId region, Scrub.Pass pass, Scrub.Position position) {
    Optional<Snapshot> found = state().health().at(region, position);
    return found
        .filter(
            next ->
                next.createdAt().isAfter(pass.startedAt()) && next.createdAt().isBefore(future()))
        .map(
            newer ->
                state().health().at(region, new Scrub.Position(future(), newer.snapshotId(), 0)))
        .orElse(found);
  }

  private void step(Scrub scrub, Scrub.Pass from) {
    long rate = rate(scrub);
    List<SnapshotVerificationRange> checks = new ArrayList<>();
    Scrub.Position next = from.next();
    long bytes = 0;
    int segments = 0;
    int skipped = 0;
    while (bytes / STEP_SECONDS < rate
        && segments < SEGMENTS_PER_STEP
        && checks.size() < SNAPSHOTS_PER_STEP
        && skipped < SKIPPED_PER_STEP) {
      Optional<Snapshot> found = next(scrub.region(), from, next);
      if (found.isEmpty()) {
        break;
      }
      Snapshot snapshot = found.get();
      int end = snapshot.geometry().segmentCount();
      if (!IntegrityCheckDecider.isReadable(state(), snapshot)) {
        skipped++;
      } else if (snapshot.damage().isPresent()) {
        // A damaged snapshot is checked in one step, because only a check of all its files can
        // clear the damage.
        checks.add(snapshot.wholeCheck().orElseThrow());
        bytes += snapshot.committed().orElseThrow().plainBytes();
      } else {
        CommittedSnapshot committed = snapshot.committed().orElseThrow();
        int first = snapshot.snapshotId().equals(next.snapshotId()) ? next.segment() : 0;
        BitSet data = committed.segments();
        long each = committed.plainBytes() / Math.max(1, data.cardinality());
        int segment = data.nextSetBit(first);
        for (;
            segment >= 0 && bytes / STEP_SECONDS < rate && segments < SEGMENTS_PER_STEP;
            segments++) {
          bytes += each;
          segment = data.nextSetBit(segment + 1);
        }
        end = segment < 0 ? end : segment;
        checks.add(SnapshotVerificationRange.of(committed, snapshot.digest(), first, end));
      }
      next = Scrub.Position.of(snapshot, end);
    }
    Scrub.Pass reached = new Scrub.Pass(from.startedAt(), next, from.unchecked() + skipped);
    if (!checks.isEmpty()) {
      lifecycle()
          .startTask(
              new TargetId(SnapshotVerificationRange.SCRUB, scrub.region()),
              new AgentTask.Check(checks, Optional.of(rate), Optional.of(reached)));
    } else {
      changes().put(skipped == SKIPPED_PER_STEP ? scrub.at(reached) : scrub.ended(reached, now()));
    }
  }

  private long rate(Scrub scrub) {
    return state().references().isBusy(scrub.region())
        ? Math.max(MIN_BYTES_PER_SECOND, scrub.bytesPerSecond() / BEHIND_COPIES)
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
