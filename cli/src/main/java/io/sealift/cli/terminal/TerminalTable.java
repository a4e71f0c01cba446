package io.sealift.cli.terminal;

import io.sealift.protocol.message.TextSanitizer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Aligns rows below a header. Each row has as many cells as the header. No cell is ever cut. */
public record TerminalTable(List<String> header, List<List<String>> rows) {
  /**
   * The maximum width of a name column. A longer name overflows without widening the other rows.
   */
  private static final int MAX_NAME_WIDTH = 40;

  /** The minimum width of a wrapped column. */
  private static final int MIN_WRAPPED_WIDTH = 18;

  private static final int COLUMN_GAP = 2;

  /** Returns the table's width without word wrapping. Rows with very long names may exceed it. */
  public int width() {
    return totalWidth(widths());
  }

  /** Whether the table fits into a terminal in one piece, if necessary with wrapped cells. */
  public boolean fits(int columns) {
    return totalWidth(widthsFor(columns)) <= columns;
  }

  /**
   * Returns the lines for a terminal of this width. The widest text is wrapped first. If that is
   * not enough, the last columns follow in a second table, which repeats the names of the rows.
   */
  List<String> lines(int columns) {
    int fittingColumns = header.size();
    while (fittingColumns > 2 && !selectColumns(IntStream.range(0, fittingColumns)).fits(columns)) {
      fittingColumns--;
    }
    if (fittingColumns < header.size() && fittingColumns > 2) {
      List<String> lines =
          new ArrayList<>(selectColumns(IntStream.range(0, fittingColumns)).lines(columns));
      lines.add("");
      lines.addAll(
          selectColumns(
                  IntStream.concat(keyColumns(), IntStream.range(fittingColumns, header.size())))
              .lines(columns));
      return List.copyOf(lines);
    }
    int[] widths = widthsFor(columns);
    return Stream.concat(Stream.of(header), rows.stream())
        .flatMap(row -> lines(row, widths))
        .toList();
  }

  private Stream<String> lines(List<String> row, int[] widths) {
    List<List<String>> cells = new ArrayList<>();
    for (int column = 0; column < widths.length; column++) {
      String cell = TextSanitizer.printable(row.get(column));
      cells.add(isLongName(column, cell) ? List.of(cell) : wrap(cell, widths[column]));
    }
    return IntStream.range(0, cells.stream().mapToInt(List::size).max().orElse(0))
        .mapToObj(lineIndex -> line(cells, lineIndex, widths));
  }

  /**
   * Returns the columns to repeat when a wide table is split in two: the first column, and one more
   * if that is needed to tell the rows apart.
   */
  private IntStream keyColumns() {
    return IntStream.concat(
        IntStream.of(0),
        IntStream.range(0, header.size())
            .filter(column ->
                Set.copyOf(selectColumns(IntStream.of(0, column)).rows).size() == rows.size())
            .limit(1));
  }

  private TerminalTable selectColumns(IntStream columns) {
    List<Integer> indexes = columns.distinct().boxed().toList();
    UnaryOperator<List<String>> selectCells = row -> indexes.stream().map(row::get).toList();
    return new TerminalTable(selectCells.apply(header), rows.stream().map(selectCells).toList());
  }

  private int[] widths() {
    return IntStream.range(0, header.size()).map(column -> maxWidth(cells(column))).toArray();
  }

  /**
   * Returns the column widths for a terminal of this width. If the table is too wide, shrinks the
   * one column in which word wrapping saves the most, provided that the table then fits.
   */
  private int[] widthsFor(int columns) {
    int[] widths = widths();
    int excess = totalWidth(widths) - columns;
    if (excess > 0) {
      IntStream.range(0, widths.length)
          .boxed()
          .max(Comparator.comparingInt(column -> widths[column] - minWidth(column)))
          .filter(column -> widths[column] - excess >= minWidth(column))
          .ifPresent(column -> widths[column] -= excess);
    }
    return widths;
  }

  private int minWidth(int column) {
    return Math.max(
        MIN_WRAPPED_WIDTH, maxWidth(cells(column).flatMap(cell -> Stream.of(cell.split(" ")))));
  }

  /**
   * Returns the header and the cells of a column, for computing its width. Omits very long image
   * names, which overflow instead of widening the column.
   */
  private Stream<String> cells(int column) {
    return Stream.concat(Stream.of(header), rows.stream())
        .map(row -> TextSanitizer.printable(row.get(column)))
        .filter(cell -> !isLongName(column, cell));
  }

  private boolean isLongName(int column, String cell) {
    return TerminalWidth.of(cell) > MAX_NAME_WIDTH
        && List.of("NAME", "IMAGE").contains(header.get(column));
  }

  private static int maxWidth(Stream<String> texts) {
    return texts.mapToInt(TerminalWidth::of).max().orElse(0);
  }

  private static int totalWidth(int[] widths) {
    return IntStream.of(widths).sum() + COLUMN_GAP * (widths.length - 1);
  }

  private static List<String> wrap(String cell, int width) {
    List<String> lines = new ArrayList<>();
    for (String word : cell.split(" ", -1)) {
      int last = lines.size() - 1;
      if (last >= 0 && TerminalWidth.of(lines.get(last) + " " + word) <= width) {
        lines.set(last, lines.get(last) + " " + word);
      } else {
        lines.add(word);
      }
    }
    return lines;
  }

  private static String line(List<List<String>> cells, int lineIndex, int[] widths) {
    StringBuilder line = new StringBuilder();
    for (int column = 0; column < widths.length; column++) {
      String text = lineIndex < cells.get(column).size() ? cells.get(column).get(lineIndex) : "";
      line.append(text)
          .append(" ".repeat(Math.max(0, widths[column] - TerminalWidth.of(text)) + COLUMN_GAP));
    }
    return line.toString().stripTrailing();
  }
}
