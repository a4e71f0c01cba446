package io.sealift.system.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.app.broker.FreePortFinder;
import io.sealift.system.installation.PageCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * An installation on another team's Kafka, set up with the files of the guide "Using your own
 * Kafka".
 */
final class TenantInstallation implements AutoCloseable {
  static final String GUIDE = "guides/own-kafka.md";

  private final PlainKafka kafka;
  private final String prefix;
  private final Workplace place;
  private final int port = FreePortFinder.any();
  private final Map<String, SealiftProcess> roles = new HashMap<>();

  TenantInstallation(Path directory, PlainKafka kafka, String prefix, String administrator)
      throws IOException {
    this.kafka = kafka;
    this.prefix = prefix;
    this.place = new Workplace(Files.createDirectories(directory), Map.of());
    Files.copy(kafka.authorityFile(), directory.resolve("kafka-ca.pem"));
    Files.writeString(
        directory.resolve("kafka-admin.properties"),
        loginBlock("bootstrap.servers=", administrator));
    DiskImages.write(directory.resolve("disk.raw"), 8, prefix.hashCode());
  }

  Path directory() {
    return place.directory();
  }

  /**
   * Returns the guide's {@code init kafka} command for a single broker, with further replacements.
   */
  String initCommand(String part, Object... values) throws IOException {
    return PageCommands.find(GUIDE, part, values)
        .replace("--prefix images.", "--prefix " + prefix)
        .replace("--replication-factor 3", "--replication-factor 1");
  }

  /**
   * Runs shell commands that need no login, and returns their output. A failure includes the roles'
   * logs, which are deleted with the test's directory.
   */
  String run(String lines) throws IOException {
    try {
      return place.run(lines);
    } catch (AssertionError failure) {
      StringBuilder logs = new StringBuilder();
      roles.forEach((name, role) ->
          logs.append("%nlog of %s:%n%s%s".formatted(name, role.out(), role.err())));
      throw new AssertionError(failure.getMessage() + logs, failure);
    }
  }

  /** Runs shell commands as the administrator of the installation, and returns their output. */
  String runLoggedIn(String lines) throws IOException {
    return run(guideCopy().lines().findFirst().orElseThrow() + "\n" + lines);
  }

  /** Returns the guide's commands that import, copy and compare an image. */
  String guideCopy() throws IOException {
    return PageCommands.find(GUIDE, "cmp disk.raw", "8080", port);
  }

  void startCoordinator(String user, String regions) throws IOException {
    String own =
        PageCommands.find(
            GUIDE,
            "coordinator.data-directory",
            "north,south",
            regions,
            "factor = 3",
            "factor = 1");
    start("head", "coordinator", scram(user) + own + "\ncoordinator.port = " + port)
        .awaitLine(SealiftProcess.READY);
  }

  void startAgent(String region, String kafkaSettings) throws IOException {
    start(
        region,
        "region-agent",
        kafkaSettings + PageCommands.find(GUIDE, "agent.store-directory", "north", region));
  }

  /** Returns the guide's Kafka settings for a role that logs in with SCRAM. */
  String scram(String user) throws IOException {
    return loginBlock("kafka.bootstrap-servers", user).replace("= images.", "= " + prefix) + "\n";
  }

  /** Returns the guide's Kafka settings for a role that logs in with OAUTHBEARER. */
  String oauth(String user) throws IOException {
    return scram(user).replaceAll("(?m)^kafka.client.sasl.*\\n", "")
        + PageCommands.find(
            GUIDE,
            "token.endpoint.url",
            "https://login.example/token",
            kafka.tokenUrl(),
            "= USER",
            "= " + user,
            "SECRET",
            PlainKafka.password(user))
        + "\n";
  }

  private String loginBlock(String part, String user) throws IOException {
    return PageCommands.find(
        GUIDE,
        part,
        "kafka.example:9093",
        kafka.address(),
        "USER",
        user,
        "SECRET",
        PlainKafka.password(user));
  }

  private SealiftProcess start(String name, String role, String settings) throws IOException {
    Path file = Files.createDirectories(directory().resolve(name)).resolve(role + ".properties");
    Files.writeString(file, settings + "\n");
    SealiftProcess process = place.start("sealift %s --json --config %s".formatted(role, file));
    roles.put(name, process);
    return process;
  }

  void awaitAgents(int count) {
    awaitOutput("sealift region list --json | grep -o '\"agents\":1' | wc -l", count + "\n");
  }

  /** Repeats a command as the administrator until its output contains the text. */
  void awaitOutput(String command, String text) {
    Awaitility.await(command)
        .atMost(SealiftProcess.TIMEOUT)
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(
            () -> assertThat(runLoggedIn("(%s) 2>&1 || true".formatted(command))).contains(text));
  }

  void stop(String name) {
    Objects.requireNonNull(roles.remove(name)).close();
  }

  /** Checks the output of all commands and roles, and all reports. */
  void assertNoPasswordWasPrinted() throws IOException {
    try (Stream<Path> files = Files.list(directory())) {
      assertThat(files.filter(file -> file.toString().matches(".*\\.(out|err|txt)")))
          .isNotEmpty()
          .allSatisfy(
              file -> assertThat(file).content(UTF_8).doesNotContain(PlainKafka.password("")));
    }
  }

  @Override
  public void close() {
    roles.values().forEach(SealiftProcess::close);
  }
}
