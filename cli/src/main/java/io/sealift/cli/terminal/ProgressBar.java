package io.sealift.cli.terminal;

import io.sealift.client.report.QuantityFormat;
import java.time.Duration;

/** The progress of one task, as one line of a terminal. */
final class ProgressBar {
  private static final long RATE_PERIOD_NANOS = Duration.ofSeconds(5).toNanos();
  private static final int RATE_COLUMNS = 14;
  private static final int TIME_COLUMNS = 28;
  private static final int MIN_BAR_COLUMNS = 7;
  private static final int MAX_BAR_COLUMNS = 50;

  private final String name;
  private final long startedAt;
  private final long bytesAtStart;
  private String state = "";
  private long bytesDone;
  private long bytesTotal;
  private long changedAt;

  // The transfer rate is averaged over the last 5 to 10 seconds, using two progress samples.
  private long sampleAt;
  private long sampleBytes;
  private long nextSampleAt;
  private long nextSampleBytes;

  ProgressBar(String name, long now, long bytesDone) {
    this.name = name;
    this.startedAt = now;
    this.bytesAtStart = bytesDone;
    this.changedAt = now;
    this.sampleAt = now;
    this.sampleBytes = bytesDone;
    this.nextSampleAt = now;
    this.nextSampleBytes = bytesDone;
  }

  int nameColumns() {
    return name.length();
  }

  /** Records progress. Within one state, the bar never moves backwards, even if work is retried. */
  void update(String newState, long newDone, long total, long now) {
    boolean sameState = newState.equals(state);
    long done = sameState ? Math.max(bytesDone, newDone) : newDone;
    if (done != bytesDone || !sameState) {
      changedAt = now;
    }
    state = newState;
    bytesDone = done;
    bytesTotal = total;
    if (now - nextSampleAt >= RATE_PERIOD_NANOS) {
      sampleAt = nextSampleAt;
      sampleBytes = nextSampleBytes;
      nextSampleAt = now;
      nextSampleBytes = done;
    }
  }

  /**
   * Renders the bar as a line of at most {@code columns} characters, with the name padded to {@code
   * nameWidth}.
   */
  String line(int nameWidth, int columns, long now) {
    String prefix =
        "%s%s  "
            .formatted(
                TerminalWidth.truncate(name, nameWidth),
                " ".repeat(Math.max(0, nameWidth - name.length())));
    return TerminalWidth.truncate(
        prefix
            + (isTransferring() ? renderTransfer(columns - prefix.length(), now) : renderState()),
        columns);
  }

  private boolean isTransferring() {
    boolean isTransferState =
        state.equals("CREATING") || state.equals("sending") || state.equals("receiving");
    return isTransferState && bytesTotal > 0;
  }

  private String renderState() {
    String stateText = DisplayText.constant(state);
    if (state.equals("AVAILABLE")) {
      String totals =
          bytesDone > bytesAtStart
              ? "  " + formatOverallRate() + "  " + formatElapsed(changedAt)
              : "";
      return stateText + "  " + QuantityFormat.bytes(bytesTotal) + totals;
    }
    if (bytesDone > 0 && bytesTotal == 0) {
      return "%s %s %s"
          .formatted(
              stateText,
              QuantityFormat.bytes(bytesDone),
              formatRate(changedAt, sampleAt, sampleBytes));
    }
    return bytesDone > 0 ? percent() + "%  " + stateText : stateText;
  }

  private String renderTransfer(int columns, long now) {
    boolean complete = bytesDone >= bytesTotal;
    // Omit the rate at 100 %, because the command then prints the overall rate.
    String rate = complete ? "" : formatRate(now, sampleAt, sampleBytes);
    String time = complete ? formatElapsed(changedAt) : formatElapsed(now) + formatTimeLeft(now);
    int freeColumns = columns - 6 - RATE_COLUMNS - TIME_COLUMNS - 1;
    String bar =
        freeColumns < MIN_BAR_COLUMNS
            ? ""
            : renderBar(Math.min(freeColumns, MAX_BAR_COLUMNS)) + " ";
    String gap = " ".repeat(Math.max(2, RATE_COLUMNS - rate.length()));
    return "%s%3d%%  %s%s%s".formatted(bar, percent(), rate, gap, time);
  }

  private String renderBar(int columns) {
    int innerColumns = columns - 2;
    int filled = (int) (innerColumns * percent() / 100);
    String head = filled == 0 || filled == innerColumns ? "" : ">";
    return "["
        + "=".repeat(filled - head.length())
        + head
        + " ".repeat(innerColumns - filled)
        + "]";
  }

  private long percent() {
    return Math.min(100, (long) (100.0 * bytesDone / bytesTotal));
  }

  private String formatElapsed(long now) {
    return QuantityFormat.duration(Duration.ofNanos(now - startedAt).toSeconds());
  }

  /**
   * Formats the transfer rate between two {@link System#nanoTime} values. Empty if no bytes were
   * transferred.
   *
   * @param startBytes how many bytes were done at the time {@code since}
   */
  private String formatRate(long now, long since, long startBytes) {
    return bytesDone > startBytes && now > since
        ? QuantityFormat.rate(bytesDone - startBytes, Duration.ofNanos(now - since))
        : "";
  }

  private String formatOverallRate() {
    return formatRate(changedAt, startedAt, bytesAtStart);
  }

  private String formatTimeLeft(long now) {
    if (bytesDone <= sampleBytes || now <= sampleAt) {
      return "";
    }
    double secondsPerByte = (now - sampleAt) / 1e9 / (bytesDone - sampleBytes);
    return ", "
        + QuantityFormat.duration(Math.round((bytesTotal - bytesDone) * secondsPerByte))
        + " left";
  }
}
