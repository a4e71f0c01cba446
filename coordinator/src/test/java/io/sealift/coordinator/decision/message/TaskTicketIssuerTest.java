package io.sealift.coordinator.decision.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.state.AgentTask;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotId;
import io.sealift.model.TaskId;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.ticket.TransferTicket;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The tickets that tasks contain. */
class TaskTicketIssuerTest {
  private static final Instant NOW = Instant.parse("2026-01-02T12:03:00Z");
  private static final Duration VALIDITY = Duration.ofMinutes(15);
  private static final RegionId NORTH = new RegionId("north");
  private static final RegionId SOUTH = new RegionId("south");
  private static final CopyJobId JOB = new CopyJobId("j-1");
  private static final SourceSnapshot SOURCE =
      new SourceSnapshot(NORTH, new SnapshotId("s-1"), new SealId("c-1"));
  private static final Optional<TransferTicket.PatchBase> OLDER =
      Optional.of(
          new TransferTicket.PatchBase(new SnapshotId("s-2"), Optional.of(new SnapshotId("s-3"))));
  private static final AgentTask TASK =
      new AgentTask(
          new TaskId("t-1"),
          JOB,
          SOUTH,
          new AgentTask.Prepare(),
          1,
          0,
          Optional.empty(),
          AgentTask.Phase.DISPATCHED,
          NOW,
          Optional.empty());

  private final Map<String, TransferTicket> signed = new HashMap<>();

  private String sign(TransferTicket ticket) {
    String text = "ticket " + ticket.hashCode();
    signed.put(text, ticket);
    return text;
  }

  private TaskTicketIssuer at(Instant now) {
    return new TaskTicketIssuer(this::sign, now, VALIDITY);
  }

  @Test
  void theyAreForTheAgentsOfTheTasksRegion() {
    // Between 15 and 20 minutes later. The exact time depends on the job.
    Instant expires = Instant.parse("2026-01-02T12:21:50Z");

    assertThat(signed.get(at(NOW).pull(TASK, SOURCE, 70, OLDER, Duration.ZERO, false)))
        .isEqualTo(
            new TransferTicket.Pull(
                JOB, NORTH, SOUTH, SOURCE.snapshotId(), 64, 128, OLDER, expires, false));
    assertThat(signed.get(at(NOW).grant(TASK, SOURCE)))
        .isEqualTo(new TransferTicket.Grant(JOB, NORTH, SOUTH, SOURCE.snapshotId(), expires));
  }

  @Test
  void neighbouringSegmentsHaveTheSameForAWhile() {
    String ticket = at(NOW).pull(TASK, SOURCE, 0, OLDER, Duration.ZERO, false);

    assertThat(at(NOW.plusSeconds(60)).pull(TASK, SOURCE, 63, OLDER, Duration.ZERO, false))
        .isEqualTo(ticket);
    assertThat(at(NOW).pull(TASK, SOURCE, 64, OLDER, Duration.ZERO, false)).isNotEqualTo(ticket);
    assertThat(at(NOW.plusSeconds(300)).pull(TASK, SOURCE, 0, OLDER, Duration.ZERO, false))
        .isNotEqualTo(ticket);
  }
}
