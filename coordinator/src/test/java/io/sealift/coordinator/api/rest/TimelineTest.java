package io.sealift.coordinator.api.rest;

import static io.sealift.coordinator.api.FakeJournal.ALICE;
import static io.sealift.coordinator.api.FakeJournal.EAST;
import static io.sealift.coordinator.api.FakeJournal.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.coordinator.api.ApiFixture;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetHistory;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyReference;
import io.sealift.model.SnapshotId;
import io.sealift.model.TaskId;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.message.ReportMessage.SegmentSealed;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.StageTimes;
import io.sealift.protocol.message.TaskHeader;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a job's page tells of the past. */
final class TimelineTest {
  private ApiFixture api;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    api = new ApiFixture(directory);
    api.cluster.job(
        "j-one",
        ALICE,
        JobKind.COPY,
        JobState.RUNNING,
        new TargetState.Creating(NOW.plusSeconds(5)));
  }

  @AfterEach
  void stop() {
    api.close();
  }

  private JsonNode target() throws Exception {
    return api.get("/v1/jobs/j-one/timeline").json().path("targets").path(0);
  }

  @Test
  void itTellsStatesTimesAndRates() throws Exception {
    api.cluster.put(
        new TargetHistory(
            new CopyJobId("j-one"),
            EAST,
            List.of(
                new TargetState.CreateFailed(NOW, FailureCode.NO_SPACE, "full", 0),
                new TargetState.Waiting(NOW.plusSeconds(1)))));
    api.progress.accept(
        new SegmentSealed(
            new TaskHeader(new TaskId("t-1"), 1, new CopyJobId("j-one"), EAST),
            new AttemptId("a-1"),
            new AgentId("east-1"),
            new SnapshotId("s-one"),
            new SegmentReceipt(0, new AttemptId("a-1"), 1, 700, 800, "0".repeat(64)),
            0,
            Optional.of(new StageTimes(1, 2, 3, 4, 5, 0, 6, 7, 8, 9))),
        NOW);
    JsonNode target = target();

    assertThat(target.path("states").toString())
        .isEqualTo(
            """
            [{"state":"CREATE_FAILED","at":"2026-03-01T12:00:00Z","code":"NO_SPACE"},\
            {"state":"WAITING","at":"2026-03-01T12:00:01Z"}]\
            """);
    assertThat(target.at("/times/sealMillis").asInt()).isEqualTo(7);
    assertThat(target.path("rates").toString())
        .isEqualTo("{\"since\":\"2026-03-01T12:00:00Z\",\"stepSeconds\":1,\"bytes\":[700]}");
  }

  @Test
  void whereNothingIsRememberedNothingIsTold() throws Exception {
    assertThat(target().path("states")).isEmpty();
    assertThat(target().has("rates")).isFalse();
    assertThat(api.get(ApiFixture.BOB_KEY, "/v1/jobs/j-one/timeline").status()).isEqualTo(404);
  }

  @Test
  void eachDiskIsShown() throws Exception {
    api.cluster.put(
        api.cluster.snapshot("s-one", ALICE, KeyReference.DEFAULT, Snapshot.Status.CREATING));
    api.cluster.sealed("s-one", 0, 4096);

    assertThat(api.get("/v1/jobs/j-one").json().at("/targets/0/disks").toString())
        .isEqualTo("[{\"snapshotId\":\"s-one\",\"bytesTotal\":268435456,\"bytesDone\":4096}]");
  }
}
