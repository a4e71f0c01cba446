package io.sealift.cli.terminal;

import io.sealift.client.report.ProgressDisplay;
import io.sealift.client.report.QuantityFormat;
import io.sealift.protocol.message.TextSanitizer;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Prints progress as plain lines, for logs. A task that ends within ten seconds prints none,
 * because its command prints the result. A longer one prints a line each time its running time has
 * doubled, at each change of state, and at its end.
 */
public final class LineProgressDisplay implements ProgressDisplay {
  private static final Duration SHORTEST = Duration.ofSeconds(10);

  /** The longest gap between lines, because some CI systems kill a job after ten silent minutes. */
  private static final Duration LONGEST = Duration.ofMinutes(5);

  private final Map<String, PrintedProgress> shown = new LinkedHashMap<>();
  private final PrintWriter out;
  private final InstantSource clock;

  /**
   * Writes to {@code out}.
   *
   * @param clock a clock that does not jump
   */
  public LineProgressDisplay(PrintWriter out, InstantSource clock) {
    this.out = out;
    this.clock = clock;
  }

  @Override
  public void report(String work, String state, long bytesDone, long bytesTotal) {
    Instant now = clock.instant();
    PrintedProgress last = shown.get(work);
    boolean complete = bytesDone == bytesTotal;
    if (last == null) {
      shown.put(work, new PrintedProgress(state, now, now, bytesDone, complete));
      return;
    }
    if (!last.isOutdatedBy(state, bytesDone, complete, now)) {
      return;
    }
    shown.put(work, new PrintedProgress(state, last.since, now, bytesDone, complete));
    String rate = "";
    // Omit the rate at 100 %, because the command then prints the overall rate.
    if (!complete && bytesDone > last.bytesDone) {
      long bytesPerSecond = perSecond(bytesDone - last.bytesDone, Duration.between(last.at, now));
      rate =
          bytesTotal == 0
              ? "  %s  %s/s"
                  .formatted(QuantityFormat.bytes(bytesDone), QuantityFormat.bytes(bytesPerSecond))
              : "  %s/s  %s left"
                  .formatted(
                      QuantityFormat.bytes(bytesPerSecond),
                      QuantityFormat.duration((bytesTotal - bytesDone) / bytesPerSecond));
    }
    print(work, state, bytesDone, bytesTotal, rate);
  }

  @Override
  public void summarize(String work, String text) {
    Instant now = clock.instant();
    PrintedProgress last =
        shown.computeIfAbsent(work, any -> new PrintedProgress("", now, now, 0, false));
    if (last.isOutdatedBy("", 0, false, now)) {
      shown.put(work, new PrintedProgress("", last.since, now, 0, false));
      print(work, text, 0, 0, "");
    }
  }

  private void print(String work, String state, long bytesDone, long bytesTotal, String rate) {
    StringBuilder line = new StringBuilder(work).append(": ").append(DisplayText.constant(state));
    if (bytesTotal > 0) {
      line.append("  ").append(100 * bytesDone / bytesTotal).append("%  ");
      line.append(QuantityFormat.bytes(bytesDone))
          .append(" of ")
          .append(QuantityFormat.bytes(bytesTotal));
    }
    out.println(TextSanitizer.printable(line.append(rate).toString()));
    out.flush();
  }

  private static long perSecond(long bytes, Duration elapsed) {
    return Math.max(1, bytes * 1000 / Math.max(1, elapsed.toMillis()));
  }

  @Override
  public void close() {
    out.flush();
  }

  /**
   * The last printed progress of a task, or its initial progress if none was printed yet. {@code
   * since} is the task's start time.
   */
  private record PrintedProgress(
      String state, Instant since, Instant at, long bytesDone, boolean complete) {
    boolean isOutdatedBy(String newState, long newBytes, boolean isComplete, Instant now) {
      Duration age = Duration.between(since, at);
      if (age.isZero()) {
        return !now.isBefore(since.plus(SHORTEST)) && !(isComplete && newBytes > 0);
      }
      Instant next = at.plus(age.compareTo(LONGEST) > 0 ? LONGEST : age);
      return !newState.equals(state) || (isComplete ? !complete : !now.isBefore(next));
    }
  }
}
