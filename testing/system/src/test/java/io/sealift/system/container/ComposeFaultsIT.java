package io.sealift.system.container;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.model.FailureCode;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.harness.ComposeCluster;
import io.sealift.system.harness.Docker;
import io.sealift.system.harness.Role;
import io.sealift.system.process.DiskImages;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Parts of the deployed cluster come, go and die while a copy runs, and it ends right. */
@OnContainers
class ComposeFaultsIT {
  private static final int MEBIBYTES = 80;
  // So that what happens to a copy happens midway; afterwards it goes as fast as it can.
  private static final long RATE = 96 << 10;
  private static final String SOURCE = "agent-north";
  private static final String TARGET = "agent-south";

  private ComposeCluster cluster;
  private Docker docker;

  // Not in a constructor: JUnit makes instances of tests that it skips.
  @BeforeEach
  void start(ComposeCluster shared) {
    cluster = shared;
    docker = cluster.docker();
  }

  @AfterEach
  void mend() {
    cluster.up();
  }

  @Test
  void aCopyEndsRightWhateverHappensToItsCluster() {
    Path disk = DiskImages.write(cluster.files().resolve("faults.raw"), MEBIBYTES, 17);
    Copy copy = startCopy(new ClusterUser(cluster).importImage("north", disk));

    copy.meets("an agent comes, another is drained", () -> scaleAndDrain(copy.user()));
    copy.meets("its region is cut off", () -> cutOff(copy.user()));
    copy.meets("the coordinator is killed", () -> docker.call("kill", cluster.activeCoordinator()));
    cluster.activeCoordinator();
    copy.meets("a broker is killed", () -> cluster.kill(Role.KAFKA.withNumber(2)));
    copy.meets("its source is cut off", () -> cutSource(copy));
    copy.meets("an agent is killed", () -> docker.call("kill", busyAgent(copy.user())));

    copy.user().unlimit(copy.jobId());
    copy.user().assertCopiesEqual(copy.user().client().awaitSucceeded(copy.jobId()), disk);
    // Agents that were cut off are seen by their health checks again.
    cluster.containers(SOURCE).forEach(cluster::awaitCheck);
    cluster.containers(TARGET).forEach(cluster::awaitCheck);
  }

  @Test
  void aKafkaWithoutItsMajorityIsNamedInsteadOfTheSites() {
    ClusterUser user = new ClusterUser(cluster);
    cluster.awaitReplicas();

    cluster.kill(Role.KAFKA.withNumber(2), Role.KAFKA.withNumber(3));

    user.await(
        "Kafka as the cause",
        () ->
            user.client()
                .get("/v1/problems")
                .path("problems")
                .valueStream()
                .anyMatch(problem -> problem.path("code").asText().equals("KAFKA_UNAVAILABLE")));
  }

  /** A container of the target's region whose agent works now. */
  private String busyAgent(ClusterUser user) {
    List<String> busy = new ArrayList<>();
    user.await(
        "an agent that works",
        () -> {
          for (JsonNode agent : user.client().get("/v1/agents").path("agents")) {
            // A limited copy never takes an agent's last free slot, so with one it would not show.
            assertThat(agent.path("slots").asInt()).as("slots with this heap").isGreaterThan(1);
            if (agent.path("region").asText().equals("south")
                && agent.path("alive").asBoolean()
                && agent.path("freeSlots").asInt() < agent.path("slots").asInt()) {
              // The agents are named after their containers.
              busy.add(agent.path("agentId").asText().substring("south-".length()));
            }
          }
          return !busy.isEmpty();
        });
    return busy.get(0);
  }

  private void scaleAndDrain(ClusterUser user) {
    String leaving = busyAgent(user);
    cluster.compose("up", "--detach", "--no-recreate", "--scale", TARGET + "=3", TARGET);
    user.await("three agents", () -> user.agentsOf("south") == 3);
    docker.call("stop", leaving);
    assertThat(docker.call("inspect", "--format", "{{.State.ExitCode}}", leaving))
        .as("how an agent ends that is told to stop")
        .isIn("0", "143");
  }

  /** The source's agents are not reached by the others, though all of them reach Kafka. */
  private void cutSource(Copy copy) {
    List<String> agents = cluster.containers(SOURCE);
    String backbone = cluster.network("backbone");
    agents.forEach(agent -> docker.call("network", "disconnect", backbone, agent));
    try {
      copy.user()
          .await(
              "a copy that waits for its source",
              () ->
                  ClusterClient.targets(copy.user().client().job(copy.jobId()))
                      .anyMatch(target ->
                          target
                              .at("/waitingReason/code")
                              .asText()
                              .equals(FailureCode.SOURCE_UNREACHABLE.name())));
    } finally {
      // "up" would not repair this for the next test.
      agents.forEach(agent -> docker.call("network", "connect", backbone, agent));
    }
  }

  /**
   * The target's agents lose the other regions and Kafka, until none of them is heard, and come
   * back with other addresses.
   */
  private void cutOff(ClusterUser user) {
    String backbone = cluster.network("backbone");
    String region = cluster.network("region-south");
    // Docker gives the lowest address that is free to who comes first.
    List<String> agents =
        cluster.containers(TARGET).stream()
            .sorted(Comparator.comparing((String agent) -> address(agent, region)).reversed())
            .toList();
    for (String agent : agents) {
      docker.call("network", "disconnect", backbone, agent);
      docker.call("network", "disconnect", region, agent);
    }
    user.await("the agents' silence", () -> user.agentsOf("south") == 0);
    for (String agent : agents) {
      docker.call("network", "connect", backbone, agent);
      docker.call(
          "network", "connect", "--alias", TARGET, "--alias", "agents.region", region, agent);
    }
  }

  private String address(String container, String network) {
    String format = "{{(index .NetworkSettings.Networks \"%s\").IPAddress}}".formatted(network);
    return docker.call("inspect", "--format", format, container);
  }

  private Copy startCopy(String imageId) {
    ClusterUser user = new ClusterUser(cluster);
    return new Copy(user, user.copy(imageId, RATE, "south=alias/acs/ecs", "west"));
  }

  /** A copy that runs. */
  private record Copy(ClusterUser user, String jobId) {
    /** Something happens to it midway. */
    void meets(String what, Runnable event) {
      long before = bytesDone();
      user.await("a copy that moves before " + what, () -> bytesDone() != before);
      event.run();
      assertThat(user.client().job(jobId).path("state").asText()).as(what).isEqualTo("RUNNING");
    }

    private long bytesDone() {
      return ClusterClient.targets(user.client().job(jobId))
          .filter(target -> target.path("region").asText().equals("south"))
          .mapToLong(target -> target.path("bytesDone").asLong())
          .sum();
    }
  }
}
