package io.sealift.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.client.report.QuantityFormat;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class LineProgressDisplayTest {
  private static final long MIB = 1 << 20;

  private final StringWriter out = new StringWriter();
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private final LineProgressDisplay lines =
      new LineProgressDisplay(new PrintWriter(out), () -> now);

  private void report(long atMillis, String state, long doneMebibytes) {
    now = Instant.parse("2026-01-01T00:00:00Z").plusMillis(atMillis);
    lines.report("export", state, doneMebibytes * MIB, 1000 * MIB);
  }

  @Test
  void whatMovesIsShownWithRateAndTimeToGo() {
    report(0, "receiving", 0);
    report(5_000, "receiving", 50);
    report(10_000, "receiving", 100);
    report(15_000, "receiving", 200);
    report(20_000, "receiving", 300);
    report(25_000, "receiving", 1000);

    assertThat(out.toString().lines())
        .containsExactly(
            "export: receiving  10%  100.0 MiB of 1000.0 MiB  10.0 MiB/s  "
                + QuantityFormat.duration(90)
                + " left",
            "export: receiving  30%  300.0 MiB of 1000.0 MiB  20.0 MiB/s  35 s left",
            "export: receiving  100%  1000.0 MiB of 1000.0 MiB");
  }

  @Test
  void aSummaryThatChangesEachSecondTakesTenLinesInHalfAnHour() {
    for (int second = 0; second < 1800; second++) {
      now = now.plusSeconds(1);
      lines.summarize("web:9", second + " of 1800 regions");
    }

    assertThat(out.toString()).hasLineCount(10).startsWith("web:9: 10 of 1800 regions\n");
  }

  @Test
  void theLongerItLastsTheRarerAreTheLines() {
    for (int second = 0; second < 600; second++) {
      report(1000L * second, "receiving", second);
    }

    assertThat(out.toString().lines()).as("after 10, 20, 40, 80, 160 and 320 s").hasSize(6);
  }

  @Test
  void theEndIsShownWhenTheRestTurnsOutToBeEmpty() {
    report(0, "receiving", 0);
    report(20_000, "receiving", 700);
    lines.report("export", "receiving", 700 * MIB, 700 * MIB);
    lines.report("export", "receiving", 700 * MIB, 700 * MIB);

    assertThat(out.toString().lines())
        .hasSize(2)
        .last()
        .isEqualTo("export: receiving  100%  700.0 MiB of 700.0 MiB");
  }

  @Test
  void aChangeOfStateIsShownAtOnce() {
    report(0, "CREATING", 10);
    report(10_000, "CREATING", 10);
    report(10_001, "COMMITTING", 10);
    report(10_002, "COMMITTING", 10);

    assertThat(out.toString().lines())
        .containsExactly(
            "export: creating  1%  10.0 MiB of 1000.0 MiB",
            "export: finishing  1%  10.0 MiB of 1000.0 MiB");
  }

  @Test
  void aShortTaskPrintsNothingEvenIfOthersKeepItsCommandWaiting() {
    report(0, "WAITING", 0);
    report(1_000, "CREATING", 500);
    report(9_000, "AVAILABLE", 1000);
    report(60_000, "AVAILABLE", 1000);

    assertThat(out.toString()).isEmpty();
  }
}
