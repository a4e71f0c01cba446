package io.sealift.cli.terminal;

import io.sealift.protocol.api.DiagnosisApi;
import io.sealift.protocol.message.CheckResult;
import java.util.ArrayList;
import java.util.List;

/**
 * Prints the doctor's result. It is no table, because a narrow terminal must not cut a cause or a
 * remedy.
 */
public final class DoctorCheckFormatter {
  private static final String LINE = "%-11s  %-11s  %s";

  private DoctorCheckFormatter() {}

  /** One line for each check, and one more for each remedy. */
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
