package io.sealift.coordinator.job;

import static io.sealift.coordinator.job.TestCluster.ACME;
import static io.sealift.coordinator.job.TestCluster.NORTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.view.CatalogReader;
import io.sealift.copy.CopyJobId;
import io.sealift.protocol.TaskMessage;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WaitingOperationTest {
  private static final Instant NOW = Instant.EPOCH;

  private final TestCluster cluster = new TestCluster();
  private final LiveAgents agents = new LiveAgents();

  private Optional<String> waitingReason(CopyJobId id) {
    return new CatalogReader(new ProgressAggregator(), agents)
        .operation(cluster.state, ACME, id, NOW)
        .orElseThrow()
        .waitingReason();
  }

  @Test
  void aRebuildSaysThatItWaitsUntilAnAgentIsHeard() {
    Account administrator = TestAccounts.account(ACME, Account.Role.ADMINISTRATOR);
    cluster.state.apply(administrator.key(), administrator);
    cluster.agents(NORTH, 4, 4);
    cluster.accepted(ACME, new Command.RebuildRegion(NORTH.value(), Operation.Effect.ADD));
    CopyJobId id = cluster.take(TaskMessage.ReadManifests.class).head().jobId();
    assertThat(waitingReason(id)).contains("region north-1 has no running agent");

    agents.heard(TestAgents.withVault("one", NORTH, Optional.empty(), NOW), NOW);

    assertThat(waitingReason(id)).isEmpty();
  }
}
