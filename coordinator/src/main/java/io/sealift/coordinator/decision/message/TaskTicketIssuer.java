package io.sealift.coordinator.decision.message;

import io.sealift.coordinator.state.AgentTask;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.security.ticket.TransferTicket;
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
  private static final int RANGE = 64;

  private static final long STEP_SECONDS = Duration.ofMinutes(5).toSeconds();

  // Rounds the expiry up to a five-minute step, so that signatures can be reused. The steps are
  // shifted for each job, so that not all tickets need a new signature at once.
  private Instant expiry(AgentTask task, Duration more) {
    long offset = Math.floorMod(task.jobId().hashCode(), STEP_SECONDS);
    long least = now.plus(validity).plus(more).getEpochSecond() - offset;
    return Instant.ofEpochSecond((least / STEP_SECONDS + 1) * STEP_SECONDS + offset);
  }

  /**
   * Returns a ticket that lets the task's agent fetch a segment.
   *
   * @param older present if the agent may also fetch the segment's patch
   * @param takes the extra time that the transfer needs because of a rate limit
   * @param isBackground whether a source with a send limit serves other transfers first
   */
  String pull(
      AgentTask task,
      SourceSnapshot source,
      int segment,
      Optional<TransferTicket.PatchBase> older,
      Duration takes,
      boolean isBackground) {
    int first = segment / RANGE * RANGE;
    return signer.apply(
        new TransferTicket.Pull(
            task.jobId(),
            source.region(),
            task.region(),
            source.snapshotId(),
            first,
            first + RANGE,
            older,
            expiry(task, takes),
            isBackground ? Optional.of(true) : Optional.empty()));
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
