package io.sealift.cli.terminal;

import io.sealift.client.report.QuantityFormat;
import java.time.Duration;

/** The progress of one task, as one line of a terminal. */
final class ProgressBar {
  private static final long RATE_PERIOD_NANOS = Duration.ofSeconds(5).toNanos();
  private static final int RATE_COLUMNS = 14;
  private static final int TIME_COLUMNS = 28;
  private static final int LEAST_BAR_COLUMNS = 7;
  private static final int MOST_BAR_COLUMNS = 50;

  private final String name;
  private final long startedAt;
  private final long bytesAtStart;
  private String state = "";
  private long bytesDone;
  private long bytesTotal;
  private long changedAt;

  // The transfer rate is averaged over the last 5 to 10 seconds, using two progress samples.
  private long markAt;
  private long markBytes;
  private long nextMarkAt;
  private long nextMarkBytes;

  ProgressBar(String name, long now, long bytesDone) {
    this.name = name;
    this.startedAt = now;
    this.bytesAtStart = bytesDone;
    this.changedAt = now;
    this.markAt = now;
    this.markBytes = bytesDone;
    this.nextMarkAt = now;
    this.nextMarkBytes = bytesDone;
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
    if (now - nextMarkAt >= RATE_PERIOD_NANOS) {
      markAt = nextMarkAt;
      markBytes = nextMarkBytes;
      nextMarkAt = now;
      nextMarkBytes = done;
    }
  }

  /**
   * Renders the bar as a line of at most {@code columns} characters, with the name padded to {@code
   * nameWidth}.
   */
  String line(int nameWidth, int columns, long now) {
    String start =
        "%s%s  "
            .formatted(
                TerminalWidth.truncate(name, nameWidth),
                " ".repeat(Math.max(0, nameWidth - name.length())));
    return TerminalWidth.truncate(
        start + (isMoving() ? moving(columns - start.length(), now) : resting()), columns);
  }

  private boolean isMoving() {
    boolean moves =
        state.equals("CREATING") || state.equals("sending") || state.equals("receiving");
    return moves && bytesTotal > 0;
  }

  private String resting() {
    String words = DisplayText.constant(state);
    if (state.equals("AVAILABLE")) {
      String whole = bytesDone > bytesAtStart ? "  " + wholePace() + "  " + elapsed(changedAt) : "";
      return words + "  " + QuantityFormat.bytes(bytesTotal) + whole;
    }
    if (bytesDone > 0 && bytesTotal == 0) {
      return "%s %s %s"
          .formatted(words, QuantityFormat.bytes(bytesDone), pace(changedAt, markAt, markBytes));
    }
    return bytesDone > 0 ? percent() + "%  " + words : words;
  }

  private String moving(int columns, long now) {
    boolean complete = bytesDone >= bytesTotal;
    // Omit the rate at 100 %, because the command then prints the overall rate.
    String rate = complete ? "" : pace(now, markAt, markBytes);
    String time = complete ? elapsed(changedAt) : elapsed(now) + left(now);
    int room = columns - 6 - RATE_COLUMNS - TIME_COLUMNS - 1;
    String bar = room < LEAST_BAR_COLUMNS ? "" : bar(Math.min(room, MOST_BAR_COLUMNS)) + " ";
    String gap = " ".repeat(Math.max(2, RATE_COLUMNS - rate.length()));
    return "%s%3d%%  %s%s%s".formatted(bar, percent(), rate, gap, time);
  }

  private String bar(int columns) {
    int inner = columns - 2;
    int filled = (int) (inner * percent() / 100);
    String head = filled == 0 || filled == inner ? "" : ">";
    return "[" + "=".repeat(filled - head.length()) + head + " ".repeat(inner - filled) + "]";
  }

  private long percent() {
    return Math.min(100, (long) (100.0 * bytesDone / bytesTotal));
  }

  private String elapsed(long now) {
    return QuantityFormat.duration(Duration.ofNanos(now - startedAt).toSeconds());
  }

  /**
   * Formats the transfer rate between two {@link System#nanoTime} values. Empty if no bytes were
   * transferred.
   *
   * @param bytesThen how many bytes were done at the time {@code since}
   */
  private String pace(long now, long since, long bytesThen) {
    return bytesDone > bytesThen && now > since
        ? QuantityFormat.rate(bytesDone - bytesThen, Duration.ofNanos(now - since))
        : "";
  }

  private String wholePace() {
    return pace(changedAt, startedAt, bytesAtStart);
  }

  private String left(long now) {
    if (bytesDone <= markBytes || now <= markAt) {
      return "";
    }
    double secondsPerByte = (now - markAt) / 1e9 / (bytesDone - markBytes);
    return ", "
        + QuantityFormat.duration(Math.round((bytesTotal - bytesDone) * secondsPerByte))
        + " left";
  }
}
