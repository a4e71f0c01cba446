package io.sealift.coordinator.decision.message;

import io.sealift.coordinator.state.AgentTask;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.ticket.TransferTicket;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/**
 * Creates the tickets for tasks that are being published. Each is valid for all agents of the
 * task's region, because any of them may take the task. Neighbouring segments share their tickets,
 * and the signer can reuse the signatures.
 *
 * @param now the time of the signer's clock
 * @param validity the minimum validity; tickets may be valid for up to five more minutes
 */
public record TaskTicketIssuer(
    Function<TransferTicket, String> signer, Instant now, Duration validity) {
  /** The number of consecutive segments that one ticket lets an agent fetch: 4 GiB of a disk. */
  private static final int SEGMENTS_PER_TICKET = 64;

  private static final long EXPIRY_STEP_SECONDS = Duration.ofMinutes(5).toSeconds();

  // Rounds the expiry up to a five-minute step, so that signatures can be reused. The steps are
  // shifted for each job, so that not all tickets need a new signature at once.
  private Instant expiry(AgentTask task, Duration extraTime) {
    long offset = Math.floorMod(task.jobId().hashCode(), EXPIRY_STEP_SECONDS);
    long min = now.plus(validity).plus(extraTime).getEpochSecond() - offset;
    return Instant.ofEpochSecond((min / EXPIRY_STEP_SECONDS + 1) * EXPIRY_STEP_SECONDS + offset);
  }

  /**
   * Returns a ticket that lets the task's agent fetch a segment.
   *
   * @param patchBase present if the agent may also fetch the segment's patch
   * @param extraTime the extra time that the transfer needs because of a rate limit
   * @param isBackground whether a source with a send limit serves other transfers first
   */
  String pull(
      AgentTask task,
      SourceSnapshot source,
      int segment,
      Optional<TransferTicket.PatchBase> patchBase,
      Duration extraTime,
      boolean isBackground) {
    int firstSegment = segment / SEGMENTS_PER_TICKET * SEGMENTS_PER_TICKET;
    return signer.apply(
        new TransferTicket.Pull(
            task.jobId(),
            source.region(),
            task.region(),
            source.snapshotId(),
            firstSegment,
            firstSegment + SEGMENTS_PER_TICKET,
            patchBase,
            expiry(task, extraTime),
            isBackground));
  }

  String grant(AgentTask task, SourceSnapshot source) {
    return signer.apply(
        new TransferTicket.Grant(
            task.jobId(),
            source.region(),
            task.region(),
            source.snapshotId(),
            expiry(task, Duration.ZERO)));
  }
}
