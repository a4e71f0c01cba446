package io.sealift.agent.diagnosis;

import io.sealift.operations.doctor.NetworkChecks;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.OfflinePeriod;
import io.sealift.protocol.message.OfflinePeriod.Cause;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.runtime.file.StateFile;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * The diagnostic state that an agent saves for its next start and for {@code sealift doctor}. The
 * file has no secret, and may be deleted.
 *
 * @param aliveAt updated each minute, so it gives the approximate time of a crash
 * @param failure why the agent could not continue
 * @param reportedFailure the last failure sent to the head office, so that a restart loop reports
 *     it only once
 * @param answered the id of the last diagnosis request that was answered
 * @param sources the agents of other regions to which the network check connects
 */
@RecordBuilder
public record DiagnosticState(
    String bootId,
    long pid,
    Instant aliveAt,
    boolean hasEnded,
    Optional<UntrustedText> failure,
    Optional<UntrustedText> reportedFailure,
    long answered,
    List<NetworkChecks.AgentAddress> sources,
    List<OfflinePeriod> absences,
    List<UntrustedText> log)
    implements DiagnosticStateBuilder.With {

  /** Reads the saved state. Returns empty if the file is missing or damaged. */
  public static Optional<DiagnosticState> read(Path file) {
    return StateFile.of(file, DiagnosticState.class).readOrEmpty();
  }

  static DiagnosticState initial(String currentBootId, Instant now) {
    return new DiagnosticState(
        currentBootId,
        ProcessHandle.current().pid(),
        now,
        false,
        Optional.empty(),
        Optional.empty(),
        0,
        List.of(),
        List.of(),
        List.of());
  }

  /**
   * Returns the state for a newly started agent, with the time since {@code aliveAt} recorded as
   * downtime.
   *
   * @param isWritable whether the state file can be written. If not, the last process might have
   *     failed to record how it ended, so the downtime's cause is {@code UNKNOWN}
   */
  DiagnosticState restarted(String currentBootId, Instant now, boolean isWritable) {
    return initial(currentBootId, now)
        .withReportedFailure(reportedFailure)
        .withAnswered(answered)
        .withSources(sources)
        .withAbsences(absences)
        .withLog(log)
        .withOfflinePeriod(
            new OfflinePeriod(
                isWritable ? downtimeCause(currentBootId) : Cause.UNKNOWN, aliveAt, now, failure));
  }

  private Cause downtimeCause(String currentBootId) {
    if (failure.isPresent()) {
      return Cause.FAILED;
    }
    if (bootId.equals(currentBootId)) {
      return hasEnded ? Cause.STOPPED : Cause.CRASHED;
    }
    return hasEnded ? Cause.SHUT_DOWN : Cause.POWER_LOST;
  }

  /**
   * Returns this state with a period of downtime added, or merged into the last period if it
   * continues that one. Consecutive failed starts form one period.
   */
  DiagnosticState withOfflinePeriod(OfflinePeriod period) {
    Deque<OfflinePeriod> periods = new ArrayDeque<>(absences);
    OfflinePeriod last = periods.peekLast();
    boolean continues =
        last != null
            && last.cause() == period.cause()
            && (last.from().equals(period.from())
                || (last.cause() == Cause.FAILED
                    && last.until().plusSeconds(60).isAfter(period.from())));
    Instant from = continues ? periods.removeLast().from() : period.from();
    periods.add(new OfflinePeriod(period.cause(), from, period.until(), period.detail()));
    return withAbsences(
        periods.stream()
            .skip(Math.max(0, periods.size() - AgentMessage.SiteDiagnosed.MAX_ABSENCES))
            .toList());
  }

  /** Whether another process still writes this state's file. */
  boolean isOwnedByOtherProcess(String currentBootId) {
    return !hasEnded
        && bootId.equals(currentBootId)
        && pid != ProcessHandle.current().pid()
        && ProcessHandle.of(pid).isPresent();
  }

  /** Returns the newest log lines that together have at most this many characters. */
  static List<UntrustedText> tail(List<UntrustedText> lines, int maxCharacters) {
    int first = lines.size();
    int remainingCharacters = maxCharacters;
    while (first > 0
        && lines.size() - first < AgentMessage.SiteDiagnosed.MAX_LINES
        && lines.get(first - 1).text().length() <= remainingCharacters) {
      first--;
      remainingCharacters -= lines.get(first).text().length();
    }
    return List.copyOf(lines.subList(first, lines.size()));
  }
}
