package io.sealift.system.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.app.broker.FreePortFinder;
import io.sealift.client.ClientSettings;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.container.ComposePrometheus;
import io.sealift.system.log.RoleLogs;
import io.sealift.system.process.QuickStart;
import io.sealift.system.process.Terminal;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * The cluster of {@code deploy/compose/compose.yaml}, under a name, on ports and in volumes of its
 * own, started and removed by {@code deploy/compose/cluster}; all other changes are made by {@link
 * Docker}, as an operator does it. What its containers say is left in {@code target/compose.log}.
 */
public final class ComposeCluster implements Cluster {
  public static final Duration TIMEOUT = Duration.ofMinutes(4);
  public static final List<String> REGIONS = List.of("north", "south", "west");

  private static final Path FILE = Path.of("../../deploy/compose/compose.yaml");
  private static final List<String> COORDINATORS = List.of("coordinator-1", "coordinator-2");
  private static final String AUTHORITIES = "/var/lib/sealift/tls/ca.pem";
  private static final String ADMINISTRATOR = "/var/lib/sealift/coordinator/administrator.env";

  private static final String QUICK = String.join(" ", QuickStart.options());

  private final Path files;
  private final Path client;
  private final Path log;
  private final Docker docker;
  private final String project;
  private final int port = Unchecked.get(FreePortFinder::any);

  private ComposeCluster(String name, Map<String, String> variables) {
    project = "sealift-test-" + name + ProcessHandle.current().pid();
    files =
        Unchecked.get(() -> Files.createDirectories(Path.of("target/compose-" + name + "files")));
    client =
        Unchecked.get(() -> Files.createDirectories(Path.of("target/compose-" + name + "client")));
    log = Path.of("target/" + name + "compose.log");
    Map<String, String> environment =
        new HashMap<>(
            Map.of(
                "SEALIFT_FILES",
                absolute(files),
                "SEALIFT_CLIENT",
                absolute(client),
                "COMPOSE_PROJECT_NAME",
                project,
                "COMPOSE_FILE",
                absolute(FILE),
                "SEALIFT_JVM_OPTIONS",
                QUICK,
                "SEALIFT_PORT",
                Integer.toString(port),
                "SEALIFT_PROMETHEUS_PORT",
                "0",
                "SEALIFT_GRAFANA_PORT",
                "0"));
    // Brokers advertise their ports, so Docker cannot choose these.
    for (int broker = 1; broker <= 3; broker++) {
      environment.put(
          "SEALIFT_KAFKA_PORT_" + broker, Integer.toString(Unchecked.get(FreePortFinder::any)));
    }
    environment.putAll(variables);
    this.docker = new Docker(environment);
  }

  /** Returns a further cluster, which a test starts with the commands of a page. */
  public static ComposeCluster unstarted(String name) {
    return new ComposeCluster(name + "-", Map.of());
  }

  /** Returns the published port of the API. */
  public int port() {
    return port;
  }

