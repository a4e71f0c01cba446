package io.sealift.system.observability;

import static io.sealift.testing.Prerequisites.requireSoftware;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.sealift.coordinator.problem.ProblemCode;
import io.sealift.testing.InstalledProgram;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What Prometheus itself says of its configuration and rules. */
@Tag("gate")
class PromtoolTest {
  private static final long TIMEOUT_SECONDS = 60;

  @Test
  void prometheusTakesTheConfigurationAndTheRules() throws Exception {
    String said = promtool("check", "config", "prometheus.yml");

    assertThat(said).contains("is valid prometheus config file").doesNotContain("FAILED");
  }

  /** The containers' configuration is the one with which a test scrapes a real cluster. */
  @Test
  void thePackageScrapesWithTlsAsTheContainersDo() throws IOException {
    Path compose = Path.of("../../deploy/compose");
    for (String agents : List.of("prometheus-agents.yml", "prometheus-own-agents.yml")) {
      List<String> ofContainers = new ArrayList<>(tlsOfJobs(compose.resolve("prometheus.yml")));
      ofContainers.addAll(tlsOfJobs(compose.resolve(agents)));

      assertThat(tlsOfJobs(ObservabilityFiles.PROMETHEUS.resolve("prometheus.yml")))
          .hasSize(2)
          .isEqualTo(ofContainers);
    }
  }

  private static List<String> tlsOfJobs(Path file) throws IOException {
    return new YAMLMapper()
        .readTree(file.toFile())
        .path("scrape_configs")
        .valueStream()
        // Only Compose has a proxy, and its answer is empty.
        .filter(job -> !job.path("job_name").asText().equals("sealift-proxy"))
        .map(job -> job.path("scheme") + " " + job.at("/tls_config/server_name"))
        .toList();
  }

  @Test
  void everyAlertSoundsWhenItMustAndOnlyThen() throws Exception {
    assertThat(promtool("test", "rules", "tests/alerts.test.yml")).contains("SUCCESS");
  }

  @Test
  void everyProblemCodeFiresAnAlert(@TempDir Path work) throws Exception {
    StringBuilder test =
        new StringBuilder(
            """
            rule_files: [%s]
            tests:
              - interval: 1m
                promql_expr_test:
                  - expr: count(count by (code) (ALERTS{alertstate="firing", severity="critical"}))
                    eval_time: 5m
                    exp_samples: [{value: %d}]
                input_series:
                  - {series: sealift_engine_owner, values: 1x9}
            """
                .formatted(
                    ObservabilityFiles.PROMETHEUS.resolve("rules/alerts.yml").toRealPath(),
                    ProblemCode.values().length));
    for (ProblemCode code : ProblemCode.values()) {
      test.append(
          "      - {series: 'sealift_problems{code=\"%s\",severity=\"NEEDS_PERSON\"}', values: 1x9}\n"
              .formatted(code));
    }

    Path file = Files.writeString(work.resolve("codes.yml"), test);

    assertThat(promtool("test", "rules", file.toString())).contains("SUCCESS");
  }

  /** Runs promtool where it is installed; elsewhere the test is reported as skipped. */
  private static String promtool(String... arguments) throws IOException, InterruptedException {
    Optional<Path> program = InstalledProgram.find("promtool");
    requireSoftware(program.isPresent(), "promtool is not installed");
    List<String> command = new ArrayList<>();
    command.add(program.get().toString());
    command.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(command)
            .directory(ObservabilityFiles.PROMETHEUS.toFile())
            .redirectErrorStream(true)
            .start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)).as("promtool ends").isTrue();
    assertThat(process.exitValue()).as(said).isZero();
    return said;
  }
}
