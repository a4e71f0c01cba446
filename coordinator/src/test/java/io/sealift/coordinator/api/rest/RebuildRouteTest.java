package io.sealift.coordinator.api.rest;

import static io.sealift.coordinator.api.FakeJournal.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.api.ApiFixture;
import io.sealift.coordinator.api.ApiFixture.Reply;
import io.sealift.coordinator.api.FakeEngine;
import io.sealift.coordinator.command.Command.CancelOperation;
import io.sealift.coordinator.command.Command.RebuildRegion;
import io.sealift.coordinator.decision.lifecycle.RebuildScheduler;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.Operation.Effect;
import io.sealift.coordinator.state.RebuildProgress;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.RefusalReason;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How an administrator has a region rebuilt from its store. */
final class RebuildRouteTest {
  private static final String PATH = "/v1/regions/east/rebuild";

  private ApiFixture api;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    api = new ApiFixture(directory);
    api.engine.decides((account, command) -> FakeEngine.accepted("j-rebuild"));
  }

  @AfterEach
  void stop() {
    api.close();
  }

  private Reply rebuild(String body) throws Exception {
    return api.send(ApiFixture.ADMIN_KEY, "POST", PATH, body);
  }

  @Test
  void itIsHandedToTheEngineAndAnsweredWithItsOperation() throws Exception {
    Reply reply = rebuild("{}");

    assertThat(reply.status()).isEqualTo(202);
    assertThat(reply.text()).isEqualTo("{\"operationId\":\"j-rebuild\"}");
    assertThat(rebuild("{\"dryRun\":true}").status()).isEqualTo(202);
    assertThat(api.engine.sent())
        .extracting(FakeEngine.Sent::command)
        .containsExactly(
            new RebuildRegion("east", Effect.ADD, List.of()),
            new RebuildRegion("east", Effect.TELL, List.of()));
  }

  @Test
  void whatItHasToTellIsInItsOperation() throws Exception {
    RebuildProgress progress =
        RebuildProgress.NONE.countAdded().countSkipped(new SnapshotId("s-1"), "it has no manifest");
    api.cluster.put(
        Operation.started(
                new CopyJobId("j-rebuild"),
                new AccountId("admin"),
                new RegionId("east"),
                new Operation.Rebuild(Effect.TELL, progress, List.of(), false, List.of(), false),
                NOW)
            .succeeded("would add 1", NOW));

    Reply reply = api.send(ApiFixture.ADMIN_KEY, "GET", "/v1/operations/j-rebuild", "");

    assertThat(reply.text())
        .isEqualTo(
            """
            {"operationId":"j-rebuild","account":"admin","kind":"REBUILD_DRY_RUN","state":"SUCCEEDED",\
            "region":"east","createdAt":"2026-03-01T12:00:00Z","cancellable":false,\
            "result":"would add 1","lines":["snapshot s-1 was skipped: it has no manifest"]}\
            """);
    assertThat(api.get("/v1/operations/j-rebuild").status()).isEqualTo(404);
  }

  @Test
  void itIsRefusedInOneLine() throws Exception {
    assertThat(api.post(PATH, "{}").message())
        .isEqualTo("account: only an administrator may do this");
    assertThat(rebuild("{\"dryRun\":1}").message()).startsWith("dryRun: ");
    assertThat(rebuild("{\"adopt\":[\"s-1\"]}").message()).startsWith("adopt: must be \"all\", or");
    assertThat(api.engine.sent()).isEmpty();

    api.engine.decides(
        (account, command) -> FakeEngine.refused(RefusalReason.CONFLICT, "region", "busy"));
    Reply reply = rebuild("{}");
    assertThat(reply.status()).isEqualTo(409);
    assertThat(reply.message()).isEqualTo("region: busy");
  }

  @Test
  void onlyItsOwnerListsARunningOne() throws Exception {
    CopyJobId id = new CopyJobId("j-rebuild");
    Operation running =
        Operation.started(
            id,
            new AccountId("admin"),
            new RegionId("east"),
            RebuildScheduler.newRebuild(Effect.ADD),
            NOW);
    api.cluster.put(running);

    assertThat(api.send(ApiFixture.ADMIN_KEY, "GET", "/v1/operations?limit=1", "").text())
        .contains("j-rebuild", "\"cancellable\":true", "is offline");
    assertThat(api.get("/v1/operations").json().path("operations")).isEmpty();
    assertThat(api.send(ApiFixture.ADMIN_KEY, "GET", "/v1/jobs/j-rebuild", "").message())
        .contains("is an operation, not a job");
    assertThat(api.get("/v1/jobs/j-rebuild").message()).endsWith("there is no j-rebuild");

    assertThat(
            api.send(ApiFixture.ADMIN_KEY, "POST", "/v1/operations/j-rebuild/cancel", "").status())
        .isEqualTo(200);
    assertThat(api.engine.sent())
        .extracting(FakeEngine.Sent::command)
        .containsExactly(new CancelOperation(id));

    api.cluster.put(running.cancelled(NOW));
    assertThat(
            api.send(ApiFixture.ADMIN_KEY, "GET", "/v1/operations", "").json().path("operations"))
        .isEmpty();
  }

  @Test
  void onlyAnAdministratorListsThoseOfAllAccounts() throws Exception {
    api.cluster.put(
        Operation.started(
            new CopyJobId("j-other"),
            new AccountId("alice"),
            new RegionId("east"),
            RebuildScheduler.newRebuild(Effect.ADD),
            NOW));
    String all = "/v1/operations?allAccounts=true";

    assertThat(api.send(ApiFixture.ADMIN_KEY, "GET", all, "").text()).contains("j-other");
    assertThat(api.get(all).status()).isEqualTo(403);
  }
}
