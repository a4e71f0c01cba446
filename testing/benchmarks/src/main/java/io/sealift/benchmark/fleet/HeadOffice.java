package io.sealift.benchmark.fleet;

import io.sealift.app.Sealift;
import io.sealift.benchmark.measure.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The three processes of a head office, with the memory of the Debian package. Confined to one
 * thread.
 */
final class HeadOffice implements AutoCloseable {

  private static final String KAFKA = "kafka";
  private static final String COORDINATOR = "coordinator";
  private static final String AGENT = "region-agent";

  /** A branch with the head office's boot id would count as local, and get no backups. */
  private static final String AS_ANOTHER_MACHINE =
      "mount --bind boot-id /proc/sys/kernel/random/boot_id && exec \"$@\"";

  private final NetworkHost host;
  private final Path directory;
  private final Map<String, Process> roles = new HashMap<>();

  /** The directory is that of {@code server init}. */
  HeadOffice(NetworkHost host, Path directory) {
    this.host = host;
    this.directory = directory;
  }

  /** Starts all roles as after a reboot, and does not wait for them. */
  void start() throws IOException, InterruptedException {
    Files.writeString(directory.resolve("boot-id"), UUID.randomUUID().toString());
    start(KAFKA, "-Xms128m -Xmx512m -XX:MaxDirectMemorySize=128m");
    start(COORDINATOR, "-Xms128m -Xmx512m -XX:MaxDirectMemorySize=128m");
    start(AGENT, "-Xms128m -Xmx1g -XX:MaxDirectMemorySize=640m -XX:+UseSerialGC");
  }

  private void start(String role, String memory) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(List.of("unshare", "--mount", "sh", "-c", AS_ANOTHER_MACHINE, role));
    // In a run of minutes, the optimizing compiler would use more CPU time than the releases.
    command.addAll(
        ChildProcess.command(
            Sealift.class, memory + " -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m"));
    command.addAll(List.of(role, "--config", directory.resolve(role + ".properties").toString()));
    ProcessBuilder process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log(role).toFile()));
    roles.put(role, host.spawn(process));
  }

  /** Shuts all roles down, in systemd's order. */
  void stop() throws IOException, InterruptedException {
    for (String role : List.of(COORDINATOR, AGENT, KAFKA)) {
      process(role).destroy();
      if (!process(role).waitFor(2, TimeUnit.MINUTES)) {
        throw new IOException(role + " does not stop");
      }
    }
  }

  /** The CPU time of Kafka and the coordinator since their start. */
  Duration cpuTime() {
    return Stream.of(KAFKA, COORDINATOR)
        .map(role -> process(role).info().totalCpuDuration().orElseThrow())
        .reduce(Duration.ZERO, Duration::plus);
  }

  /**
   * The ERROR lines of Sealift's own roles. Kafka also uses this level when the machine is slow.
   */
  List<String> errors() throws IOException {
    List<String> errors = new ArrayList<>();
    for (String role : List.of(COORDINATOR, AGENT)) {
      Files.readAllLines(log(role)).stream()
          .filter(line -> line.contains("ERROR "))
          .forEach(errors::add);
    }
    return errors;
  }

  private Path log(String role) {
    return directory.resolve(role + ".log");
  }

  private Process process(String role) {
    return Objects.requireNonNull(roles.get(role), role);
  }

  @Override
  public void close() {
    roles.values().forEach(process -> process.destroyForcibly().onExit().join());
  }
}
