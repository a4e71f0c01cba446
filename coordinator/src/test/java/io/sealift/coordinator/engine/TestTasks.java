package io.sealift.coordinator.engine;

import static io.sealift.coordinator.engine.TestEntities.AT;
import static io.sealift.coordinator.engine.TestEntities.JOB;
import static io.sealift.coordinator.engine.TestEntities.SOUTH;
import static io.sealift.coordinator.engine.TestEntities.TARGET;

import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.Scrub;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.model.FailureCode;
import io.sealift.model.TaskId;
import io.sealift.protocol.message.SnapshotVerificationRange;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A task of every work, and one that an outage holds up, by the names of their golden files. */
final class TestTasks {
  private TestTasks() {}

  static Map<String, AgentTask> all() {
    Map<String, AgentTask> all = new LinkedHashMap<>();
    all.put("task-prepare", task(new AgentTask.Prepare()));
    all.put("task-link", task(new AgentTask.Link()));
    all.put("task-segment", task(new AgentTask.Segment(TARGET, 3)));
    all.put("task-commit", task(new AgentTask.Commit()));
    all.put("task-delete", task(new AgentTask.Delete(List.of(TARGET))));
    all.put("task-operate", task(new AgentTask.Operate()));
    all.put(
        "task-check",
        task(
            new AgentTask.Check(
                List.of(
                    new SnapshotVerificationRange(
                        TARGET, "ab".repeat(32), TestDigests.of(TARGET), 0, 8, Optional.empty())),
                Optional.of(1L << 20),
                Optional.of(new Scrub.Pass(AT, new Scrub.Position(AT, TARGET, 8), 0)))));
    all.put(
        "task-held-up",
        task(new AgentTask.Segment(TARGET, 3))
            .blockedBy(
                new AgentTask.Outage(FailureCode.SOURCE_UNREACHABLE, "it does not answer", AT),
                AT));
    all.put("task-failed-late", task(new AgentTask.Operate()).afterFailure(4096));
    return all;
  }

  private static AgentTask task(AgentTask.Work work) {
    return new AgentTask(
        new TaskId("t-1"),
        JOB,
        SOUTH,
        work,
        2,
        1,
        Optional.empty(),
        AgentTask.Phase.PARKED,
        AT,
        Optional.empty());
  }
}
