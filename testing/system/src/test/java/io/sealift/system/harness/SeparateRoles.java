package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.app.broker.FreePort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** A broker, two coordinators and agents, each in a process of its own. */
final class SeparateRoles implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final Path work;
  private final int agentCount;
  private final ClusterLayout layout;
  private final Map<String, SealiftProcess> processes = new LinkedHashMap<>();
  private final Map<String, String> endpoints = new HashMap<>();
  private final Map<String, URI> metrics = new HashMap<>();
  private final HttpClient http = HttpClient.newHttpClient();

  /**
   * Starts the cluster.
   *
   * @param agents names such as {@code a-1}, for the region a
   * @param spare the agents that start only on demand
   */
  SeparateRoles(Path work, List<String> agents, List<String> spare) {
    this.work = work;
    agentCount = agents.size();
    layout =
        ClusterLayout.separateRoles(
            work, work, Stream.concat(agents.stream(), spare.stream()).toList());

    boolean started = false;
    try {
      // In this order, agents have no reason for warnings.
      start("kafka");
      start("coordinator-1");
      List<String> others = Stream.concat(Stream.of("coordinator-2"), agents.stream()).toList();
      others.forEach(this::launch);
      others.forEach(this::awaitReady);
      started = true;
    } finally {
      if (!started) {
        close();
      }
    }
  }

  private void launch(String name) {
    Map<String, String> settings =
        name.startsWith("coordinator") ? coordinatorSettings(name) : Map.of();
    processes.put(name, Objects.requireNonNull(layout.starts().get(name), name).apply(settings));
  }

  private Map<String, String> coordinatorSettings(String name) {
    try {
      int port = FreePort.any();
      metrics.put(name, URI.create("http://127.0.0.1:%d/metrics".formatted(port)));
      // A second copy to a region must take as long as the first one.
      return Map.of(
          "SEALIFT_COPY_TRANSFER",
          "full",
          "SEALIFT_COORDINATOR_METRICS_PORT",
          Integer.toString(port));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void awaitReady(String name) {
    String line = process(name).awaitLine("ready ");
    if (name.startsWith("coordinator")) {
      endpoints.put(name, line.substring("ready ".length()).strip());
    }
  }

  /** Starts one more process, or a killed one again, and waits until it is ready. */
  void start(String name) {
    launch(name);
    awaitReady(name);
  }

  /** A terminal that talks to the coordinator that owns the engine. */
  Terminal terminal() {
    return terminal(awaitOwner());
  }

  /** A terminal that talks to a coordinator that stands by. */
  Terminal standbyTerminal() {
    String owner = awaitOwner();
    return terminal(
        endpoints.keySet().stream().filter(name -> !name.equals(owner)).findAny().orElseThrow());
  }

  private Terminal terminal(String coordinator) {
    Map<String, String> environment = new HashMap<>(layout.client());
    environment.put("SEALIFT_ENDPOINT", Objects.requireNonNull(endpoints.get(coordinator)));
    return new Terminal(work, environment);
  }

  /** Waits until the coordinator knows every agent. */
  void awaitAgents() {
    Awaitility.await("all agents")
        .atMost(TIMEOUT)
        .until(
            () ->
                terminal()
                        .get("/v1/agents")
                        .path("agents")
                        .valueStream()
                        .filter(agent -> agent.path("alive").asBoolean())
                        .count()
                    == agentCount);
  }

  SealiftProcess process(String name) {
    return Objects.requireNonNull(processes.get(name), name);
  }

  /** {@code kill -9}. */
  void kill(String name) {
    process(name).kill();
  }

  /**
   * Kills the coordinator that owns the engine and waits until the other one does; its endpoint is
   * the one to use now.
   */
  Terminal killOwner() {
    String owner = awaitOwner();
    kill(owner);
    endpoints.remove(owner);
    assertThat(awaitOwner()).isNotEqualTo(owner);
    return terminal();
  }

  /** Starts the killed coordinator again. */
  void restartCoordinator() {
    Stream.of("coordinator-1", "coordinator-2")
        .filter(name -> !endpoints.containsKey(name))
        .forEach(this::start);
  }

  private String awaitOwner() {
    List<String> owners = new ArrayList<>();
    Awaitility.await("an owner of the engine")
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(100))
        .until(
            () -> {
              owners.clear();
              endpoints.keySet().stream().filter(this::owns).forEach(owners::add);
              return owners.size() == 1;
            });
    return owners.get(0);
  }

  private boolean owns(String coordinator) {
    try {
      HttpRequest request =
          HttpRequest.newBuilder(metrics.get(coordinator)).timeout(Duration.ofSeconds(5)).build();
      return http.send(request, HttpResponse.BodyHandlers.ofString())
          .body()
          .lines()
          .anyMatch(line -> line.startsWith("sealift_engine_owner") && line.endsWith(" 1.0"));
    } catch (IOException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  @Override
  public void close() {
    processes.values().forEach(SealiftProcess::close);
  }
}
