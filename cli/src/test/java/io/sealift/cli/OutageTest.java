package io.sealift.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.client.ClientSettings;
import io.sealift.client.ClusterFinder;
import io.sealift.client.RestClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands without a coordinator: at their start, and in the middle of their work. */
class OutageTest {
  private final FakeCoordinator coordinator = new FakeCoordinator();

  @AfterEach
  void stop() {
    coordinator.close();
  }

  /** Only work that has begun waits for the coordinator. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "image list",
        "status",
        "image import --region a --name web /dev/null",
        "image copy m-1 --to b --wait",
        "image export m-1 --output never.raw",
        "job watch j-1",
        "key create --region a"
      })
  void aStoppedClusterIsToldAtOnce(String line) {
    coordinator.goAway();

    CliRun run = CliRun.of(coordinator.environment(), line.split(" ", -1));

    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err())
        .isEqualTo(
            "sealift: no cluster answers at %s/: start it with sealift up, or check the address%n"
                .formatted(coordinator.endpoint()));
  }

  @Test
  void anOutageIsToldOnceAndSoIsItsEnd() throws Exception {
    coordinator.replies.put("GET /v1/regions", new FakeCoordinator.Reply(200, "{}"));
    ClientSettings settings =
        new ClusterFinder(coordinator.environment())
            .find(Optional.empty(), Optional.empty())
            .settings();
    List<String> notes = new CopyOnWriteArrayList<>();
    RestClient client = new RestClient(settings, Duration.ofMinutes(1), notes::add);
    client.get("/v1/regions", Map.of());
    coordinator.goAway();
    CompletableFuture<Object> answer =
        CompletableFuture.supplyAsync(
            () -> {
              try {
                return client.get("/v1/regions", Map.of());
              } catch (IOException | InterruptedException e) {
                return e;
              }
            });
    while (notes.isEmpty()) {
      Thread.onSpinWait();
    }
    coordinator.comeBack();

    assertThat(answer.get(60, TimeUnit.SECONDS)).isInstanceOf(JsonNode.class);
    assertThat(notes).hasSize(2);
    assertThat(notes.get(0)).contains("cannot reach " + coordinator.endpoint(), "trying again");
    assertThat(notes.get(1)).startsWith(coordinator.endpoint()).endsWith("is back");
  }

  @Test
  void waitingOutlivesTheCoordinatorsRestart() throws Exception {
    coordinator.replies.put(
        "POST /v1/jobs", new FakeCoordinator.Reply(202, "{\"jobId\":\"j-1\",\"targets\":[]}"));
    coordinator.replies.put(
        "GET /v1/jobs/j-1",
        new FakeCoordinator.Reply(200, "{\"state\":\"RUNNING\",\"targets\":[]}"));
    coordinator.replies.put(
        "GET /v1/images/m-1",
        new FakeCoordinator.Reply(200, "{\"imageId\":\"m-1\",\"region\":\"a\",\"name\":\"web\"}"));
    coordinator.replies.put("GET /v1/images", new FakeCoordinator.Reply(200, "{\"images\":[]}"));
    Map<String, String> environment = coordinator.environment();
    CompletableFuture<CliRun> run =
        CompletableFuture.supplyAsync(
            () ->
                CliRun.of(
                    environment, "image", "copy", "m-1", "--region", "a", "--to", "b", "--wait"));
    while (coordinator.seen.size() < 5) {
      Thread.onSpinWait();
    }

    coordinator.goAway();
    coordinator.replies.put(
        "GET /v1/jobs/j-1",
        new FakeCoordinator.Reply(200, "{\"state\":\"SUCCEEDED\",\"targets\":[]}"));
    coordinator.comeBack();

    assertThat(run.get(60, TimeUnit.SECONDS).exitCode()).isZero();
  }
}
