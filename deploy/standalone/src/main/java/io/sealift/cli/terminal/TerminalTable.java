package io.sealift.cli.terminal;

import io.sealift.protocol.ForeignText;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Aligns rows below a header. Each row has as many cells as the header. No cell is ever cut. */
public record TerminalTable(List<String> head, List<List<String>> rows) {
  /** A longer name widens only its own row. */
  private static final int WIDEST_NAME = 40;

  private static final int GAP = 2;

  /** Returns the width on a terminal. Only rows with very long names are wider. */
  public int width() {
    return total(widths(Integer.MAX_VALUE));
  }

  /**
   * Returns the lines for a terminal of this width. A row that does not fit widens no other row. If
   * no row fits, the last columns follow in a second table, which repeats the first column.
   */
  List<String> lines(int columns) {
    int shown = head.size();
    while (shown > 2 && !part(1, shown).hasRowWithin(columns)) {
      shown--;
    }
    if (shown < head.size() && shown > 2) {
      List<String> lines = new ArrayList<>(part(1, shown).lines(columns));
      lines.add("");
      lines.addAll(part(shown, head.size()).lines(columns));
      return lines;
    }
    int[] widths = widths(hasRowWithin(columns) ? columns : Integer.MAX_VALUE);
    return Stream.concat(Stream.of(head), rows.stream()).map(row -> line(row, widths)).toList();
  }

  private TerminalTable part(int from, int to) {
    UnaryOperator<List<String>> cells =
        row -> Stream.concat(Stream.of(row.get(0)), row.subList(from, to).stream()).toList();
    return new TerminalTable(cells.apply(head), rows.stream().map(cells).toList());
  }

  private boolean hasRowWithin(int columns) {
    return rows.isEmpty()
        || rows.stream().anyMatch(row -> total(widened(headWidths(), row)) <= columns);
  }

  private int[] headWidths() {
    return widened(new int[head.size()], head);
  }

  private int[] widths(int columns) {
    int[] widths = headWidths();
    for (List<String> row : rows) {
      int[] wider = widened(widths, row);
      if (total(wider) <= columns) {
        widths = wider;
      }
    }
    return widths;
  }

  private int[] widened(int[] widths, List<String> row) {
    int[] wider = widths.clone();
    for (int column = 0; column < wider.length; column++) {
      int width = TerminalWidth.of(ForeignText.printable(row.get(column)));
      if (width <= WIDEST_NAME || !List.of("NAME", "IMAGE").contains(head.get(column))) {
        wider[column] = Math.max(wider[column], width);
      }
    }
    return wider;
  }

  private static int total(int[] widths) {
    return IntStream.of(widths).sum() + GAP * (widths.length - 1);
  }

  private static String line(List<String> row, int[] widths) {
    StringBuilder line = new StringBuilder();
    for (int column = 0; column < widths.length; column++) {
      String cell = ForeignText.printable(row.get(column));
      line.append(cell)
          .append(" ".repeat(Math.max(0, widths[column] - TerminalWidth.of(cell)) + GAP));
    }
    return line.toString().stripTrailing();
  }
}
