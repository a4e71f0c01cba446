package io.sealift.system.container;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.runtime.json.StrictJson;
import io.sealift.system.harness.ComposeCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** What an agent reaches of all that listens in the cluster. */
@OnContainers
class ComposeReachIT {
  // In the kernel's table of sockets: the port of who listens.
  private static final String LISTENING =
      "s/^ *[0-9]*: [0-9A-F]*:([0-9A-F]{4}) [0-9A-F:]* 0A .*/\\1/p";
  // Several at a time: what the engine drops is known by its silence alone.
  private static final String TRY_ALL =
      "printf '%s\\n' \"$@\" | xargs -P 16 -I{} timeout 3 bash -c"
          + " 'exec 3<>/dev/tcp/{} && echo {}' 2>/dev/null || true";

  @Test
  void anAgentReachesItsRegionAndKafkaAndTheApiAndOtherAgentsBlocksAndControlsAndNothingElse(
      ComposeCluster cluster) throws IOException {
    String agent = cluster.containers("agent-north").get(0);
    Map<String, String> places = places(cluster, agent);
    List<String> line = new ArrayList<>(List.of("exec", agent, "bash", "-c", TRY_ALL, "try"));
    line.addAll(places.keySet());

    Set<String> reached = new TreeSet<>();
    cluster.docker().call(line).lines().map(places::get).forEach(reached::add);

    assertThat(places.values())
        .contains(
            "coordinator-1 8080",
            "coordinator-1 9104",
            "agent-south 9101",
            "kafka-1 9094",
            "kafka-1 29091",
            "prometheus 9090",
            "proxy 8405");
    assertThat(reached)
        .containsExactly(
            "agent-north 9101",
            "agent-north 9102",
            "agent-north 9103",
            "agent-south 9102",
            "agent-south 9103",
            "agent-west 9102",
            "agent-west 9103",
            "kafka-1 9092",
            "kafka-2 9092",
            "kafka-3 9092",
            "proxy 8080");
  }

  /** Each port that another container listens on, at each of its addresses, with its service. */
  private static Map<String, String> places(ComposeCluster cluster, String agent)
      throws IOException {
    Map<String, String> places = new TreeMap<>();
    for (String container : cluster.containers()) {
      if (container.equals(agent)) {
        continue;
      }
      JsonNode known = StrictJson.mapper().readTree(cluster.docker().call("inspect", container));
      String service = known.at("/0/Config/Labels").path("com.docker.compose.service").asText();
      for (int port : ports(cluster, container)) {
        for (JsonNode network : known.at("/0/NetworkSettings/Networks")) {
          places.put(network.path("IPAddress").asText() + "/" + port, service + " " + port);
        }
      }
    }
    return places;
  }

  private static List<Integer> ports(ComposeCluster cluster, String container) {
    return cluster
        .docker()
        .call("exec", container, "sed", "-nE", LISTENING, "/proc/net/tcp", "/proc/net/tcp6")
        .lines()
        .distinct()
        .map(port -> Integer.parseInt(port, 16))
        .toList();
  }
}
