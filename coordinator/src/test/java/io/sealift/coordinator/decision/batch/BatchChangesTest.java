package io.sealift.coordinator.decision.batch;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static io.sealift.coordinator.decision.FakeRegions.copy;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.state.AgentTask.Segment;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.TaskId;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.TaskHeader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What is undone was never there. */
class BatchChangesTest {
  private final FakeRegions cluster = new FakeRegions();

  @Test
  void aSegmentWhoseSealingIsUndoneIsHandedOut() {
    TargetCopy target = cluster.creating(copy("t", cluster.image(0, 1), to(SOUTH)), ACME);
    Set<Segment> pending = Set.copyOf(cluster.state.openWork().pending(target.id()));
    assertThat(pending).hasSize(2);
    AttemptId attempt = cluster.attempt();
    ReportMessage late =
        new ReportMessage.SegmentSealed(
            new TaskHeader(new TaskId("t-gone"), 1, target.jobId(), target.region()),
            attempt,
            new AgentId("agent-2"),
            target.snapshots().get(0),
            cluster.receipt(0, attempt, 100));
    BatchChanges changes = new BatchChanges(cluster.state, cluster.now);
    cluster.decider().report(changes, late, cluster.now);
    assertThat(cluster.state.openWork().pending(target.id())).hasSize(1);

    changes.undo(BatchChanges.Savepoint.START);

    assertThat(cluster.state.openWork().pending(target.id()))
        .containsExactlyInAnyOrderElementsOf(pending);
  }

  @Test
  void onlyWhatCameAfterTheMarkIsUndone() {
    Image image = cluster.image(0);
    BatchChanges changes = new BatchChanges(cluster.state, cluster.now);
    command(changes, "first", new Command.SubmitCopy(copy("t-1", image, to(SOUTH))));
    Map<String, Entity> entities = new TreeMap<>(cluster.state.entities());
    var records = changes.records();
    var events = List.copyOf(changes.events());
    BatchChanges.Savepoint first = changes.savepoint();
    command(changes, "second", new Command.SubmitCopy(copy("t-2", image, to(WEST))));
    assertThat(changes.events()).hasSizeGreaterThan(events.size());

    changes.undo(first);

    assertThat(cluster.state.entities()).isEqualTo(entities);
    assertThat(changes.records()).isEqualTo(records);
    assertThat(changes.events()).isEqualTo(events);
  }

  private void command(BatchChanges changes, String id, Command command) {
    cluster
        .decider()
        .command(changes, new CommandMessage(id, ACME, command, Optional.empty()), cluster.now);
  }
}
