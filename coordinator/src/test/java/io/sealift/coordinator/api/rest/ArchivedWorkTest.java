package io.sealift.coordinator.api.rest;

import static io.sealift.coordinator.api.FakeJournal.ALICE;
import static io.sealift.coordinator.api.FakeJournal.BOB;
import static io.sealift.coordinator.api.FakeJournal.EAST;
import static io.sealift.coordinator.api.FakeJournal.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.coordinator.api.ApiFixture;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.cluster.ArchivedJobOrOperation;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.JobState;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Jobs and operations that are no longer in the journal. */
final class ArchivedWorkTest {
  private ApiFixture api;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    api = new ApiFixture(directory);
    archive("j-new", ALICE);
    archive("j-other", BOB);
    archive("j-old", ALICE);
  }

  @AfterEach
  void stop() {
    api.close();
  }

  private void archive(String id, AccountId owner) {
    api.cluster.job(
        id,
        owner,
        JobKind.COPY,
        JobState.FAILED,
        new TargetState.Cancelled(NOW.minusSeconds(5), 0));
    ArchivedJobOrOperation archived = api.replica.read(state -> archived(state, id));
    archived.entities().forEach(entity -> api.replica.apply(entity.key(), null));
    api.archive.records.add(archived);
  }

  private static ArchivedJobOrOperation archived(ClusterState state, String id) {
    return ArchivedJobOrOperation.of(state, state.job(id).orElseThrow());
  }

  @Test
  void aJobIsFoundByItsId() throws Exception {
    JsonNode job = api.get("/v1/jobs/j-old").json();

    assertThat(job.path("state").asText()).isEqualTo("FAILED");
    assertThat(job.path("archived").asBoolean()).isTrue();
    assertThat(job.at("/targets/0/state").asText()).isEqualTo("CANCELLED");
    assertThat(api.get("/v1/jobs/j-old/timeline").status()).isEqualTo(200);
    assertThat(api.get("/v1/jobs/j-other").status()).isEqualTo(404);
  }

  @Test
  void aListHasTheJobsOfTheArchiveOnlyIfItIsAskedForThem() throws Exception {
    assertThat(api.get("/v1/jobs").json().path("jobs")).isEmpty();

    JsonNode page = api.get("/v1/jobs?state=ARCHIVED&offset=1&limit=1").json();
    assertThat(page.path("total").asInt()).isEqualTo(2);
    assertThat(page.path("jobs").findValuesAsText("jobId")).containsExactly("j-old");
  }

  @Test
  void aPageHasTheOrderOfTheArchive() throws Exception {
    archive("j-a", ALICE);
    archive("j-z", ALICE);

    JsonNode page = api.get("/v1/jobs?state=ARCHIVED").json();

    assertThat(page.path("jobs").findValuesAsText("jobId"))
        .containsExactly("j-new", "j-old", "j-a", "j-z");
  }

  @Test
  void otherFiltersAreRefused() throws Exception {
    ApiFixture.Reply reply = api.get("/v1/jobs?state=ARCHIVED&region=east");

    assertThat(reply.status()).isEqualTo(400);
    assertThat(reply.message()).contains("cannot be used with a region");
  }

  @Test
  void anOperationIsFoundByItsId() throws Exception {
    Operation.Verification kind =
        new Operation.Verification(
            new ImageId("m-1"), List.of(new SnapshotId("s-1")), Optional.empty());
    api.archive.records.add(
        ArchivedJobOrOperation.of(
            Operation.started(new CopyJobId("j-check"), ALICE, EAST, kind, NOW)
                .succeeded("all blocks are intact", NOW)));

    JsonNode operation = api.get("/v1/operations/j-check").json();

    assertThat(operation.path("result").asText()).isEqualTo("all blocks are intact");
    assertThat(api.get(ApiFixture.BOB_KEY, "/v1/operations/j-check").status()).isEqualTo(404);
  }

  @Test
  void answersSayWhichJobsTheyLeaveOut() throws Exception {
    assertThat(api.get("/v1/jobs?name=web&version=7").text()).contains("archived after a day");
    assertThat(api.get("/v1/jobs?state=ARCHIVED").json().has("notice")).isFalse();

    api.archive.omission = Optional.of("only the newest");

    assertThat(api.get("/v1/jobs?state=ARCHIVED").text()).contains("only the newest");
    assertThat(api.get("/v1/jobs/j-gone").message()).endsWith("j-gone; only the newest");
  }
}
