package io.sealift.cli.command.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.cli.CliRun;
import io.sealift.cli.WithCoordinator;
import io.sealift.coordinator.api.MemoryCoordinator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RebuildCommandTest extends WithCoordinator {
  private static final String BOTH = "rebuild --region south --region north --dry-run";

  @BeforeEach
  void beAdministrator() {
    key = MemoryCoordinator.ADMINISTRATOR;
  }

  /** Starts a rebuild of the south that does not end. */
  private CliRun leaveRebuildRunning() {
    engine.hold("south");
    proxy.refuse("GET /v1/operations/.*", 500, 1);
    return run("rebuild --region south");
  }

  @Test
  void aCommandThatEndsBeforeItsOperationSaysThatItContinues() {
    assertThat(leaveRebuildRunning().err()).contains("it continues");
  }

  @Test
  void aBusyRegionHidesNoOtherReport() {
    leaveRebuildRunning();

    CliRun run = run(BOTH);

    assertThat(run.out()).startsWith("north: ");
    assertEnded(run, 4, "south: another rebuild of region south has not ended");
  }

  @Test
  void aCancelledRebuildHasTheExitCodeOfACancel() {
    engine.hold("south");
    proxy.before(
        "POST /v1/regions/north/rebuild",
        number ->
            json("operation cancel " + json("operation list").findValue("operationId").asText()));

    assertThat(run(BOTH).exitCode()).isEqualTo(5);
  }

  @Test
  void theReportOfARegionThatWaitsComesLast() {
    engine.stop("south");
    proxy.alter(
        "GET /v1/operations/.*",
        operation -> {
          if (operation.path("region").asText().equals("north")) {
            engine.recover("south");
          }
        });

    assertThat(run(BOTH).out()).containsSubsequence("north: ", "south: ");
  }

  @Test
  void anAdoptionNeedsNamedRegions() {
    assertEnded(run("rebuild --adopt all"), 2, "--adopt needs --region");
    assertEnded(run(BOTH + " --adopt e-" + "0".repeat(32)), 2, "--adopt needs --region");
    assertThat(run(BOTH + " --adopt all").out()).contains("north: ", "south: ");
  }

  @Test
  void anEntryThatIsNotFoundFailsTheAdoption() {
    CliRun run = run("rebuild --region south --adopt e-" + "0".repeat(32));

    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err()).contains("no unsigned entry e-000");
  }

  @Test
  void aRebuildSaysWhenRulesWait() {
    assertThat(run("rebuild --region south").out())
        .startsWith("south: ")
        .doesNotContain("confirm-restore");

    proxy.alter("GET /v1/restore", restore -> restore.put("confirmed", false));

    assertThat(run("rebuild --region south").out()).endsWith("sealift confirm-restore\n");
    assertThat(json("rebuild --region south").path("needsConfirmation").asBoolean()).isTrue();
  }
}
