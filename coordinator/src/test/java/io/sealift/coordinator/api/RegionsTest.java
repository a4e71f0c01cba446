package io.sealift.coordinator.api;

import static io.sealift.coordinator.api.FakeJournal.ALICE;
import static io.sealift.coordinator.api.FakeJournal.BOB;
import static io.sealift.coordinator.api.FakeJournal.EAST;
import static io.sealift.coordinator.api.FakeJournal.MIB;
import static io.sealift.coordinator.api.FakeJournal.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.MissingStoreKeys;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotId;
import io.sealift.model.TaskId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.KeyRingCondition;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.ReportMessage.SegmentSealed;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.WrappedKey;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Which regions there are, and how they do. */
final class RegionsTest extends WithApi {
  @Test
  void regionsShowTheirLiveAgentsAndOnesOwnLoad() throws Exception {
    api.agents.recordRegistration(FakeJournal.agent("east-1", EAST, 2), NOW);
    api.agents.recordRegistration(FakeJournal.agent("east-2", EAST, 2), NOW.minusSeconds(60));
    api.cluster.job("j-bobs", BOB, JobKind.COPY, JobState.RUNNING, new TargetState.Creating(NOW));
    api.cluster.job("j-mine", ALICE, JobKind.COPY, JobState.RUNNING, new TargetState.Waiting(NOW));
    JsonNode mine = api.get("/v1/regions").json().path("regions").path(0);
    assertThat(mine.path("agents").asInt()).isEqualTo(1);
    assertThat(mine.path("storeFreeBytes").asLong()).isEqualTo(50 * MIB);
    assertThat(mine.path("running").asInt()).isZero();
    assertThat(mine.path("waiting").asInt()).isEqualTo(1);
    JsonNode all = api.get(ApiFixture.ADMIN_KEY, "/v1/regions").json().path("regions").path(0);
    assertThat(all.path("running").asInt()).isEqualTo(1);
    JsonNode agents = api.get("/v1/agents").json().path("agents");
    assertThat(agents.path(0).path("alive").asBoolean()).isTrue();
    assertThat(agents.path(1).path("alive").asBoolean()).isFalse();
    assertThat(agents.path(0).path("controlEndpoint").asText()).isEqualTo("127.0.0.1:7002");
  }

  @Test
  void aRegionStaysWhenItsAgentsHaveLeft() throws Exception {
    api.agents.recordRegistration(FakeJournal.agent("east-1", EAST, 2), NOW);
    api.agents.unregister(new QualifiedAgentId(EAST, new AgentId("east-1")));

    JsonNode regions = api.get("/v1/regions").json().path("regions");
    assertThat(regions.findValuesAsText("region")).containsExactly("east", "west");
    assertThat(regions.findValuesAsText("agents")).containsExactly("0", "0");
  }

  @Test
  void aRegionTellsHowFastItsCopiesAre() throws Exception {
    api.cluster.job("j-mine", ALICE, JobKind.COPY, JobState.RUNNING, new TargetState.Creating(NOW));
    TaskHeader head = new TaskHeader(new TaskId("t-1"), 1, new CopyJobId("j-mine"), EAST);
    for (int second = 0; second < 10; second++) {
      AttemptId attempt = new AttemptId("a-" + second);
      api.progress.accept(
          new SegmentSealed(
              head,
              attempt,
              new AgentId("east-1"),
              new SnapshotId("s-mine"),
              new SegmentReceipt(second, attempt, 1, MIB, MIB, "0".repeat(64))),
          NOW.plusSeconds(second));
    }
    api.now = NOW.plusSeconds(10);

    JsonNode region = api.get("/v1/regions").json().path("regions").path(0);
    assertThat(region.path("bytesPerSecond").asLong()).isPositive();
    JsonNode others = api.get(ApiFixture.BOB_KEY, "/v1/regions").json().path("regions");
    assertThat(others)
        .hasSize(2)
        .allMatch(other -> other.path("bytesPerSecond").asText().equals("0"));
  }

