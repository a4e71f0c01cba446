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
  public static List<String> of(Problem problem, CommandHintFormatter program, Instant now) {
    return of(problem, program, now, Integer.MAX_VALUE);
  }

  /** Returns the lines with the first {@code most} consequences, and counts the others. */
  public static List<String> of(
      Problem problem, CommandHintFormatter program, Instant now, int most) {
    Function<Instant, String> times = time -> ReadableTime.local(time, now);
    List<String> lines = new ArrayList<>(List.of(problem.firstLine(times)));
    problem.explanation(times).ifPresent(text -> lines.add("  " + text));
    problem.remedy().ifPresent(remedy -> lines.add("  " + program.hint(remedy)));
    for (Problem.Consequence one : problem.consequences().stream().limit(most).toList()) {
      lines.add("  - " + one.line(times));
      one.detail().ifPresent(text -> lines.add("    " + text));
      one.remedy().ifPresent(remedy -> lines.add("    " + program.hint(remedy)));
    }
    int more = problem.consequences().size() - most;
    if (more > 0) {
      lines.add("  - and %d more".formatted(more));
    }
    return lines;
  }
}
