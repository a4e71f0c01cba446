package io.sealift.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A rebuild of two regions, of which only one succeeds. */
class RebuildCommandTest {
  private static final String SOUTH = "POST /v1/regions/south/rebuild";

  private final FakeCoordinator coordinator = new FakeCoordinator();

  @BeforeEach
  void letTheNorthSucceed() {
    reply("POST /v1/regions/north/rebuild", 202, "{'operationId':'j-1'}");
    reply("GET /v1/operations/j-1", 200, "{'state':'SUCCEEDED','result':'would add 1'}");
  }

  @AfterEach
  void stop() {
    coordinator.close();
  }

  private void reply(String request, int status, String json) {
    coordinator.replies.put(request, new FakeCoordinator.Reply(status, json.replace('\'', '"')));
  }

  private CliRun rebuild() {
    return CliRun.of(
        coordinator.environment(),
        "rebuild --region south --region north --dry-run".split(" ", -1));
  }

  @Test
  void aBusyRegionHidesNoOtherReport() {
    reply(SOUTH, 409, "{'code':'CONFLICT','message':'another rebuild has not ended'}");

    CliRun run = rebuild();

    assertThat(run.out()).contains("north: would add 1");
    assertThat(run.err()).contains("south: another rebuild has not ended");
    assertThat(run.exitCode()).isEqualTo(4);
  }

  @Test
  void aCancelledRebuildHasTheExitCodeOfACancel() {
    reply(SOUTH, 202, "{'operationId':'j-2'}");
    reply("GET /v1/operations/j-2", 200, "{'state':'CANCELLED'}");

    assertThat(rebuild().exitCode()).isEqualTo(5);
  }

  @Test
  void theReportOfARegionThatWaitsComesLast() {
    reply(SOUTH, 202, "{'operationId':'j-2'}");
    reply(
        "GET /v1/operations/j-2",
        200,
        "{'state':'SUCCEEDED','result':'late','waitingReason':'no agent'}");

    assertThat(rebuild().out()).containsSubsequence("north: would add 1", "south: late");
  }
}
