package io.sealift.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.client.ApiClient;
import io.sealift.client.ClientSettings;
import io.sealift.client.ClusterFinder;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.RegionApi.RegionsJson;
import io.sealift.protocol.message.TransferMode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands without a coordinator: at their start, and in the middle of their work. */
class OutageTest extends WithCoordinator {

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
    proxy.close();

    CliRun run = run(line);

    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err())
        .isEqualTo(
            "sealift: no cluster answers at %s/; check the address, or start it: sealift up%n"
                .formatted(proxy.endpoint()));
  }

  @Test
  void anOutageIsToldOnceAndSoIsItsEnd() throws Exception {
    ClientSettings settings =
        new ClusterFinder(environment()).find(Optional.empty(), Optional.empty()).settings();
    List<String> notes = new CopyOnWriteArrayList<>();
    ApiClient client = new ApiClient(settings, Duration.ofMinutes(1), notes::add);
    client.call(RegionApi.LIST_REGIONS);
    proxy.close();
    CompletableFuture<Object> answer =
        CompletableFuture.supplyAsync(
            () -> {
              try {
                return client.call(RegionApi.LIST_REGIONS);
              } catch (IOException | InterruptedException e) {
                return e;
              }
            },
            task -> new Thread(task).start());
    while (notes.isEmpty()) {
      Thread.onSpinWait();
    }
    proxy.reopen();

    assertThat(answer.get(60, TimeUnit.SECONDS)).isInstanceOf(RegionsJson.class);
    assertThat(notes).hasSize(2);
    assertThat(notes.get(0)).contains("cannot reach " + proxy.endpoint(), "trying again");
    assertThat(notes.get(1)).startsWith(proxy.endpoint()).endsWith("is back");
  }

  @Test
  void waitingOutlivesTheCoordinatorsRestart() throws Exception {
    imported("web");
    engine.hold("south");
    CountDownLatch waiting = new CountDownLatch(2);
    proxy.before("GET /v1/jobs/.*", number -> waiting.countDown());
    CompletableFuture<CliRun> run =
        CompletableFuture.supplyAsync(
            () -> run("image copy web --to south --wait"), task -> new Thread(task).start());
    assertThat(waiting.await(60, TimeUnit.SECONDS)).isTrue();

    proxy.close();
    coordinator.restartWith(TransferMode.AUTO);
    engine.recover("south");
    proxy.reopen();

    assertThat(run.get(60, TimeUnit.SECONDS).exitCode()).isZero();
  }
}
