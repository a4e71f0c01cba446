package io.sealift.coordinator.decision;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static io.sealift.coordinator.decision.FakeRegions.copy;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.RegionWorkQueue;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.Image;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The engine looks only at regions that are due, and forgets none of them. */
class RegionVisitsTest {
  /** Registers an agent, without a turn of the engine. */
  private static void register(FakeRegions cluster, RegionId region, int slots) {
    cluster
        .decider()
        .agentRegistered(TestAgents.agent("agent", region, slots, slots, cluster.now), cluster.now);
  }

  private static Set<RegionId> servedInNextTurn(FakeRegions cluster) {
    cluster.pass(Duration.ZERO);
    return Set.copyOf(cluster.last.tasks().stream().map(AgentTask::region).toList());
  }

  @Test
  void regionsThatDoNotFitIntoATurnAreTheNextOnes() {
    List<RegionId> regions =
        IntStream.rangeClosed(0, RegionWorkQueue.BATCH_SIZE)
            .mapToObj(i -> new RegionId("r-" + i))
            .toList();
    Set<RegionId> all = new HashSet<>(regions);
    all.add(NORTH);
    FakeRegions cluster = new FakeRegions(TestPolicies.defaults(all));
    Image image = cluster.image(0);
    regions.forEach(region -> cluster.creating(copy(region.value(), image, to(region)), ACME));
    cluster.pass(Duration.ZERO);

    regions.forEach(region -> register(cluster, region, 1));

    assertThat(servedInNextTurn(cluster)).hasSize(RegionWorkQueue.BATCH_SIZE);
    assertThat(servedInNextTurn(cluster)).containsExactly(regions.get(RegionWorkQueue.BATCH_SIZE));
  }

  @Test
  void aRegionThatFillsEachTurnTakesTurnsWithTheOthers() {
    FakeRegions cluster = new FakeRegions();
    for (int i = 0; i < 200; i++) {
      AccountId account = new AccountId("account-" + i);
      Image image = cluster.image(account, "import", Optional.empty(), 0, 1, 2, 3);
      cluster.creating(copy("south", image, to(SOUTH)), account);
      cluster.creating(copy("west", image, to(WEST)), account);
    }
    cluster.pass(Duration.ZERO);

    register(cluster, SOUTH, 1_000);
    register(cluster, WEST, 1_000);

    for (RegionId region : List.of(SOUTH, WEST, SOUTH, WEST)) {
      assertThat(servedInNextTurn(cluster)).containsExactly(region);
    }
  }

  @Test
  void segmentsOfAnUndoneTurnAreHandedOutAgain() {
    FakeRegions cluster = new FakeRegions();
    cluster.creating(copy("t", cluster.image(0), to(SOUTH)), ACME);
    register(cluster, SOUTH, 1);
    assertThat(servedInNextTurn(cluster)).containsExactly(SOUTH);
    BatchChanges dispatched = cluster.last;
    assertThat(servedInNextTurn(cluster)).isEmpty();

    dispatched.undo(BatchChanges.Savepoint.START);

    assertThat(servedInNextTurn(cluster)).containsExactly(SOUTH);
  }
}
