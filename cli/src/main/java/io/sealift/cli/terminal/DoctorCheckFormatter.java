package io.sealift.cli.terminal;

import io.sealift.protocol.api.DiagnosisApi;
import io.sealift.protocol.message.CheckResult;
import java.util.ArrayList;
import java.util.List;

/**
 * Formats the health checks of {@code sealift doctor}. It uses plain lines instead of a table, so
 * that a narrow terminal never cuts an explanation.
 */
public final class DoctorCheckFormatter {
  private static final String LINE = "%-11s  %-11s  %s";

  private DoctorCheckFormatter() {}

  /** Returns a line for each health check, followed by a line with its suggested fix, if any. */
  public static List<String> of(List<DiagnosisApi.CheckJson> checks) {
    List<String> lines = new ArrayList<>();
    for (DiagnosisApi.CheckJson check : checks) {
      String verdict =
          check.verdict().is(CheckResult.Verdict.FAILED)
              ? "FAILED"
              : DisplayText.constant(check.verdict());
      lines.add(LINE.formatted(verdict, check.check(), check.text()));
      check.remedy().ifPresent(remedy -> lines.add(LINE.formatted("", "", "remedy: " + remedy)));
    }
    return lines;
  }
}
