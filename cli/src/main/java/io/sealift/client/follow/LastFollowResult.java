package io.sealift.client.follow;

import io.sealift.client.ClientStateFileCodec;
import io.sealift.client.RestFailure;
import io.sealift.client.report.UserMessages;
import io.sealift.model.release.ProgramRelease;
import io.sealift.protocol.api.HostReportApi.HostReport;
import io.sealift.runtime.schedule.Backoff;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The result of the last {@code image follow} run for one subscription, saved in its cache
 * directory.
 *
 * @param wanted identifies the region's latest version by number, digest and newest coordinator
 *     decision; absent if the site gave no answer
 * @param failures how many consecutive runs for that version have failed, or could not remove an
 *     old template
 * @param byTimer false if a user has typed the command, or if the run ended before its pass
 * @param reportedAt when the head office has last got this result; absent if it has not
 */
public record LastFollowResult(
    HostReport report,
    Instant at,
    Optional<String> wanted,
    int failures,
    boolean byTimer,
    Optional<Instant> reportedAt) {
  private static final String FILE = "last.json";

  /** How often an unchanged result is reported again; rarely, because the link may be metered. */
  private static final Duration REPORT_INTERVAL = Duration.ofHours(1);

  /** Sends a host's result to the head office. */
  public interface Reporter {
    void report(HostReport report) throws IOException, InterruptedException;
  }

  /** Reads the last pass's result. Empty if the file is missing or damaged. */
  public static Optional<LastFollowResult> read(Path directory) {
    return ClientStateFileCodec.file(directory.resolve(FILE), LastFollowResult.class).readOrEmpty();
  }

  /**
   * Creates the result of the {@code image follow} run that has just ended. It continues the
   * failure count of {@code last}, unless the wanted version has changed or the user started this
   * run by hand.
   */
  public static LastFollowResult after(
      Optional<LastFollowResult> last,
      HostReport report,
      Instant now,
      Optional<String> wanted,
      boolean hasFailed,
      boolean byTimer) {
    Optional<LastFollowResult> sameVersionResult =
        last.filter(result -> result.wanted.equals(wanted));
    int previousFailures =
        byTimer ? sameVersionResult.map(LastFollowResult::failures).orElse(0) : 0;
    Optional<Instant> reportedAt =
        sameVersionResult
            .filter(result -> normalize(result.report).equals(normalize(report)))
            .flatMap(LastFollowResult::reportedAt);
    return new LastFollowResult(
        report, now, wanted, hasFailed ? previousFailures + 1 : 0, byTimer, reportedAt);
  }

  /**
   * Strips ids and amounts from a report's error, so that repetitions of one error compare equal.
   */
  private static HostReport normalize(HostReport report) {
    return new HostReport(
        report.image(),
        report.region(),
        report.host(),
        report.entry(),
        report.hasTimer(),
        report.version(),
        report.error().map(text -> text.replaceAll("[\\w.-]*\\d[\\w.-]*( ([KMGT]i)?B)?", "")),
        report.program());
  }

  /**
   * Returns the remaining backoff after a failed update. The backoff ends early if an image version
   * is released or rolled back, Sealift is upgraded, or the clock is set back.
   *
   * @param currentVersionKey identifies the site's current latest version, in the form of {@link
   *     #wanted}
   */
  public Optional<Duration> remainingBackoff(Optional<String> currentVersionKey, Instant now) {
    Duration remaining = Duration.between(now, at.plus(Backoff.FOLLOW.delayAfter(failures)));
    return failures > 0
            && report.program().equals(Optional.of(ProgramRelease.CURRENT))
            && wanted.equals(currentVersionKey)
            && !now.isBefore(at)
            && !remaining.isNegative()
        ? Optional.of(remaining)
        : Optional.empty();
  }

  /**
   * Saves this result, and sends it to the head office if it has changed or was last sent an hour
   * ago. A failure is only a warning, because the next run retries.
   */
  public void saveAndReport(Path directory, Reporter reporter, Instant now, UserMessages messages)
      throws InterruptedException {
    reportIfDue(reporter, now, messages).save(directory, messages);
  }

  /**
   * Sends this result as {@link #saveAndReport} does, and returns it with the time of its last
   * report.
   */
  public LastFollowResult reportIfDue(Reporter reporter, Instant now, UserMessages messages)
      throws InterruptedException {
    Optional<Instant> lastReportedAt = reportedAt;
    try {
      if (lastReportedAt
          .filter(time -> Duration.between(time, now).abs().compareTo(REPORT_INTERVAL) < 0)
          .isEmpty()) {
        reporter.report(report);
        lastReportedAt = Optional.of(now);
      }
    } catch (IOException e) {
      if (e instanceof RestFailure refusal
          && refusal.isNotFound()
          && report.version().isEmpty()
          && report.error().isEmpty()) {
        lastReportedAt = Optional.of(now); // The head office keeps no reports about a deleted name.
      } else {
        messages.warn("the head office gets this result later: " + e.getMessage());
      }
    }
    return new LastFollowResult(report, at, wanted, failures, byTimer, lastReportedAt);
  }

  /** Deletes the last result, so that the directory's entry counts as inactive. */
  public static void delete(Path directory) throws IOException {
    Files.deleteIfExists(directory.resolve(FILE));
  }

  /** Saves this result without a report. A failure is only a warning. */
  public void save(Path directory, UserMessages messages) {
    try {
      ClientStateFileCodec.file(directory.resolve(FILE), LastFollowResult.class).update(this);
    } catch (IOException e) {
      messages.warn("cannot save this result: " + e.getMessage());
    }
  }
}
