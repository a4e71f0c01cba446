package io.sealift.system.compatibility;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The parts of Sealift that other programs rely on, each with its features. A feature that begins
 * with {@code !} is a demand on the other program, such as a required option.
 */
record Surface(Map<String, Set<String>> parts) {
  Surface() {
    this(new TreeMap<>());
  }

  static Surface parse(List<String> lines) {
    Surface surface = new Surface();
    for (String line : lines) {
      String[] sides = line.split(" =", 2);
      surface.add(sides[0], sides[1].split(" ", -1));
    }
    return surface;
  }

  void add(String part, String... features) {
    parts
        .computeIfAbsent(part, any -> new TreeSet<>())
        .addAll(Stream.of(features).filter(feature -> !feature.isEmpty()).toList());
  }

  List<String> lines() {
    return parts.entrySet().stream()
        .map(part -> (part.getKey() + " = " + String.join(" ", part.getValue())).strip())
        .toList();
  }

  /** Lists the lost parts and features, and the new demands of old parts. */
  List<String> breaksOf(Surface old) {
    List<String> breaks = new ArrayList<>();
    old.parts.forEach((part, before) -> {
      Set<String> now = parts.get(part);
      if (now == null) {
        breaks.add(part + " is gone");
        return;
      }
      before.stream()
          .filter(feature -> !feature.startsWith("!") && !now.contains(feature))
          .forEach(feature -> breaks.add(part + " has lost " + feature));
      now.stream()
          .filter(feature -> feature.startsWith("!") && !before.contains(feature))
          .forEach(demand -> breaks.add(part + " now requires " + demand.substring(1)));
    });
    return breaks;
  }
}
