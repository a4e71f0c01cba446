package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.harness.Role;
import io.sealift.system.harness.SeparateRoles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every role in a process of its own; one after the other is stopped, killed or held while a copy
 * runs.
 */
@Tag("gate")
class RolesIT {
  private static final int MEBIBYTES = 192;
  // A copy at this rate outlasts what happens to it; afterwards it goes as fast as it can.
  private static final String RATE = "2MiB";
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  @TempDir Path work;

  @Test
  void copiesOutliveAgentsThatLeaveACoordinatorAnAgentTheBrokerAndAFrozenAgent()
      throws IOException {
    Path disk = DiskImages.write(work.resolve("disk.raw"), MEBIBYTES, 5);
    try (SeparateRoles roles =
        SeparateRoles.openWithStandby(
            work,
            List.of(Role.agent("a"), Role.agent("a", 2), Role.agent("b"), Role.agent("b", 2)),
            List.of(Role.agent("b", 3), Role.agent("b", 4)))) {
      roles.awaitAgents();
      // A standby signs the tickets of an upload itself.
      String source =
          roles
              .standbyTerminal()
              .here("image", "import", "--region", "a", "--name", "roles", disk.toString())
              .path("imageId")
              .asText();

      String drained = copyWhileAgentsLeave(roles, source);
      roles.start(Role.agent("b", 3));
      copyWhileOthersAreKilledAndHeld(roles, source, disk);

      Terminal terminal = roles.ownerTerminal();
      assertThat(terminal.here("image", "list").path("images")).hasSize(3);
      terminal.assertExportIsSame(drained, "b", disk);
    }
  }

  /** Agents that are told to stop end what they have begun, and leave well within their grace. */
  private static String copyWhileAgentsLeave(SeparateRoles roles, String source) {
    Terminal terminal = roles.ownerTerminal();
    JsonNode copy = copy(terminal, source, "b", "roles");
    String jobId = copy.path("jobId").asText();
    awaitMore(terminal, jobId, 0);

    List<SealiftProcess> leaving =
        List.of(roles.process(Role.agent("b")), roles.process(Role.agent("a")));
    leaving.forEach(agent -> agent.signal("TERM"));
    unlimit(terminal, jobId);

    leaving.forEach(agent -> assertThat(agent.awaitExit()).as(agent.err()).isZero());
    String imageId = awaitImage(terminal, copy);
    for (Role agent : List.of(Role.agent("b"), Role.agent("b", 2))) {
      // On a busy machine, an agent may warn at its start that it waits for Kafka.
      String log = roles.process(agent).out();
      assertThat(log.substring(log.indexOf("region agent ready")))
          .contains("\"level\":\"INFO\"")
          .doesNotContain("failureCode", "\"WARN\"", "\"ERROR\"");
    }
    return imageId;
  }

  private static void copyWhileOthersAreKilledAndHeld(
      SeparateRoles roles, String source, Path disk) {
    Terminal terminal = roles.ownerTerminal();
    JsonNode copy = copy(terminal, source, "b=alias/acs/ecs", "service");
    String jobId = copy.path("jobId").asText();

    awaitMore(terminal, jobId, 0);
    roles.killOwner();
    terminal = roles.ownerTerminal();
    long done = awaitMore(terminal, jobId, bytesDone(terminal, jobId));
    roles.kill(Role.agent("b", 2));
    done = awaitMore(terminal, jobId, done);
    roles.kill(Role.KAFKA);
    roles.start(Role.KAFKA);
    awaitMore(terminal, jobId, done);
    SealiftProcess frozen = roles.process(Role.agent("b", 3));
    frozen.signal("STOP");
    roles.start(Role.agent("b", 4));
    unlimit(terminal, jobId);
    String imageId = awaitImage(terminal, copy);
    frozen.signal("CONT");

    // It lives on, and what it still does harms nothing.
    terminal.assertExportIsSame(imageId, "b", disk);
    assertThat(frozen.isAlive()).isTrue();
    terminal.assertExportIsSame(imageId, "b", disk);
  }

  private static JsonNode copy(Terminal terminal, String source, String target, String name) {
    return terminal.here(
        "image",
        "copy",
        source,
        "--region",
        "a",
        "--to",
        target,
        "--name",
        name,
        "--max-rate",
        RATE);
  }

  private static void unlimit(Terminal terminal, String jobId) {
    terminal.here("job", "limit", jobId, "--max-rate", "none");
  }

  /** Waits for the end of a copy, which must be a good one, and gives the image's id. */
  private static String awaitImage(Terminal terminal, JsonNode copy) {
    String jobId = copy.path("jobId").asText();
    JsonNode job = await(terminal, jobId, one -> !one.path("state").asText().equals("RUNNING"));
    assertThat(job.path("state").asText()).as(job.toString()).isEqualTo("SUCCEEDED");
    return copy.path("targets").path(0).path("imageId").asText();
  }

  private static long bytesDone(Terminal terminal, String jobId) {
    return ClusterClient.bytesDone(terminal.here("job", "show", jobId));
  }

  private static long awaitMore(Terminal terminal, String jobId, long before) {
    JsonNode job = await(terminal, jobId, now -> ClusterClient.bytesDone(now) > before);
    assertThat(job.path("state").asText()).as(job.toString()).isEqualTo("RUNNING");
    return ClusterClient.bytesDone(job);
  }

  private static JsonNode await(Terminal terminal, String jobId, Predicate<JsonNode> condition) {
    return Awaitility.await("job " + jobId)
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(100))
        .until(() -> terminal.get("/v1/jobs/" + jobId), condition);
  }
}