  /** Builds the images, and starts two agents in each region. Returns when all are healthy. */
  public static ComposeCluster open() {
    ComposeCluster cluster = new ComposeCluster("", Map.of("SEALIFT_AGENTS", "2"));
    boolean started = false;
    try {
      cluster.compose("up", "--build", "--detach", "--wait");
      // The README's command alone must lead to backups.
      Awaitility.await("the first backup")
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofSeconds(2))
          .until(() ->
              cluster
                  .compose("exec", "-T", "coordinator-1", "find", "coordinator")
                  .contains(".backup"));
      String printed = cluster.script("cluster", "up", "--no-build");
      assertThat(printed)
          .contains(
              cluster.endpoint() + "/console/",
              cluster.published("http", "grafana", 3000).toString(),
              absolute(cluster.monitoringPassword()));
      // Only now is the cluster new. The tests then break it in many ways.
      ComposePrometheus prometheus = new ComposePrometheus(cluster);
      Awaitility.await("a new cluster without alerts")
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofSeconds(2))
          .untilAsserted(() -> {
            assertThat(prometheus.answers("count_over_time(sealift_backup_safe[1m]) > 2")).isTrue();
            // The disk is that of the test's machine. A new cluster on one machine rightly
            // warns of its backups.
            assertThat(prometheus.ask("alerts").findValues("labels"))
                .map(labels -> labels.path("code").asText(labels.path("alertname").asText()))
                .allMatch(
                    name -> name.matches(".*(Full|_FULL)|BACKUP_LOCAL|RECOVERY_KEY_UNCHECKED"));
          });
      started = true;
      return cluster;
    } finally {
      if (!started) {
        cluster.close();
      }
    }
  }

  private static String absolute(Path path) {
    return path.toAbsolutePath().normalize().toString();
  }

  /** Everything as the file says it, and well; what runs so already is left alone. */
  public void up() {
    collectLogs();
    script("cluster", "up", "--no-build", "--remove-orphans");
  }

  private URI endpoint() {
    return URI.create("https://127.0.0.1:" + port);
  }

  /** Waits until a container that was started by itself is well. */
  public void awaitHealth(String container) {
    Awaitility.await("the health of " + container)
        .atMost(TIMEOUT)
        .until(
            () -> docker.call("inspect", "--format", "{{.State.Health.Status}}", container),
            "healthy"::equals);
  }

  /**
   * Waits until a container's health check, run by hand, is content: the engine's is older news.
   */
  public void awaitCheck(String container) {
    String check =
        docker.call("inspect", "--format", "{{index .Config.Healthcheck.Test 1}}", container);
    Awaitility.await("a good check of " + container)
        .atMost(TIMEOUT)
        .until(() -> docker.run(List.of("exec", container, "sh", "-c", check)).exitCode() == 0);
  }

  /** Where a container's port is reached on this machine. */
  public URI published(String scheme, String service, int port) {
    return URI.create(scheme + "://" + compose("port", service, Integer.toString(port)));
  }

  private String administrator() {
    return docker.call(
            "exec",
            COORDINATORS.stream()
                .flatMap(name -> containers(name).stream())
                .findFirst()
                .orElseThrow(),
            "cat",
            ADMINISTRATOR)
        + "\n";
  }

  /** The administrator, at the API's published port. */
  public ClientSettings settings() {
    Map<String, String> values = new HashMap<>();
    administrator()
        .lines()
        .map(line -> line.split("=", 2))
        .forEach(pair -> values.put(pair[0], pair[1]));
    return new ClientSettings(
        endpoint(),
        new AccessKey(
            Objects.requireNonNull(values.get(ClientSettings.ACCESS_KEY_ID)),
            Objects.requireNonNull(values.get(ClientSettings.ACCESS_KEY_SECRET))),
        Optional.of(authorities()));
  }

  private void learnAuthorities() {
    write(authorities(), compose("exec", "-T", "coordinator-1", "cat", AUTHORITIES));
  }

  /** Whom users of the API trust. */
  private Path authorities() {
    return client.resolve("ca.pem");
  }

  /** The file with the password of Prometheus and Grafana. */
  public Path monitoringPassword() {
    return client.resolve("monitoring.password");
  }

  /** The directory that the command line's container sees as its own. */
  public Path files() {
    return files;
  }

  public Docker docker() {
    return docker;
  }

  /** {@code docker compose} with this cluster's file and name; must end well. */
  public String compose(String... arguments) {
    return docker.call(line(arguments));
  }

  private List<String> line(String... arguments) {
    List<String> line = new ArrayList<>(List.of("compose"));
    line.addAll(List.of(arguments));
    return line;
  }

  @Override
  public void start(Role... roles) {
    Stream.of(roles).forEach(role -> compose("start", service(role)));
    containersOf(roles).forEach(this::awaitHealth);
  }

  @Override
  public void stop(Role... roles) {
    containersOf(roles).forEach(container -> docker.call("stop", container));
  }

  @Override
  public void kill(Role... roles) {
    containersOf(roles).forEach(container -> docker.call("kill", container));
  }

  private Stream<String> containersOf(Role... roles) {
    return Stream.of(roles)
        .map(role -> containers(service(role)).get(role.isAgent() ? role.number() - 1 : 0));
  }

  private static String service(Role role) {
    return role.isAgent() ? "agent-" + role.site() : role.name();
  }

  @Override
  public JsonNode run(String... arguments) {
    String options = "JVM_OPTIONS=-Xmx256m -XX:+UseSerialGC " + QUICK;
    List<String> line = line("run", "--rm", "-T", "-e", options, "sealift");

    line.addAll(List.of(arguments));
    line.add("--json");
    return docker.run(line).json();
  }

  /** The running containers of a service, by id. */
  public List<String> containers(String service) {
    return compose("ps", "--quiet", "--status", "running", service).lines().sorted().toList();
  }

  /** The container of the coordinator that decides. */
  public String activeCoordinator() {
    return Awaitility.await("a coordinator that decides")
        .atMost(TIMEOUT)
        .until(
            () ->
                COORDINATORS.stream()
                    .filter(name -> !containers(name).isEmpty())
                    .filter(name -> tells(name, "sealift_engine_owner", 1))
                    .findFirst(),
            Optional::isPresent)
        .map(name -> containers(name).get(0))
        .orElseThrow();
  }

  /** Waits until every broker has what the others have: only then may another one leave. */
  public void awaitReplicas() {
    Awaitility.await("all replicas")
        .atMost(TIMEOUT)
        .until(() ->
            COORDINATORS.stream()
                .allMatch(name -> tells(name, "sealift_kafka_underreplicated_partitions", 0)));
  }

  private boolean tells(String coordinator, String metric, double value) {
    String metrics = "https://" + coordinator + ".edge:9104/metrics";
    return compose("exec", "-T", coordinator, "curl", "-fsS", "--cacert", AUTHORITIES, metrics)
        .lines()
        .anyMatch(line -> line.startsWith(metric) && line.endsWith(" " + value));
  }

  /** All running containers, by id. */
  public List<String> containers() {
    return compose("ps", "--quiet", "--status", "running").lines().toList();
  }

  /** The name that Docker gave to a network of the file. */
  public String network(String name) {
    return project + "_" + name;
  }

  /**
   * Makes certificates anew, with one more option than the cluster's own; users of the API learn of
   * a new authority.
   */
  public void certificates(String option) {
    Map<String, String> environment = new HashMap<>(docker.environment());
    environment.put("SEALIFT_CERTIFICATES", option);
    new Docker(environment).call(line("run", "--rm", "-T", "init-certificates"));
    learnAuthorities();
  }

  /**
   * Runs shell commands, which must end well, in a directory that replaces the repository. Its
   * {@code ./sealift compose} reaches this cluster, with the directories {@code files} and {@code
   * client}.
   */
  public Terminal.Ended shell(Path directory, String commands) {
    String setUp =
        """
        cd "$0"
        if [ ! -e sealift ]; then
          mkdir deploy files && ln -s .. deploy/compose && ln -s "$1" . && ln -s "${1%/*}/deploy/producers" deploy && cp -r "$SEALIFT_CLIENT" client
        fi
        export SEALIFT_FILES=$PWD/files SEALIFT_CLIENT=$PWD/client
        """;
    return succeed(
        List.of(
            "bash",
            "-euxc",
            setUp + commands,
            absolute(directory),
            absolute(Path.of("../../sealift"))));
  }

  /** Returns the output of a script in {@code deploy/compose}, which must end well. */
  private String script(String name, String... arguments) {
    List<String> line = new ArrayList<>(List.of(absolute(FILE.resolveSibling(name))));
    line.addAll(List.of(arguments));
    return succeed(line).out();
  }

  private Terminal.Ended succeed(List<String> line) {
    Terminal.Ended ended = docker.execute(line);
    assertThat(ended.exitCode()).as("%s: %s%s", line, ended.out(), ended.err()).isZero();
    return ended;
  }

  /** Puts new containers in the place of a service's, as an operator does it. */
  public void replace(String service) {
    collectLogs();
    script("replace", service);
  }

  /** What tells a name's certificate for Kafka, and its key, from every other. */
  public String fingerprint(String name) {
    return docker.call(
        "run",
        "--rm",
        "--volume=" + network("tls-" + name) + ":/tls:ro",
        "--user=0:0",
        "--entrypoint=sha256sum",
        "apache/kafka:4.4.0",
        "/tls/kafka.pem");
  }

  /** The interface by which this machine is in a network of the file. */
  public String bridge(String name) {
    return "br-"
        + docker.call("network", "inspect", "--format", "{{.Id}}", network(name)).substring(0, 12);
  }

  private static void write(Path file, String text) {
    Unchecked.run(() -> Files.writeString(file, text));
  }

  /** Passes the logs to the check for errors. A container's log is deleted with the container. */
  public void collectLogs() {
    RoleLogs.add("compose", docker.run(line("logs", "--no-color", "--no-log-prefix")).out());
  }

  @Override
  public void close() {
    write(log, docker.run(line("logs", "--no-color", "--timestamps")).out());
    script("cluster", "down", "--volumes", "--remove-orphans", "--timeout=0");
  }
}
