package io.sealift.benchmark.report;

import io.sealift.benchmark.measure.Outcome;
import io.sealift.benchmark.measure.Requirement;
import io.sealift.benchmark.measure.ResultGroup;
import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.SampleSeries;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A whole run as JSON. */
public record JsonReport(Machine machine, List<GroupJson> groups) {
  record GroupJson(String title, List<Object> cases, List<Requirement.Judgement> ratios) {}

  private record SeriesJson(
      String name,
      long bytes,
      double bytesPerSecond,
      double medianSeconds,
      double cpuSeconds,
      List<Sample> samples) {}

  public static void write(Path file, Machine machine, List<ResultGroup> groups)
      throws IOException {
    JsonReport report = new JsonReport(machine, groups.stream().map(JsonReport::of).toList());
    StrictJson.mapper().writerWithDefaultPrettyPrinter().writeValue(file.toFile(), report);
  }

  private static GroupJson of(ResultGroup group) {
    List<Object> cases = group.outcomes().stream().map(JsonReport::of).toList();
    return new GroupJson(group.title(), cases, group.judgements());
  }

  private static Object of(Outcome outcome) {
    return outcome instanceof SampleSeries runs
        ? new SeriesJson(
            runs.name(),
            runs.bytes(),
            runs.rate(),
            runs.median(),
            runs.cpuSeconds(),
            runs.samples())
        : outcome;
  }
}
