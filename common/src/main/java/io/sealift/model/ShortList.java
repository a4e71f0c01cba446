package io.sealift.model;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Shortens enumerations in texts for people, so that an answer fits on one screen with any number
 * of sites. It names the first five items and counts the rest, so callers put the exceptions first.
 * Never use it for the arguments of a command.
 */
public final class ShortList {
  public static final int MAX_LISTED = 5;

  private ShortList() {}

  /** Whether there are too many items to name each. */
  public static boolean isLong(Collection<?> items) {
    return items.size() > MAX_LISTED;
  }

  /** Returns a text such as {@code a, b, c, d, e and 25 more}. */
  public static String of(Collection<?> items) {
    return of(items, ", ", MAX_LISTED);
  }

  /** Joins the first {@code max} items, and counts the rest. */
  public static String of(Collection<?> items, String separator, int max) {
    return items.stream().limit(max).map(Object::toString).collect(Collectors.joining(separator))
        + (items.size() > max ? " and %d more".formatted(items.size() - max) : "");
  }

  /** Returns a text such as {@code a: paused; b: offline; and 25 more}. */
  public static String clauses(List<String> clauses) {
    return String.join("; ", lines(clauses));
  }

  /** Returns the first lines, and one that counts the rest. */
  public static List<String> lines(List<String> lines) {
    return isLong(lines)
        ? Stream.concat(
                lines.stream().limit(MAX_LISTED),
                Stream.of("and %d more".formatted(lines.size() - MAX_LISTED)))
            .toList()
        : lines;
  }

  /**
   * Returns a line {@code NAME: TEXT} for each item. In a long list, items with the same text share
   * a line, and the items after the fifth line are only counted.
   */
  public static <T> List<String> grouped(
      Collection<T> items, Function<T, Object> name, Function<T, String> text) {
    if (!isLong(items)) {
      return items.stream().map(item -> name.apply(item) + ": " + text.apply(item)).toList();
    }
    Map<String, List<Object>> groups = new LinkedHashMap<>();
    items.forEach(item ->
        groups.computeIfAbsent(text.apply(item), any -> new ArrayList<>()).add(name.apply(item)));
    int omittedCount = groups.values().stream().skip(MAX_LISTED).mapToInt(List::size).sum();
    return Stream.concat(
            groups.entrySet().stream()
                .limit(MAX_LISTED)
                .map(group -> of(group.getValue()) + ": " + group.getKey()),
            omittedCount == 0 ? Stream.empty() : Stream.of("and %d more".formatted(omittedCount)))
        .toList();
  }
}
