package io.sealift.cli.command.region;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.CliRun;
import io.sealift.cli.WithCoordinator;
import io.sealift.coordinator.api.MemoryCoordinator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A limit means what its user meant, or the command says what it means. */
class RateOptionsTest extends WithCoordinator {
  @BeforeEach
  void actAsAdministrator() {
    key = MemoryCoordinator.ADMINISTRATOR;
  }

  @ParameterizedTest
  @CsvSource({
    "10Mbit,10.0",
    "10Mbps,10.0",
    "10mbits/s,10.0",
    "10Mibit,10.5",
    "10MBps,80.0",
    "10MB/s,80.0",
    "10Mi,83.9",
    "10M,83.9"
  })
  void aRateIsRepeatedInBits(String rate, String megabits) {
    CliRun run = run("region set north --max-rate " + rate);

    assertThat(run.out()).contains("receive limit", "(" + megabits + " Mbit/s)");
    assertThat(run.err()).contains("--max-send-rate").doesNotContain("eight times");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "region set north --max-rate 10Mb",
        "region set north --json --max-send-rate 10mb/s",
        "region set north --during sun=10Mb",
        "region set north --scrub-rate 10Mib",
        "job limit web --max-rate 10Mb",
        "image copy web --to south --max-rate 900kb"
      })
  void anAmbiguousUnitGetsAWarning(String command) {
    assertThat(run(command).err()).containsOnlyOnce("eight times");
  }

  @Test
  void theFirstPeriodsCountInEachSitesZone() {
    proxy.alter(
        "GET /v1/regions",
        answer -> {
          ((ObjectNode) answer.at("/regions/0")).put("machineZone", "America/New_York");
          ((ObjectNode) answer.at("/regions/1")).put("machineZone", "Asia/Tokyo");
        });

    assertThat(run("region set north,nowhere --during sun=off").exitCode()).isNotZero();
    assertThat(run("region set north").out()).doesNotContain("New_York");
    assertThat(json("region set north,south --during sun=off").findValuesAsText("zone"))
        .containsExactly("America/New_York", "Asia/Tokyo");
    json("region set north --zone UTC");
    assertThat(json("region set north --send-during sat=off").findValuesAsText("zone"))
        .containsOnly("UTC");
  }

  @Test
  void anUnknownZoneIsNotGuessedSilently() {
    assertEnded(
        run("region set north --during sun=off"), 0, "no local time zone is known for north");
  }
}
