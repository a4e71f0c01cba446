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
  private static final Duration INITIAL_DELAY = Duration.ofSeconds(10);

  /** The longest gap between lines, because some CI systems kill a job after ten silent minutes. */
  private static final Duration MAX_INTERVAL = Duration.ofMinutes(5);

  private final Map<String, PrintedProgress> lastPrintedByTask = new LinkedHashMap<>();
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
  public void report(String task, String state, long bytesDone, long bytesTotal) {
    Instant now = clock.instant();
    PrintedProgress last = lastPrintedByTask.get(task);
    boolean complete = bytesDone == bytesTotal;
    if (last == null) {
      lastPrintedByTask.put(task, new PrintedProgress(state, now, now, bytesDone, complete));
      return;
    }
    if (!last.isOutdatedBy(state, bytesDone, complete, now)) {
      return;
    }
    lastPrintedByTask.put(
        task, new PrintedProgress(state, last.startedAt, now, bytesDone, complete));
    String rate = "";
    // Omit the rate at 100 %, because the command then prints the overall rate.
    if (!complete && bytesDone > last.bytesDone) {
      long bytesPerSecond =
          perSecond(bytesDone - last.bytesDone, Duration.between(last.printedAt, now));
      rate =
          bytesTotal == 0
              ? "  %s  %s/s"
                  .formatted(QuantityFormat.bytes(bytesDone), QuantityFormat.bytes(bytesPerSecond))
              : "  %s/s  %s left"
                  .formatted(
                      QuantityFormat.bytes(bytesPerSecond),
                      QuantityFormat.duration((bytesTotal - bytesDone) / bytesPerSecond));
    }
    print(task, state, bytesDone, bytesTotal, rate);
  }

  @Override
  public void summarize(String task, String text) {
    Instant now = clock.instant();
    PrintedProgress last =
        lastPrintedByTask.computeIfAbsent(task, key -> new PrintedProgress("", now, now, 0, false));
    if (last.isOutdatedBy("", 0, false, now)) {
      lastPrintedByTask.put(task, new PrintedProgress("", last.startedAt, now, 0, false));
      print(task, text, 0, 0, "");
    }
  }

  private void print(String task, String state, long bytesDone, long bytesTotal, String rate) {
    StringBuilder line = new StringBuilder(task).append(": ").append(DisplayText.constant(state));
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
      String state, Instant startedAt, Instant printedAt, long bytesDone, boolean complete) {
    boolean isOutdatedBy(String newState, long newBytes, boolean isComplete, Instant now) {
      Duration age = Duration.between(startedAt, printedAt);
      if (age.isZero()) {
        return !now.isBefore(startedAt.plus(INITIAL_DELAY)) && !(isComplete && newBytes > 0);
      }
      Instant nextPrintAt = printedAt.plus(age.compareTo(MAX_INTERVAL) > 0 ? MAX_INTERVAL : age);
      return !newState.equals(state) || (isComplete ? !complete : !now.isBefore(nextPrintAt));
    }
  }
}
