package io.sealift.coordinator.api;

import static io.sealift.coordinator.api.FakeJournal.ALICE;
import static io.sealift.coordinator.api.FakeJournal.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.engine.CommandSender;
import io.sealift.coordinator.engine.EngineUnavailableException;
import io.sealift.coordinator.problem.CoordinatorHealth;
import io.sealift.coordinator.progress.CoordinatorRoster;
import io.sealift.coordinator.state.TargetState;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.JobState;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.telemetry.TraceParentFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HealthTest {
  @TempDir private Path directory;

  @Test
  void aCoordinatorWhoseChangesAreNotDecidedIsNotReady() {
    CoordinatorHealth health =
        new CoordinatorHealth(
            new KafkaHealth(new SimpleMeterRegistry(), SystemRuntime.INSTANCE),
            new CoordinatorRoster("test", directory.resolve("coordinators.json")),
            Optional::empty,
            Optional::empty);
    CommandSender late =
        (account, trace, command, accessKeyId, conditions) ->
            CompletableFuture.failedFuture(new EngineUnavailableException("late"));
    Command change = new Command.AcceptStore("east");

    assertThat(
            health
                .watching(late)
                .send(FakeJournal.ALICE, new TraceParentFactory().newTrace(), change))
        .isCompletedExceptionally();

    assertThat(health.whyNotReady()).contains("the last change: was not decided in time");
  }

  @Test
  void healthNeedsNoSignature() throws Exception {
    try (ApiFixture api = new ApiFixture(directory)) {
      assertThat(open(api, "/health/live").status()).isEqualTo(200);
      assertThat(open(api, "/health/ready").status()).isEqualTo(200);
      api.whyNotReady = Optional.of("the journal is not read yet");
      assertThat(open(api, "/health/live").status()).isEqualTo(200);
      ApiFixture.Reply reply = open(api, "/health/ready");
      assertThat(reply.status()).isEqualTo(503);
      assertThat(reply.message()).isEqualTo("coordinator: the journal is not read yet");
    }
  }

  @Test
  void theGaugesAreCountedWhenTheyAreLookedAt() throws Exception {
    try (ApiFixture api = new ApiFixture(directory)) {
      TargetState waiting = new TargetState.Waiting(NOW.minusSeconds(90));
      api.cluster.job("j-one", ALICE, JobKind.COPY, JobState.RUNNING, waiting);
      assertThat(api.metrics())
          .contains(
              "sealift_jobs{state=\"RUNNING\"} 1.0",
              "sealift_targets{region=\"east\",state=\"WAITING\"} 1.0",
              "sealift_queue_depth{region=\"east\"} 1.0",
              "sealift_queue_age_seconds{region=\"east\"} 90.0");
      api.cluster.target("j-one", ALICE, JobKind.COPY, new TargetState.Available(NOW, 0));
      assertThat(api.metrics())
          .contains(
              "sealift_targets{region=\"east\",state=\"AVAILABLE\"} 1.0",
              "sealift_queue_depth{region=\"east\"} 0.0",
              "sealift_queue_age_seconds{region=\"east\"} 0.0")
          .contains("sealift_targets{region=\"east\",state=\"WAITING\"} 0.0");
    }
  }

  private static ApiFixture.Reply open(ApiFixture api, String path) throws Exception {
    return api.sendRaw("GET", path, new byte[0], Map.of());
  }

  @Test
  void anOutdatedViewAnswersNoRequest() throws Exception {
    try (ApiFixture api = new ApiFixture(directory)) {
      api.replica.outdated(true);
      assertThat(api.get("/v1/images").status()).isEqualTo(503);

      api.replica.outdated(false);
      assertThat(api.get("/v1/images").status()).isEqualTo(200);
    }
  }

  @Test
  void metricsAndTheApiShareNoPort() throws Exception {
    try (ApiFixture api = new ApiFixture(directory)) {
      assertThat(open(api, "/metrics").status()).isEqualTo(404);
      assertThat(api.atMetricsPort("/metrics").statusCode()).isEqualTo(200);
      for (String path : List.of("/", "/v1/images", "/console/")) {
        assertThat(api.atMetricsPort(path).statusCode()).isEqualTo(404);
      }
    }
  }
}