  @Test
  void theProblemOfOneAgentNamesItAndOnlyAdministratorsSeeTheLocation() throws Exception {
    api.agents.recordRegistration(TestAgents.withVault("east-1", EAST, Optional.empty(), NOW), NOW);
    api.agents.recordRegistration(
        TestAgents.withVault("east-2", EAST, Optional.of("no token"), NOW), NOW);

    JsonNode region = api.get("/v1/regions").json().at("/regions/0");

    assertThat(region.at("/keyProtection/problem").asText())
        .isEqualTo("agent east-2 reports: \"no token\"");
    assertThat(region.path("store")).hasToString("{\"kind\":\"S3\"}");
    assertThat(api.get(ApiFixture.ADMIN_KEY, "/v1/regions").json().findValuesAsText("location"))
        .containsExactly("s3://images/east");
  }

  @Test
  void aRegionWithVaultCountsOnesOwnOlderImages() throws Exception {
    api.cluster.image("old", ALICE, ImageStatus.AVAILABLE, KeyReference.DEFAULT);
    api.cluster.image("new", ALICE, ImageStatus.AVAILABLE, KeyReference.DEFAULT);
    api.cluster.image("bobs", BOB, ImageStatus.AVAILABLE, KeyReference.DEFAULT);
    Snapshot disk =
        api.cluster.snapshot("s-new", ALICE, KeyReference.DEFAULT, Snapshot.Status.AVAILABLE);
    api.cluster.put(
        disk.prepared(
            new PreparedSnapshot(
                disk.snapshotId(),
                new SealId("c-1"),
                new WrappedKey(new KeyId("key-1"), 1, "dmF1bHQ6djE6AAAA"))));
    api.agents.recordRegistration(FakeJournal.agent("east-1", EAST, 2), NOW);
    assertThat(api.get("/v1/regions").json().findValuesAsText("unprotectedImages"))
        .containsExactly("0");

    api.agents.recordRegistration(TestAgents.withVault("east-1", EAST, Optional.empty(), NOW), NOW);

    JsonNode keys = api.get("/v1/regions").json().at("/regions/0/keyProtection");
    assertThat(keys.path("unprotectedImages").asInt()).isEqualTo(1);
    assertThat(keys.path("unprotectedSnapshots").asInt()).isEqualTo(1);
    assertThat(keys.findValuesAsText("imageId")).containsExactly("m-old");
  }

  @Test
  void onlyAdministratorsSeeWhyAKeyRingIsMissing() throws Exception {
    var problem =
        new KeyRingRecord.Problem(
            KeyRingCondition.MISSING, new AgentId("east-1"), "nothing in /keys");
    api.cluster.put(
        new KeyRingRecord(
            EAST, Optional.empty(), Optional.empty(), Optional.of(problem), MissingStoreKeys.NONE));

    assertThat(api.get("/v1/regions").json().toString())
        .contains("MISSING")
        .doesNotContain("/keys");
    assertThat(
            api.get(ApiFixture.ADMIN_KEY, "/v1/regions").json().findValuesAsText("keyRingProblem"))
        .containsExactly("nothing in /keys");
  }

  @Test
  void aReplacementIsConfirmedOnlyWhenTheOldMachineHasLostItsAccess() throws Exception {
    String path = "/v1/regions/west/replace-machine";
    api.topics.generation = 2;
    api.engine.decides((account, command) -> FakeEngine.accepted("j-replace"));
    assertThat(api.send(ApiFixture.ADMIN_KEY, "POST", path, "{}").status()).isEqualTo(202);

    api.topics.accessUpdate =
        CompletableFuture.failedFuture(RefusedException.unavailable("kafka", "does not answer"));

    assertThat(api.send(ApiFixture.ADMIN_KEY, "POST", path, "{}").status()).isEqualTo(503);
  }

  @Test
  void aNewRegionIsConfirmedOnlyWhenItsAccessRulesFollowTheJournal() throws Exception {
    String body = "{\"region\":\"shop\"}";
    api.engine.decides((account, command) -> FakeEngine.accepted("shop"));
    assertThat(api.send(ApiFixture.ADMIN_KEY, "POST", "/v1/regions", body).status()).isEqualTo(200);

    api.topics.accessUpdate =
        CompletableFuture.failedFuture(RefusedException.unavailable("kafka", "does not answer"));

    assertThat(api.send(ApiFixture.ADMIN_KEY, "POST", "/v1/regions", body).status()).isEqualTo(503);
  }
}
