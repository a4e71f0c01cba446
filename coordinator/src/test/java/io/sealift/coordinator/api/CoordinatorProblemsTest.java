package io.sealift.coordinator.api;

import static io.sealift.coordinator.api.ApiFixture.BOB_KEY;
import static io.sealift.coordinator.api.TestCluster.EAST;
import static io.sealift.coordinator.api.TestCluster.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.problem.ProblemCode;
import io.sealift.copy.RegionId;
import io.sealift.signature.AccessKey;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The problems of the coordinator itself, and of its Kafka. */
final class CoordinatorProblemsTest {
  private ApiFixture api;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    api = new ApiFixture(directory);
    pass(0, EAST, WEST);
  }

  @AfterEach
  void stop() {
    api.close();
  }

  /** Lets time pass, and then hears an agent of each of these regions. */
  private void pass(int seconds, RegionId... heard) {
    api.now = api.now.plusSeconds(seconds);
    for (RegionId region : heard) {
      api.agents.heard(TestAgents.agent("a-" + region, region, 1, 1, api.now), api.now);
    }
  }

  private Stream<JsonNode> problems(AccessKey caller) throws Exception {
    ApiFixture.Reply reply = api.get(caller, "/v1/problems");
    assertThat(reply.status()).as(reply.text()).isEqualTo(200);
    return reply.json().path("problems").valueStream();
  }

  private List<String> listed(AccessKey caller) throws Exception {
    return problems(caller)
        .map(one -> one.path("code").asText() + " " + one.path("subject").asText())
        .toList();
  }

  private JsonNode problem(AccessKey caller, ProblemCode code) throws Exception {
    return problems(caller)
        .filter(one -> one.path("code").asText().equals(code.name()))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aSilentKafkaIsNamedInPlaceOfTheAgents() throws Exception {
    pass(60);
    assertThat(listed(BOB_KEY)).containsExactly("NO_AGENT east", "NO_AGENT west");

    api.kafka.reportLasting("Kafka", "does not answer");

    assertThat(listed(BOB_KEY)).containsExactly("KAFKA_UNAVAILABLE cluster");
  }

  @Test
  void aFullDiskOfKafkaIsNamedFirst() throws Exception {
    api.diskShortage = Optional.of("the disk of Kafka's broker 1 has 0 MiB free");
    api.kafka.reportLasting("Kafka", "does not answer");

    assertThat(listed(BOB_KEY))
        .containsExactly("KAFKA_DISK_FULL cluster", "KAFKA_UNAVAILABLE cluster");
    assertThat(problem(BOB_KEY, ProblemCode.KAFKA_DISK_FULL).path("message").asText())
        .contains("broker 1 has 0 MiB free");
  }

  @Test
  void aCoordinatorThatStaysNotReadyIsAProblem() throws Exception {
    api.whyNotReady = Optional.of("the journal cannot be read");
    assertThat(listed(BOB_KEY)).isEmpty();

    pass(31, EAST, WEST);
    assertThat(problem(BOB_KEY, ProblemCode.COORDINATOR_NOT_READY).path("message").asText())
        .contains("the journal cannot be read");

    api.whyNotReady = Optional.empty();
    assertThat(listed(BOB_KEY)).isEmpty();
  }
}
