package io.sealift.coordinator.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AgentId;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class LiveAgentsTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final RegionId EAST = new RegionId("east");
  private static final RegionId WEST = new RegionId("west");

  private final LiveAgents agents = new LiveAgents();

  private static AgentRegistered agent(String id, RegionId region, int freeSlots) {
    return TestAgents.agent(id, region, 4, freeSlots, NOW);
  }

  @Test
  void anAgentIsAliveForEightSecondsAfterItsLastWord() {
    agents.recordRegistration(agent("east-1", EAST, 1), NOW);
    assertThat(agents.aliveIn(EAST, NOW.plusSeconds(8))).hasSize(1);
    assertThat(agents.aliveIn(EAST, NOW.plusSeconds(9))).isEmpty();
    agents.recordRegistration(agent("east-1", EAST, 1), NOW.plusSeconds(5));
    assertThat(agents.aliveIn(EAST, NOW.plusSeconds(9))).hasSize(1);
    assertThat(agents.all()).hasSize(1);
  }

  @Test
  void aClockThatIsSetBackKeepsNoDeadAgentAlive() {
    agents.recordRegistration(agent("east-1", EAST, 3), NOW);
    Instant setBack = NOW.minus(Duration.ofHours(1));
    assertThat(agents.aliveIn(EAST, setBack)).isEmpty();
    agents.recordRegistration(agent("east-1", EAST, 1), setBack);
    assertThat(agents.aliveIn(EAST, setBack))
        .extracting(AgentRegistered::freeSlots)
        .containsExactly(1);
  }

  @Test
  void aMachineThatWasReplacedWhileTheClockWasAheadCountsAfterTheCorrection() {
    Instant ahead = NOW.plus(Duration.ofDays(1));
    agents.recordRegistration(agent("old", EAST, 1), ahead.minusSeconds(60));
    agents.markReplaced(EAST, ahead);

    agents.dueRollCalls(new ClusterState(), NOW);
    agents.recordRegistration(agent("new", EAST, 1), NOW.plusSeconds(1));

    assertThat(agents.all())
        .extracting(AgentRegistered::agentId)
        .containsExactly(new AgentId("new"));
    assertThat(agents.admits(EAST, NOW.minusSeconds(1))).isFalse();
  }

  @Test
  void aCorrectedClockAdmitsARegionThatWasAddedAgainButNoRemovedOne() {
    agents.markRemoved(EAST);
    agents.markRemoved(WEST);
    agents.markAdded(EAST, NOW.plus(Duration.ofDays(1)));

    agents.dueRollCalls(new ClusterState(), NOW);
    agents.recordRegistration(agent("east-1", EAST, 1), NOW.plusSeconds(1));
    agents.recordRegistration(agent("west-1", WEST, 1), NOW.plusSeconds(1));

    assertThat(agents.all()).extracting(AgentRegistered::region).containsExactly(EAST);
  }

  @Test
  void anAgentThatLeftIsGone() {
    agents.recordRegistration(agent("east-1", EAST, 1), NOW);
    agents.unregister(new QualifiedAgentId(EAST, new AgentId("east-1")));
    assertThat(agents.all()).isEmpty();
    assertThat(agents.isAlive(new QualifiedAgentId(EAST, new AgentId("east-1")), NOW)).isFalse();
  }

  @Test
  void twoRegionsMayHaveAgentsOfTheSameId() {
    agents.recordRegistration(agent("agent-1", EAST, 1), NOW);
    agents.recordRegistration(agent("agent-1", WEST, 2), NOW);
    assertThat(agents.all()).extracting(AgentRegistered::region).containsExactly(EAST, WEST);
    agents.unregister(new QualifiedAgentId(WEST, new AgentId("agent-1")));
    assertThat(agents.aliveIn(EAST, NOW)).hasSize(1);
    assertThat(agents.aliveIn(WEST, NOW)).isEmpty();
  }

  @Test
  void aTransferGoesToTheIdlestLiveAgentOfItsRegion() {
    agents.recordRegistration(agent("east-1", EAST, 1), NOW);
    agents.recordRegistration(agent("east-2", EAST, 3), NOW);
    agents.recordRegistration(agent("east-3", EAST, 3), NOW);
    agents.recordRegistration(agent("east-4", EAST, 4), NOW.minusSeconds(60));
    agents.recordRegistration(agent("west-1", WEST, 4), NOW);
    assertThat(agents.pickForTransfer(EAST, NOW).orElseThrow().agentId())
        .isEqualTo(new AgentId("east-2"));
    assertThat(agents.pickForTransfer(new RegionId("north"), NOW)).isEmpty();
    assertThat(agents.aliveIn(EAST, NOW)).hasSize(3);
  }

  @Test
  void aRegionIsAwayAMinuteAfterItsLastAgent() {
    RegionId region = new RegionId("far");
    AgentRegistered only = TestAgents.agent("far-1", region, 1, 1, Instant.EPOCH);
    agents.recordRegistration(only, Instant.EPOCH);
    agents.unregister(only.qualifiedId());

    assertThat(agents.isAway(region, Instant.EPOCH.plusSeconds(60))).isFalse();
    assertThat(agents.isAway(region, Instant.EPOCH.plusSeconds(61))).isTrue();
  }

  @Test
  void aSiteThatFellSilentBeforeTheClockWasSetBackIsAway() {
    agents.recordRegistration(agent("east-1", EAST, 1), NOW);

    assertThat(agents.isAway(EAST, NOW.minus(Duration.ofHours(1)))).isTrue();
  }
}
