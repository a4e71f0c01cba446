package io.sealift.coordinator.decision.version;

import static io.sealift.coordinator.TestCommands.submitImport;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.TaskId;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.runtime.json.StrictJson;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** An id from the past never means something new. */
class StaleNamesTest {
  private final FakeRegions cluster = new FakeRegions();

  @Test
  void theCommitOfATaskFromALostJournalDoesNotCount() {
    cluster.agents(FakeRegions.SOUTH, 2, 2);
    TargetCopy target =
        cluster.creating(
            FakeRegions.copy("copy", cluster.image(0), FakeRegions.to(FakeRegions.SOUTH)),
            FakeRegions.ACME);
    cluster.perform(cluster.take(TaskMessage.CopySegment.class));
    TaskMessage.CommitTarget commit = cluster.take(TaskMessage.CommitTarget.class);
    TaskHeader lost = new TaskHeader(new TaskId("t-lost"), 1, target.jobId(), target.region());

    cluster.perform(new TaskMessage.CommitTarget(lost, commit.snapshots()));
    assertThat(cluster.again(target).state()).isInstanceOf(TargetState.Committing.class);

    cluster.perform(commit);
    assertThat(cluster.again(target).state()).isInstanceOf(TargetState.Available.class);
  }

  @Test
  void anUploadCannotTakeAnImageIdAsItsName() {
    ObjectNode json =
        StrictJson.mapper()
            .valueToTree(cluster.importRequest("one", Optional.empty(), Optional.empty()));
    ImportRequest request =
        StrictJson.mapper()
            .convertValue(json.put("name", "m-kyu2u2xhirioqud7leon"), ImportRequest.class);

    assertThat(cluster.refusal(FakeRegions.ACME, submitImport(request)))
        .contains("looks like the id");
  }
}
