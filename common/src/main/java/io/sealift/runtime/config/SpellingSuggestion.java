package io.sealift.runtime.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Suggests a known name when a user has written an unknown one. */
final class SpellingSuggestion {
  private SpellingSuggestion() {}

  /**
   * Returns the known name with the fewest differences, if there are at most {@code maxDistance}.
   * Otherwise, returns the nearest known name with the same last part, for example {@code api.port}
   * for {@code coordinator.port}.
   */
  static Optional<String> find(String input, Collection<String> candidates, int maxDistance) {
    Comparator<String> byDistance =
        Comparator.comparingInt((String name) -> distance(input, name)).thenComparing(name -> name);
    return candidates.stream()
        .filter(name -> distance(input, name) <= maxDistance)
        .min(byDistance)
        .or(() ->
            candidates.stream()
                .filter(name -> lastPart(name).equals(lastPart(input)))
                .min(byDistance));
  }

  private static String lastPart(String name) {
    return name.substring(name.lastIndexOf('.') + 1);
  }

  /** The Levenshtein distance: insertions, deletions and substitutions of single characters. */
  static int distance(String a, String b) {
    int[] row = new int[b.length() + 1];
    for (int j = 0; j < row.length; j++) {
      row[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int substituted = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(substituted, Math.min(row[j], row[j - 1]) + 1);
      }
    }
    return row[b.length()];
  }
}
