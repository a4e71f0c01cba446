package io.sealift.cli.command.version;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.cli.WithCoordinator;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.HostReportApi;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PilotCommandsTest extends WithCoordinator {
  @BeforeEach
  void offerTheSecondVersion() {
    imported("web");
    json("image replicate web --to south,west --pilot south");
    imported("web");
  }

  private void report(int version, Optional<String> error) {
    engine.work(); // Advances the time, so that the report is newer than the offer.
    var report =
        new HostReportApi.HostReport(
            "web",
            new RegionId("south"),
            "pve",
            "web-run",
            true,
            Optional.of(version),
            error,
            Optional.empty());
    assertThat(engine.decide(ALICE, new ImageVersionCommand.ReportHost(report)).refusal())
        .isEmpty();
  }

  @Test
  void theListShowsWhatWaitsAndWhoUsesIt() {
    report(2, Optional.empty());

    assertThat(run("image list").out())
        .contains(
            "2 (pilot)",
            "1 (latest)",
            "web:2 waits for approval since",
            "image release web:2",
            "web:1 is on 0 of 1 host; the pilot version is on 1");
  }

  @Test
  void aRollbackNeedsTheNumber() {
    assertThat(run("image rollback web").err()).contains("the pilots use web:2");
    assertThat(run("image rollback web:2").out()).contains("web:2 is withdrawn; latest is web:1");
  }

  @Test
  void aFailureIsOneProblemWithTheHostsError() {
    report(1, Optional.of("no boot"));

    assertThat(run("status").out())
        .contains("Problem: web:2 fails at a pilot", "image rollback web:2")
        .doesNotContain("Problem: web is outdated");
    assertThat(run("image list").out()).contains("no boot", "web:1 is on 1 of 1 host");
  }

  @Test
  void silenceIsAProblemOnlyAfterTheTime() {
    assertThat(run("image replicate web --release-after 4h").err())
        .contains("a host runs 'image follow' in south");
    imported("web");
    assertThat(run("status --json").out()).doesNotContain("RELEASE_HELD");

    json("image replicate web --release-after 0s");
    assertThat(run("status --json").out()).contains("RELEASE_HELD", "no host of this account");
  }

  @Test
  void aDryRunShowsThatTheWaitingVersionStillNeedsAUser() {
    report(2, Optional.empty());
    assertThat(run("image replicate web --release-after 0s --dry-run").out())
        .contains("web:2 stays unreleased", "after your test")
        .doesNotContain("its release follows");
  }

  @Test
  void unapprovedVersionsThatPileUpAreAWarning() {
    for (int i = 0; i < 3; i++) {
      imported("web");
    }
    assertThat(run("status").out()).contains("Warning: web has 4 unapproved versions");
  }

  @Test
  void withoutPilotsTheRuleStaysManualAndTakesNoTime() {
    json("image replicate web --release-after 4h");
    assertThat(run("image replicate web --release-after never").out())
        .contains("pilots: south; manual release");
    assertThat(run("image replicate web --pilot none").out())
        .contains("manual release")
        .doesNotContain("pilots");
    assertThat(run("image replicate web --release-after 4h").err())
        .contains("--release-after 4h: needs pilot regions");
  }

  @Test
  void aPilotsHostThatKeepsTheLatestVersionCountsForIt() {
    report(1, Optional.of("the test has failed"));

    assertThat(run("image list").out()).contains("web:1 is on 1 of 1 host");
  }
}
