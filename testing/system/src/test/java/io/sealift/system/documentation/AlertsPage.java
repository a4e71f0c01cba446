package io.sealift.system.documentation;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Writes the sections on problems and alerts, from the comments of their declarations. */
final class AlertsPage {
  private static final Path CODES =
      Path.of("../../coordinator/src/main/java/io/sealift/coordinator/problem/ProblemCode.java");
  private static final Path RULES = Path.of("../../deploy/prometheus/rules/alerts.yml");
  private static final Pattern PROBLEM = Pattern.compile("((?: +///.*\n)+) +(\\w+)");
  private static final Pattern ALERT = Pattern.compile("- alert: (\\w+)\n((?: +#.*\n)+)");

  private AlertsPage() {}

  static String problems() throws IOException {
    return PROBLEM
        .matcher(Files.readString(CODES))
        .results()
        .map(problem -> section(problem.group(2), problem.group(1)))
        .collect(joining());
  }

  static String alerts() throws IOException {
    return ALERT
        .matcher(Files.readString(RULES))
        .results()
        .map(alert -> section(alert.group(1), alert.group(2)))
        .collect(joining());
  }

  private static String section(String name, String comment) {
    String text = comment.replaceAll("(?m)^ +(///|#) ?", "").replace("](docs/", "](../");
    return "### %s\n\n%s\n".formatted(name, text);
  }
}
