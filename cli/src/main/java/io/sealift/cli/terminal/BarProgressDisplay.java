package io.sealift.cli.terminal;

import io.sealift.client.report.ProgressDisplay;
import io.sealift.protocol.message.TextSanitizer;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Shows each task as one line at the bottom of a terminal, and redraws the lines in place. A line
 * is never wider than the terminal, because a wrapped line would move the others. Safe for use by
 * many threads.
 */
public final class BarProgressDisplay implements ProgressDisplay {
  private static final long REDRAW_INTERVAL_NANOS = Duration.ofMillis(200).toNanos();
  private static final int MAX_NAME_COLUMNS = 24;

  private final Map<String, ProgressBar> bars = new LinkedHashMap<>();
  private final PrintWriter out;
  private final IntSupplier columns;
  private final LongSupplier nanoTime;
  private List<String> drawnLines = List.of();
  private long drawnAt;

  /** Draws on the terminal of this process, which {@code out} writes to. */
  public BarProgressDisplay(PrintWriter out) {
    this(out, new TerminalWidth(), System::nanoTime);
  }

  BarProgressDisplay(PrintWriter out, IntSupplier columns, LongSupplier nanoTime) {
    this.out = out;
    this.columns = columns;
    this.nanoTime = nanoTime;
  }

  @Override
  public synchronized void report(String task, String state, long bytesDone, long bytesTotal) {
    long now = nanoTime.getAsLong();
    ProgressBar bar = bars.get(task);
    boolean isNew = bar == null;
    if (bar == null) {
      bar = new ProgressBar(TextSanitizer.printable(task), now, bytesDone);
      bars.put(task, bar);
    }
    bar.update(TextSanitizer.printable(state), bytesDone, bytesTotal, now);
    if (isNew || now - drawnAt >= REDRAW_INTERVAL_NANOS) {
      draw(now);
    }
  }

  @Override
  public synchronized void printAbove(Runnable printAction) {
    if (bars.isEmpty()) {
      printAction.run();
      return;
    }
    erase(columns.getAsInt());
    printAction.run();
    draw(nanoTime.getAsLong());
  }

  @Override
  public synchronized void remove(String task) {
    if (bars.remove(task) != null) {
      draw(nanoTime.getAsLong());
    }
  }

  private void draw(long now) {
    int width = columns.getAsInt();
    erase(width);
    int nameColumns = bars.values().stream().mapToInt(ProgressBar::nameColumns).max().orElse(0);
    List<String> lines = new ArrayList<>();
    for (ProgressBar bar : bars.values()) {
      lines.add(bar.line(Math.min(nameColumns, MAX_NAME_COLUMNS), width - 1, now));
    }
    lines.forEach(out::println);
    out.flush();
    drawnLines = lines;
    drawnAt = now;
  }

  /** Moves to the first line that was drawn and clears the rest of the screen. */
  private void erase(int width) {
    // Count screen rows, not lines: the lines have wrapped if the terminal was made narrower.
    int rows =
        drawnLines.stream().mapToInt(line -> 1 + Math.max(0, line.length() - 1) / width).sum();
    if (rows > 0) {
      out.print("\u001b[%dA\r\u001b[J".formatted(rows));
    }
    drawnLines = List.of();
  }

  @Override
  public synchronized void close() {
    if (!bars.isEmpty()) {
      draw(nanoTime.getAsLong());
    }
    // Forget the bars without erasing them, so that they stay on the screen above later output.
    bars.clear();
    drawnLines = List.of();
  }
}
