package io.sealift.benchmark.report;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.benchmark.measure.Requirement;
import io.sealift.benchmark.measure.ResultGroup;
import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.SampleSeries;
import io.sealift.runtime.json.StrictJson;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JsonReportTest {
  @Test
  void theReportHasEachRunAndEachVerdict(@TempDir Path directory) throws Exception {
    ResultGroup group =
        new ResultGroup(
            "copies",
            List.of(new SampleSeries("copy", 100, List.of(new Sample(2, 3, 50)))),
            List.of(new Requirement.TrafficLimit("copy", 0.4)));
    Machine machine =
        new Machine("EPYC", true, 2, "24 GiB", "Linux", "bbr", "17", "native", Map.of());
    Path file = directory.resolve("results.json");

    JsonReport.write(file, machine, List.of(group));

    JsonNode json = StrictJson.mapper().readTree(file.toFile());
    assertThat(json.at("/groups/0/cases/0/samples/0/sentBytes").asLong()).isEqualTo(50);
    assertThat(json.at("/groups/0/ratios/0/met").asText()).isEqualTo("false");
  }
}
