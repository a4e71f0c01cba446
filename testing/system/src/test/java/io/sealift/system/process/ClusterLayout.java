package io.sealift.system.process;

import io.sealift.app.broker.FreePort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * How to start each process of a cluster. The order does not matter, and each can be restarted.
 *
 * @param starts by the name of the process; each takes the environment of the process
 * @param clientFiles lines for the environment of clients
 */
public record ClusterLayout(
    Map<String, Function<Map<String, String>, SealiftProcess>> starts, List<Path> clientFiles) {
  /** The regions of a cluster in one process. */
  public static final List<String> REGIONS = List.of("a", "b");

  /** {@code sealift up}. */
  public static ClusterLayout oneProcess(Path directory, Path outputs) {
    List<String> up =
        List.of(
            "up", "--dir", directory.toString(), "--regions", String.join(",", REGIONS), "--json");
    return new ClusterLayout(
        Map.of("cluster", environment -> SealiftProcess.start(outputs, environment, up)),
        List.of(directory.resolve("client.env")));
  }

  /**
   * A broker, two coordinators, and agents with names such as {@code a-1}. The letter is the
   * region.
   */
  public static ClusterLayout separateRoles(Path directory, Path outputs, List<String> agents) {
    try {
      String kafka = Integer.toString(FreePort.any());
      Map<String, Function<Map<String, String>, SealiftProcess>> starts = new LinkedHashMap<>();
      starts.put(
          "kafka",
          environment ->
              SealiftProcess.startTestMain(
                  outputs,
                  environment,
                  KafkaMain.class,
                  List.of(directory.resolve("kafka").toString(), kafka)));
      int port = FreePort.any();
      for (int number = 1; number <= 2; number++) {
        Path file =
            Files.write(
                outputs.resolve("coordinator-%d.properties".formatted(number)),
                List.of(
                    "coordinator.id = coordinator-" + number,
                    "regions = " + String.join(", ", regionsOf(agents)),
                    "kafka.bootstrap-servers = localhost:" + kafka,
                    "kafka.replication-factor = 1",
                    "coordinator.data-directory = " + directory.resolve("coordinator"),
                    "coordinator.port = " + (number == 1 ? port : FreePort.any())));
        starts.put("coordinator-" + number, role(outputs, "coordinator", file));
      }
      for (String name : agents) {
        starts.put(name, role(outputs, "region-agent", agent(directory, outputs, name, kafka)));
      }
      Path endpoint =
          Files.writeString(
              outputs.resolve("endpoint.env"), "SEALIFT_ENDPOINT=http://localhost:" + port);
      Path key = directory.resolve("coordinator").resolve("administrator.env");
      return new ClusterLayout(starts, List.of(endpoint, key));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<String> regionsOf(List<String> agents) {
    return agents.stream().map(name -> name.substring(0, 1)).distinct().toList();
  }

  private static Path agent(Path directory, Path outputs, String name, String kafka)
      throws IOException {
    String region = name.substring(0, 1);
    Path files = directory.resolve("regions").resolve(region);
    return Files.write(
        outputs.resolve(name + ".properties"),
        List.of(
            "agent.id = " + name,
            "agent.region = " + region,
            "kafka.bootstrap-servers = localhost:" + kafka,
            "agent.store-directory = " + files.resolve("store"),
            "agent.key-ring-directory = " + files.resolve("keyring"),
            "agent.slots = 1"));
  }

  private static Function<Map<String, String>, SealiftProcess> role(
      Path outputs, String command, Path file) {
    return environment ->
        SealiftProcess.start(outputs, environment, List.of(command, "--config", file.toString()));
  }

  /** The environment of a client. The cluster must have been ready once. */
  public Map<String, String> client() {
    Map<String, String> environment = new HashMap<>();
    try {
      for (Path file : clientFiles) {
        for (String line : Files.readAllLines(file)) {
          int equals = line.indexOf('=');
          environment.put(line.substring(0, equals), line.substring(equals + 1));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return environment;
  }
}
