package io.sealift.coordinator.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.AgentMessage.IdClaimed;
import io.sealift.protocol.view.SiteMessage.ClaimAnswered;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RollCallsTest {
  private static final RegionId EAST = new RegionId("east");
  private static final AgentRegistered BUSY = TestAgents.agent("east-1", EAST, 1, 1, at(0));

  private final LiveAgents agents = new LiveAgents();

  private final ClusterState state = new ClusterState();

  private static Instant at(int second) {
    return Instant.EPOCH.plusSeconds(second);
  }

  private List<RegionId> due(int second) {
    return agents.dueRollCalls(state, at(second));
  }

  private Optional<ClaimAnswered> claim(int second) {
    return agents.answerClaim(
        new IdClaimed(BUSY.agentId(), EAST, "other", BUSY.controlEndpoint(), Optional.empty()),
        at(second));
  }

  @BeforeEach
  void rest() {
    agents.recordRegistration(BUSY.withResting(true), at(0));
  }

  @Test
  void anAgentThatNobodyNeedsIsNotCalledAndLivesFor150Seconds() {
    assertThat(due(100)).isEmpty();

    assertThat(agents.isAlive(EAST, at(150))).isTrue();
    assertThat(agents.isAway(EAST, at(150))).isFalse();
    assertThat(agents.isAlive(EAST, at(151))).isFalse();
  }

  @Test
  void aRebootedMachineGetsItsIdEightSecondsAfterTheOnlyCall() {
    assertThat(claim(30)).isEmpty();

    assertThat(due(30)).containsExactly(EAST);
    assertThat(due(31)).isEmpty();

    assertThat(claim(38)).isEmpty();
    assertThat(claim(39).orElseThrow().heldAt()).isEmpty();
  }

  @Test
  void aCloneIsRefusedWhenTheOriginalAnswersTheCall() {
    assertThat(claim(30)).isEmpty();
    assertThat(due(30)).containsExactly(EAST);

    agents.recordRegistration(BUSY, at(31));

    assertThat(claim(32).orElseThrow().heldAt()).contains(BUSY.controlEndpoint());
    assertThat(due(32)).isEmpty();
  }

  @Test
  void aSiteThatConfirmsNoViewIsCalledAndThenGone() {
    agents.views().setDesiredView(EAST, "new", at(10));

    assertThat(due(11)).isEmpty();
    assertThat(due(21)).containsExactly(EAST);
    assertThat(agents.isAlive(EAST, at(30))).isFalse();
  }

  @Test
  void anOwnerWhoseClockWasAheadKeepsNoAgentAwake() {
    agents.engineClaimed(at(1_000_000));

    assertThat(due(5)).isEmpty();
  }

  @Test
  void aNewOwnerOfTheEngineNeedsEveryAgent() {
    agents.engineClaimed(at(5));

    assertThat(due(5)).containsExactly(EAST);
    agents.recordRegistration(BUSY.withResting(true), at(130));
    assertThat(due(131)).isEmpty();
  }
}
