package io.sealift.coordinator.gauge;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import io.sealift.api.Problem;
import io.sealift.coordinator.problem.ProblemCode;
import io.sealift.telemetry.MetricNames;
import java.util.ArrayList;
import java.util.List;

/** Counts the problems. A code without problems has a zero, so that an alert can end. */
public final class ProblemGauges {
  private final MultiGauge gauge;

  public ProblemGauges(MeterRegistry registry) {
    this.gauge = MultiGauge.builder(MetricNames.PROBLEMS).register(registry);
  }

  public synchronized void refresh(List<Problem> problems) {
    List<Row<?>> rows = new ArrayList<>();
    for (ProblemCode code : ProblemCode.values()) {
      for (Problem.Severity severity : Problem.Severity.values()) {
        long count =
            problems.stream()
                .filter(one -> one.code().equals(code.name()) && one.severity().is(severity))
                .count();
        rows.add(Row.of(Tags.of("code", code.name(), "severity", severity.name()), count));
      }
    }
    gauge.register(rows, true);
  }
}
