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
  /**
   * The maximum number of consequences shown per problem. A Kafka outage would otherwise list every
   * site.
   */
  private static final int MOST_CONSEQUENCES = 8;

  private ProblemFormatter() {}

  public static List<String> of(Problem problem, CommandHintFormatter program, Instant now) {
    Function<Instant, String> times = time -> ReadableTime.local(time, now);
    List<String> lines = new ArrayList<>(List.of(problem.firstLine(times)));
    problem.explanation(times).ifPresent(text -> lines.add("  " + text));
    problem.remedy().ifPresent(remedy -> lines.add("  " + program.hint(remedy)));
    for (Problem.Consequence one :
        problem.consequences().stream().limit(MOST_CONSEQUENCES).toList()) {
      lines.add("  - " + one.line(times));
      one.detail().ifPresent(text -> lines.add("    " + text));
      one.remedy().ifPresent(remedy -> lines.add("    " + program.hint(remedy)));
    }
    int more = problem.consequences().size() - MOST_CONSEQUENCES;
    if (more > 0) {
      lines.add("  - and %d more; see: %s".formatted(more, program.command("status", "--json")));
    }
    return lines;
  }
}
