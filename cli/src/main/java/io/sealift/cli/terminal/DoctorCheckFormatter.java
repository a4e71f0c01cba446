package io.sealift.cli.terminal;

import io.sealift.model.ShortList;
import io.sealift.protocol.api.DiagnosisApi;
import io.sealift.protocol.message.CheckResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Formats the health checks of {@code sealift doctor}. It uses plain lines instead of a table, so
 * that a narrow terminal never cuts an explanation.
 */
public final class DoctorCheckFormatter {
  private static final String LINE_FORMAT = "%-11s  %-11s  %s";

  /** A terminal has 24 rows, and the last one counts the verdicts. */
  private static final int MAX_LINES = 23;

  private DoctorCheckFormatter() {}

  /**
   * Like {@link #of}, but if that would not fit on a screen, leaves out the good checks, and all
   * but five of each other kind.
   */
  public static List<String> brief(List<DiagnosisApi.CheckJson> checks) {
    if (of(checks).size() <= MAX_LINES) {
      return of(checks);
    }
    Map<String, Integer> counts = new HashMap<>();
    List<DiagnosisApi.CheckJson> listedChecks = new ArrayList<>();
    for (DiagnosisApi.CheckJson check : checks) {
      if (check.verdict() != CheckResult.Verdict.OK
          && counts.merge(check.verdict() + check.check(), 1, Integer::sum)
              <= ShortList.MAX_LISTED) {
        listedChecks.add(check);
      }
    }
    List<String> lines = new ArrayList<>(of(listedChecks));
    lines.add("For all %d checks, add --json or --report FILE.".formatted(checks.size()));
    return lines;
  }

  /** Returns a line for each health check, followed by a line with its suggested fix, if any. */
  public static List<String> of(List<DiagnosisApi.CheckJson> checks) {
    List<String> lines = new ArrayList<>();
    for (DiagnosisApi.CheckJson check : checks) {
      String verdict =
          check.verdict() == CheckResult.Verdict.FAILED
              ? "FAILED"
              : DisplayText.constant(check.verdict());
      lines.add(LINE_FORMAT.formatted(verdict, check.check(), check.text()));
      check
          .remedy()
          .ifPresent(remedy -> lines.add(LINE_FORMAT.formatted("", "", "remedy: " + remedy)));
    }
    return lines;
  }
}
