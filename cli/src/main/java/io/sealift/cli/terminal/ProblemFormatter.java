package io.sealift.cli.terminal;

import io.sealift.model.ReadableTime;
import io.sealift.protocol.api.Problem;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Formats a cluster problem for the terminal: its cause, the suggested fix, and then its
 * consequences.
 */
public final class ProblemFormatter {

  private ProblemFormatter() {}

  /** Returns the lines with all consequences. */
  public static List<String> of(Problem problem, CommandHintFormatter hints, Instant now) {
    return of(problem, hints, now, Integer.MAX_VALUE);
  }

  /**
   * Returns the lines with the first {@code maxConsequences} consequences, and counts the others.
   */
  public static List<String> of(
      Problem problem, CommandHintFormatter hints, Instant now, int maxConsequences) {
    Function<Instant, String> timeFormatter = time -> ReadableTime.local(time, now);
    List<String> lines = new ArrayList<>(List.of(problem.firstLine(timeFormatter)));
    problem.explanation(timeFormatter).ifPresent(text -> lines.add("  " + text));
    problem.remedy().ifPresent(remedy -> lines.add("  " + hints.hint(remedy)));
    for (Problem.Consequence consequence :
        problem.consequences().stream().limit(maxConsequences).toList()) {
      lines.add("  - " + consequence.line(timeFormatter));
      consequence.detail().ifPresent(text -> lines.add("    " + text));
      consequence.remedy().ifPresent(remedy -> lines.add("    " + hints.hint(remedy)));
    }
    int omittedCount = problem.consequences().size() - maxConsequences;
    if (omittedCount > 0) {
      lines.add("  - and %d more".formatted(omittedCount));
    }
    return lines;
  }
}
