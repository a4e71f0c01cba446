package io.sealift.coordinator.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.model.AgentId;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.AgentMessage.IdClaimed;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.view.SiteMessage.ClaimAnswered;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which machine gets an agent's id. Each claim takes a second. */
class IdClaimsTest {
  private static final RegionId EAST = new RegionId("east");
  private static final AgentId ID = new AgentId("east-1");
  private static final Optional<Endpoint> NEW = Optional.empty();
  private static final Optional<Endpoint> REFUSED =
      Optional.of(TestAgents.ControlPort.UNUSED.endpoint());

  private final LiveAgents agents = new LiveAgents();
  private Instant now = Instant.parse("2026-01-02T12:00:00Z");

  private void register() {
    now = now.plusMillis(1);
    agents.recordRegistration(TestAgents.agent(ID.value(), EAST, 1, 1, now), now);
  }

  private Optional<ClaimAnswered> claim(String machine, Optional<Endpoint> heldAt) {
    now = now.plusSeconds(1);
    return agents.answerClaim(
        new IdClaimed(ID, EAST, machine, new Endpoint("10.0.0.8", 7102), heldAt), now);
  }

  private static ClaimAnswered grant(String machine) {
    return new ClaimAnswered(ID, machine, Optional.empty());
  }

  @Test
  void aMachineThatHasRebootedGetsItsIdAtOnce() {
    register();
    now = now.plusSeconds(20);

    assertThat(claim("next-boot", NEW)).contains(grant("next-boot"));
  }

  @Test
  void theSuccessorOfAStoppedAgentGetsItsIdAtOnce() {
    register();
    agents.unregister(new QualifiedAgentId(EAST, ID));

    assertThat(claim("moved", NEW)).contains(grant("moved"));
  }

  @Test
  void theSuccessorOfAKilledAgentIsNeverCalledAClone() {
    register();
    for (int second = 1; second <= 8; second++) {
      assertThat(claim("moved", NEW)).isEmpty();
    }

    assertThat(claim("moved", NEW)).contains(grant("moved"));
  }

  /**
   * A heartbeat from a clock that was ahead is dated when the coordinator reads it. That can be
   * later than the claims that follow it in the topic.
   */
  @Test
  void aMachineThatRebootsWithAnEarlierClockIsNotTakenForAClone() {
    register();
    now = now.minusSeconds(5);
    for (int second = 1; second <= 13; second++) {
      assertThat(claim("next-boot", NEW)).isEmpty();
    }

    assertThat(claim("next-boot", NEW)).contains(grant("next-boot"));
  }

  @Test
  void aMachineIsRefusedWhenTheAgentRegistersBetweenItsClaims() {
    register();
    assertThat(claim("clone", NEW)).isEmpty();
    register();

    assertThat(claim("clone", NEW)).contains(new ClaimAnswered(ID, "clone", REFUSED));
  }

  @Test
  void aCloneReplacesItsSilentOriginalOnlyAfterARestart() {
    register();

    IntStream.range(0, 3600).forEach(any -> assertThat(claim("clone", REFUSED)).isEmpty());

    assertThat(claim("clone", NEW)).contains(grant("clone"));
  }

  @Test
  void aRestartedCoordinatorGrantsNothingToARefusedClone() {
    assertThat(claim("clone", REFUSED)).isEmpty();
  }

  @Test
  void aRebootedOriginalGetsItsIdBeforeItsWaitingClone() {
    register();
    IntStream.range(0, 40).forEach(any -> claim("clone", REFUSED));

    assertThat(claim("next-boot", NEW)).contains(grant("next-boot"));
  }

  @Test
  void ofTwoMachinesThatStartTogetherOnlyTheFirstGetsTheId() {
    assertThat(claim("one", NEW)).contains(grant("one"));
    assertThat(claim("two", NEW)).isEmpty();
    // The first answer may be lost.
    assertThat(claim("one", NEW)).contains(grant("one"));
  }

  @Test
  void aCloneIsListedWhileItClaims() {
    register();
    claim("moved", NEW);
    assertThat(agents.cloneIn(EAST, now)).isEmpty();
    claim("clone", REFUSED);

    assertThat(agents.cloneIn(EAST, now)).map(IdClaimed::machine).contains("clone");
    assertThat(agents.cloneIn(EAST, now.plusSeconds(9))).isEmpty();
  }

  @Test
  void inventedIdsGiveACompactedTopicOnlyFewKeys() {
    assertThat(
            IntStream.range(0, 100_000)
                .mapToObj(number -> new ClaimAnswered(AgentId.of(EAST, number), "m", NEW).key())
                .distinct()
                .count())
        .isLessThanOrEqualTo(4096);
  }
}
