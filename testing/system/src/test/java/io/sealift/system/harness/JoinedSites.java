package io.sealift.system.process;

import io.sealift.app.broker.FreePort;
import io.sealift.client.ClientSettings;
import io.sealift.client.ClusterFinder;
import io.sealift.client.report.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A cluster of {@code sealift server init} and {@code sealift join}, with a directory for each
 * machine.
 */
public final class JoinedSites implements AutoCloseable {
  public static final String SERVER = "north";

  private final Path work;
  private final int apiPort = FreePort.any();
  private final int kafkaPort = FreePort.any();
  private final Map<String, String> environment;
  private final Terminal terminal;
  private final String recoveryKey;
  private final Map<String, SealiftProcess> running = new HashMap<>();

  /** Writes the server's settings, and starts nothing. */
  public JoinedSites(Path work, String host, String certificateLifetime) throws IOException {
    this.work = work;
    this.environment = Map.of("XDG_CONFIG_HOME", work.resolve("config").toString());
    this.terminal = new Terminal(work, environment);
    this.recoveryKey =
        terminal
            .here(
                on(
                    SERVER,
                    "server init --host %s --region north --set coordinator.metrics-port=0 --set coordinator.port=%d --set broker.port=%d --set authority.certificate-lifetime=%s"
                        .formatted(host, apiPort, kafkaPort, certificateLifetime)))
            .path("recoveryKey")
            .asText();
  }

  /** Returns the words of a set-up command for a machine, with free ports for its agent. */
  public String[] on(String machine, String command) {
    return "%s --dir %s --set agent.block-port=0 --set agent.control-port=0 --set agent.management-port=0"
        .formatted(command.replaceFirst("^sealift ", ""), directory(machine))
        .split(" ", -1);
  }

  public Path directory(String machine) {
    return work.resolve(machine);
  }

  /** Is logged in as the administrator. */
  public Terminal terminal() {
    return terminal;
  }

  public ClientSettings login() throws IOException, InterruptedException, CommandFailure {
    return new ClusterFinder(environment).find(Optional.empty(), Optional.empty()).settings();
  }

  SavedBackup backUp() throws IOException {
    return SavedBackup.create(terminal, recoveryKey, work);
  }

  /** Logs in with the key that a restored coordinator has written, and confirms the restore. */
  void confirmRestore(String url) throws IOException {
    Path server = directory(SERVER);
    String key = Files.readString(server.resolve("coordinator/administrator.env"));
    String authority = server.resolve("tls/ca/ca.pem").toString();
    Terminal.runHere(environment, key, "login", url, "--ca", authority).succeeded();
    terminal.here("confirm-restore", "--yes");
  }

  public int kafkaPort() {
    return kafkaPort;
  }

  /** Returns the command that {@code region add} prints. */
  public String add(String region) {
    return terminal.here("region", "add", region).path("command").asText();
  }

  /** Starts a role, and returns at once. */
  public SealiftProcess launch(String machine, String role, String... wrapper) {
    SealiftProcess process =
        SealiftProcess.startUnder(
            List.of(wrapper),
            work,
            Map.of(),
            List.of(
                role,
                "--json",
                "--config",
                directory(machine).resolve(role + ".properties").toString()));
    running.put(machine + role, process);
    return process;
  }

  /** Starts roles at once, and returns when they are ready. */
  public void start(String machine, String... roles) {
    Stream.of(roles)
        .map(role -> launch(machine, role))
        .toList()
        .forEach(process -> process.awaitLine(SealiftProcess.READY));
  }

  public String log(String machine, String role) {
    return Objects.requireNonNull(running.get(machine + role)).out();
  }

  public void stop(String machine, String role) {
    SealiftProcess process = Objects.requireNonNull(running.remove(machine + role));
    process.signal("TERM");
    process.awaitExit();
  }

  void signal(String machine, String role, String name) {
    Objects.requireNonNull(running.get(machine + role)).signal(name);
  }

  /** {@code kill -9}. */
  void kill(String machine, String role) {
    Objects.requireNonNull(running.remove(machine + role)).kill();
  }

  @Override
  public void close() {
    running.values().forEach(SealiftProcess::close);
  }
}
