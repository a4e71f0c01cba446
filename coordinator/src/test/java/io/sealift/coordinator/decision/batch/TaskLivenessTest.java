package io.sealift.coordinator.decision.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.state.TargetId;
import io.sealift.model.CopyJobId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class TaskLivenessTest {
  private final TaskLiveness liveness = new TaskLiveness();

  @Test
  void aPassChecksEachImportOnceAndForgetsOnlyTheEndedOnes() {
    NavigableSet<TargetId> uploading = new TreeSet<>();
    for (int i = 0; i < 2 * TaskLiveness.UPLOAD_BATCH_SIZE + 10; i++) {
      uploading.add(new TargetId(new CopyJobId("j-" + (10_000 + i)), FakeRegions.SOUTH));
    }
    List<TargetId> all = List.copyOf(uploading);
    all.forEach(id -> liveness.lastUpload(id, Instant.EPOCH));
    List<TargetId> ended = List.of(all.get(0), all.get(all.size() / 2), all.getLast());
    ended.forEach(uploading::remove);

    List<TargetId> checked = new ArrayList<>();
    for (int turn = 0; turn < 3; turn++) {
      checked.addAll(liveness.nextUploads(uploading));
    }

    assertThat(checked).isEqualTo(List.copyOf(uploading));
    assertThat(all.stream().filter(id -> liveness.lastUpload(id, Instant.MAX).equals(Instant.MAX)))
        .isEqualTo(ended);
  }
}
