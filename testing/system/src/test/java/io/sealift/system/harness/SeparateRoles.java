package io.sealift.system.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.app.broker.FreePortFinder;
import io.sealift.system.process.KafkaMain;
import io.sealift.system.process.SealiftProcess;
import io.sealift.system.process.Shell;
import io.sealift.system.process.Terminal;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** A broker, two coordinators and agents, each in a process of its own. */
public final class SeparateRoles extends ProcessCluster {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String READY = "ready ";
  private static final List<Role> COORDINATORS =
      List.of(Role.COORDINATOR, Role.COORDINATOR.withNumber(2));

  private final int kafkaPort = FreePortFinder.any();
  private final int apiPort = FreePortFinder.any();
  private final Map<Role, URI> metrics = new HashMap<>();
  private final HttpClient http = HttpClient.newHttpClient();
  private boolean withStandby;

  /** Writes each role's settings to {@code NAME.properties} in the outputs, and starts nothing. */
  public SeparateRoles(Path directory, Path outputs, List<Role> agents) throws IOException {
    super(directory, outputs, READY);
    for (Role coordinator : COORDINATORS) {
      Files.write(
          settings(coordinator),
          List.of(
              "coordinator.id = " + coordinator.name(),
              "regions = " + String.join(", ", agents.stream().map(Role::site).distinct().toList()),
              "kafka.bootstrap-servers = localhost:" + kafkaPort,
              "kafka.replication-factor = 1",
              "coordinator.data-directory = " + directory.resolve("coordinator"),
              "coordinator.port = "
                  + (coordinator.number() == 1 ? apiPort : FreePortFinder.any())));
    }
    for (Role agent : agents) {
      Path files = directory.resolve("regions").resolve(agent.site());
      Files.write(
          settings(agent),
          List.of(
              "agent.id = " + agent.name(),
              "agent.region = " + agent.site(),
              "kafka.bootstrap-servers = localhost:" + kafkaPort,
              "agent.store-directory = " + files.resolve("store"),
              "agent.key-ring-directory = " + files.resolve("keyring"),
              "agent.slots = 1"));
    }
  }

  /** Starts all roles but the spare agents. Only such a cluster can find its engine's owner. */
  public static SeparateRoles openWithStandby(Path work, List<Role> agents, List<Role> spare)
      throws IOException {
    var cluster =
        new SeparateRoles(work, work, Stream.concat(agents.stream(), spare.stream()).toList());
    cluster.withStandby = true;
    boolean started = false;
    try {
      // In this order, agents have no reason for warnings.
      cluster.start(Role.KAFKA);
      cluster.start(Role.COORDINATOR);
      cluster.start(
          Stream.concat(Stream.of(COORDINATORS.get(1)), agents.stream()).toArray(Role[]::new));
      started = true;
      return cluster;
    } finally {
      if (!started) {
        cluster.close();
      }
    }
  }

  private Path settings(Role role) {
    return outputs.resolve(role.name() + ".properties");
  }

  @Override
  protected SealiftProcess spawn(Role role, Map<String, String> variables, List<String> wrapper) {
    if (role.equals(Role.KAFKA)) {
      List<String> line = List.of(directory.resolve("kafka").toString(), String.valueOf(kafkaPort));
      return SealiftProcess.startTestMain(outputs, variables, KafkaMain.class, line);
    }
    Map<String, String> all = new HashMap<>(variables);
    if (withStandby && !role.isAgent()) {
      int port = Unchecked.get(FreePortFinder::any);
      metrics.put(role, URI.create("http://127.0.0.1:%d/metrics".formatted(port)));
      all.put("SEALIFT_COORDINATOR_METRICS_PORT", Integer.toString(port));
      all.put(
          "SEALIFT_LOG_AUDIT_FILE",
          directory.resolve("audit/" + role.name() + ".jsonl").toString());
      // A second copy to a region must take as long as the first one.
      all.put("SEALIFT_COPY_TRANSFER", "full");
    }
    List<String> line = List.of(role.command(), "--config", settings(role).toString());
    return SealiftProcess.startUnder(wrapper, outputs, all, line);
  }

  @Override
  public Map<String, String> environment() {
    return environment("http://localhost:" + apiPort);
  }

  private Map<String, String> environment(String endpoint) {
    var variables =
        new HashMap<>(Shell.variables(directory.resolve("coordinator/administrator.env")));
    variables.put("SEALIFT_ENDPOINT", endpoint);
    return variables;
  }

  /** Returns the addresses of the coordinators' metrics, in a cluster with a standby. */
  public List<URI> coordinatorMetrics() {
    return List.copyOf(metrics.values());
  }

  /** A terminal that talks to the coordinator that owns the engine. */
  public Terminal ownerTerminal() {
    return terminalOf(awaitOwner());
  }

  public Terminal standbyTerminal() {
    return terminalOf(COORDINATORS.get(1 - COORDINATORS.indexOf(awaitOwner())));
  }

  private Terminal terminalOf(Role coordinator) {
    String endpoint = process(coordinator).lineOf(READY).substring(READY.length()).strip();
    return new Terminal(outputs, environment(endpoint));
  }

  /** Waits until the coordinator knows every agent that was ever started. */
  public void awaitAgents() {
    long agentCount = processes().keySet().stream().filter(Role::isAgent).count();
    Awaitility.await("all agents")
        .atMost(TIMEOUT)
        .until(() ->
            ownerTerminal()
                    .get("/v1/agents")
                    .path("agents")
                    .valueStream()
                    .filter(agent -> agent.path("alive").asBoolean())
                    .count()
                == agentCount);
  }

  /** Kills the coordinator that owns the engine, and returns it when the other has taken over. */
  public Role killOwner() {
    Role owner = awaitOwner();
    kill(owner);
    assertThat(awaitOwner()).isNotEqualTo(owner);
    return owner;
  }

  private Role awaitOwner() {
    return Awaitility.await("an owner of the engine")
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(100))
        .until(() -> COORDINATORS.stream().filter(this::owns).toList(), found -> found.size() == 1)
        .get(0);
  }

  private boolean owns(Role coordinator) {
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
}
