package io.sealift.coordinator.decision;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.copy;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.state.PendingSnapshotDeletion;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.model.AgentId;
import io.sealift.model.CopyJobId;
import io.sealift.model.KeyId;
import io.sealift.model.SnapshotId;
import io.sealift.model.TaskId;
import io.sealift.protocol.message.AgentRegistry;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.ReportMessage.StoreInventory;
import io.sealift.protocol.message.TaskHeader;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What one agent's credentials can cost the whole cluster. */
class FloodTest {
  private static final AgentId REAL = new AgentId("real");
  private final FakeRegions cluster = new FakeRegions();

  private void register(String names, int count, int slots) {
    for (int i = 0; i < count; i++) {
      cluster
          .decider()
          .agentRegistered(
              TestAgents.agent(names + i, SOUTH, slots, slots, cluster.now), cluster.now);
    }
  }

  @Test
  void aRegionHasNoMoreSlotsThanTheLargestWhateverAnAgentInvents() {
    cluster.agent(SOUTH, REAL.value(), 1, 1);
    register("invented-", 2 * AgentRegistry.MAX_AGENTS_PER_REGION, Integer.MAX_VALUE);

    assertThat(cluster.decider().roster().slots(SOUTH, cluster.now)).isEqualTo(16_000);
  }

  @Test
  void theJournalDoesNotGrowByTheSnapshotsThatAnAgentInvents() {
    // Nothing is garbage in a region that the journal does not know.
    cluster.agent(SOUTH, REAL.value(), 1, 1);
    cluster.creating(copy("t", cluster.image(0), to(SOUTH)), ACME);
    for (int page = 0; page < 3; page++) {
      String start = "s-%dx".formatted(page);
      List<SnapshotId> invented =
          IntStream.range(0, StoreInventory.MAX_SNAPSHOTS - 1)
              .mapToObj(i -> new SnapshotId(start + i))
              .toList();
      cluster.report(new StoreInventory(REAL, SOUTH, invented));
    }

    assertThat(cluster.state.all(PendingSnapshotDeletion.class, PendingSnapshotDeletion.KIND))
        .hasSize(StoreInventory.MAX_SNAPSHOTS);
  }

  @Test
  void theJournalDoesNotGrowByTheKeysThatAnAgentInvents() {
    for (int i = 0; i < 200; i++) {
      KeyDescription invented =
          new KeyDescription(
              new KeyId(KeyId.PREFIX + i),
              SOUTH,
              Optional.empty(),
              KeyState.ENABLED,
              1,
              "",
              cluster.now,
              Optional.empty(),
              Optional.empty(),
              0);
      TaskHeader own = new TaskHeader(new TaskId("t-own"), 1, new CopyJobId("j-own"), SOUTH);
      cluster.report(new ReportMessage.KeyChanged(own, cluster.attempt(), REAL, invented));
    }

    assertThat(cluster.state.all(RegionKey.class, RegionKey.KIND)).hasSize(100);
  }
}
