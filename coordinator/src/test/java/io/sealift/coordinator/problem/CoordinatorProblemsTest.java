package io.sealift.coordinator.problem;

import static io.sealift.coordinator.api.ApiFixture.ADMIN_KEY;
import static io.sealift.coordinator.api.ApiFixture.BOB_KEY;
import static io.sealift.coordinator.api.FakeJournal.EAST;
import static io.sealift.coordinator.api.FakeJournal.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.api.ProblemsFixture;
import io.sealift.coordinator.progress.CoordinatorRoster;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.Endpoint;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The problems of the coordinator itself, and of its Kafka. */
final class CoordinatorProblemsTest extends ProblemsFixture {

  @Test
  void aSilentKafkaIsNamedInPlaceOfTheAgents() throws Exception {
    pass(61);
    assertThat(listed(BOB_KEY)).containsExactly("HEAD_OFFICE_CUT_OFF cluster");

    api.kafka.reportPersistent("Kafka", "does not answer");

    assertThat(listed(BOB_KEY)).containsExactly("KAFKA_UNAVAILABLE cluster");
    assertThat(consequences(BOB_KEY, ProblemCode.KAFKA_UNAVAILABLE))
        .containsExactly(
            "The head office is cut off from its sites",
            "The state of east is unknown",
            "The state of west is unknown");
  }

  @Test
  void aFullDiskOfKafkaIsNamedFirst() throws Exception {
    api.diskShortage = Optional.of("the disk of Kafka's broker 1 has 0 MiB free");
    api.kafka.reportPersistent("Kafka", "does not answer");

    assertThat(listed(BOB_KEY)).containsExactly("KAFKA_DISK_FULL cluster");
    assertThat(consequences(BOB_KEY, ProblemCode.KAFKA_DISK_FULL))
        .containsExactly("Kafka does not answer");
    assertThat(problem(BOB_KEY, ProblemCode.KAFKA_DISK_FULL).path("detail").asText())
        .contains("broker 1 has 0 MiB free");
  }

  @Test
  void aCoordinatorThatStaysNotReadyIsAProblem() throws Exception {
    api.whyNotReady = Optional.of("the journal cannot be read");
    assertThat(listed(BOB_KEY)).isEmpty();

    pass(31, EAST, WEST);
    assertThat(problem(BOB_KEY, ProblemCode.COORDINATOR_NOT_READY).path("detail").asText())
        .contains("the journal cannot be read");

    api.whyNotReady = Optional.empty();
    assertThat(listed(BOB_KEY)).isEmpty();
  }

  @Test
  void twoMachinesWithTheSameSettingsAreNamedByTheirOwnAddresses() throws Exception {
    AgentMessage.AgentRegistered copy =
        TestAgents.on(new Endpoint("10.0.0.3", 9102), EAST, api.now);
    var claim =
        new AgentMessage.IdClaimed(
            copy.agentId(), EAST, "real", new Endpoint("10.0.0.2", 9102), Optional.empty());
    api.agents.recordRegistration(copy, api.now.minusSeconds(2));
    assertThat(api.agents.answerClaim(claim, api.now.minusSeconds(1))).isEmpty();
    api.agents.recordRegistration(copy, api.now);
    Optional<Endpoint> heldAt = api.agents.answerClaim(claim, api.now).orElseThrow().heldAt();
    var _ =
        api.agents.answerClaim(
            new AgentMessage.IdClaimed(copy.agentId(), EAST, "real", claim.address(), heldAt),
            api.now);

    assertThat(problem(BOB_KEY, ProblemCode.AGENT_CLONED).path("detail").asText())
        .contains("the first at 10.0.0.3:9102, and a second at 10.0.0.2:9102");
  }

  private void observe(String... coordinators) {
    for (int time = 0; time < 3; time++) {
      api.roster.observe(Set.of(coordinators));
    }
  }

  @Test
  void aCoordinatorThatNeverHadAStandbyIsNotNagged() throws Exception {
    // Kafka lists a stopped coordinator for a moment beside its replacement.
    api.roster.observe(Set.of("test", "predecessor"));
    observe("test");
    assertThat(listed(ADMIN_KEY)).isEmpty();

    pass(61, EAST, WEST);
    assertThat(listed(ADMIN_KEY)).isEmpty();
  }

  @Test
  void aLostStandbyIsAProblemUntilAnotherRunsOrItsFileIsDeleted() throws Exception {
    observe("test", "second");
    observe("test");
    assertThat(listed(ADMIN_KEY)).isEmpty();

    pass(61, EAST, WEST);
    assertThat(problem(ADMIN_KEY, ProblemCode.STANDBY_MISSING).path("detail").asText())
        .contains("Start second again", api.roster.file().toString());
    assertThat(listed(BOB_KEY)).isEmpty();

    var restarted = new CoordinatorRoster("test", api.roster.file());
    restarted.observe(Set.of("test"));
    assertThat(restarted.hasLostStandby()).isTrue();
    restarted.observe(Set.of("test", "third"));
    assertThat(restarted.hasLostStandby()).isFalse();

    Files.delete(api.roster.file());
    observe("test");
    pass(31, EAST, WEST);
    assertThat(listed(ADMIN_KEY)).isEmpty();
  }

  @Test
  void aBrokerThatStaysOutOfSyncIsAProblem() throws Exception {
    api.kafka.recordLaggingBrokers(List.of(2));
    assertThat(listed(ADMIN_KEY)).isEmpty();

    pass(61, EAST, WEST);
    assertThat(problem(ADMIN_KEY, ProblemCode.KAFKA_DEGRADED).path("detail").asText())
        .contains("broker 2");
  }
}
