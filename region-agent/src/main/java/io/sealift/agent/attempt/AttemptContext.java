package io.sealift.agent.attempt;

import io.sealift.agent.rate.RateLimiter;
import io.sealift.agent.rate.RegionRateLimiter;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.RegionId;
import io.sealift.model.StopSignal;
import io.sealift.model.TraceParent;
import io.sealift.protocol.message.ReportMessage.AttemptFailed;
import io.sealift.protocol.message.ReportMessage.AttemptReport;
import io.sealift.protocol.message.ReportMessage.RunningAttempt;
import io.sealift.protocol.message.TargetDirective;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.protocol.ticket.TicketVerifier;
import io.sealift.runtime.schedule.RoleRuntime;
import java.util.function.BooleanSupplier;

/**
 * Connects one attempt to the rest of the agent: whether to continue, how fast, and where to report
 * results.
 *
 * <p>Code that waits or moves bytes must call {@link #check} ten times a second. {@link
 * RunningAttempts} gives up an attempt that does not. Safe for use by many threads.
 */
public final class AttemptContext implements StopSignal {
  /** What all attempts of an agent share. */
  public record Dependencies(
      RoleRuntime runtime,
      AgentId agentId,
      TargetDirectives directives,
      TicketVerifier tickets,
      Reporter reporter,
      BooleanSupplier stopping,
      EpochFence fence) {
    /** Returns a copy of these dependencies that attaches its reports to the given trace. */
    public Dependencies withTrace(TraceParent trace) {
      return new Dependencies(
          runtime, agentId, directives, tickets, reporter.withTrace(trace), stopping, fence);
    }
  }

  private final Dependencies dependencies;
  private final TraceParent trace;
  private final TaskHeader head;
  private final AttemptId attempt;
  private final StopPolicy policy;
  private volatile Runnable afterReport = () -> {};
  private volatile long bytesDone;
  private volatile boolean isAlive = true;
  private volatile boolean isGivenUp;
  private volatile boolean isUploading;

  /**
   * Creates the context of one attempt at the task {@code head}.
   *
   * @param trace the attempt's tracing span
   */
  public AttemptContext(
      Dependencies dependencies,
      TraceParent trace,
      TaskHeader head,
      AttemptId attempt,
      StopPolicy policy) {
    this.dependencies = dependencies.withTrace(trace);
    this.trace = trace;
    this.head = head;
    this.attempt = attempt;
    this.policy = policy;
  }

  public TaskHeader head() {
    return head;
  }

  public RoleRuntime runtime() {
    return dependencies.runtime();
  }

  /** The id of this attempt, which is part of its files' names. */
  public AttemptId attempt() {
    return attempt;
  }

  /** The attempt's tracing span, to propagate in requests to other agents. */
  public TraceParent trace() {
    return trace;
  }

  public AgentId agentId() {
    return dependencies.agentId();
  }

  /**
   * Checks that the coordinator key which signed the ticket is still trusted, and returns the
   * ticket.
   *
   * @throws FailureException with {@code NO_TICKET} if the ticket's signer is no longer known
   */
  public String requireUsableTicket(String ticket) throws FailureException {
    if (!dependencies.tickets().knowsSignerOf(ticket)) {
      throw new FailureException(
          FailureCode.NO_TICKET, "the coordinator that signed the task's tickets has stopped");
    }
    return ticket;
  }

  public RateLimiter rateLimiter() {
    return dependencies.directives().rateLimiter(head.jobId());
  }

  /** Returns the region-wide bandwidth limiter for fetching data from this source region. */
  public RegionRateLimiter regionLimit(RegionId source) {
    return dependencies.directives().limitFrom(source);
  }

  public void recordProgress(long plainBytes) {
    bytesDone = plainBytes;
    markAlive();
  }

  /**
   * Signals to the hang detection that the attempt is still working. Unlike {@link #check}, it
   * never throws, so it suits work that must not be interrupted.
   */
  public void markAlive() {
    isAlive = true;
  }

  /**
   * Publishes the result, or a part of it, and returns when it is durable.
   *
   * @throws ReportFailedException if Kafka did not acknowledge the report
   */
  public void publish(AttemptReport report) throws ReportFailedException {
    markAlive();
    dependencies.reporter().publish(report);
    markAlive();
    afterReport.run();
  }

  /**
   * Sets the action to run once Kafka has acknowledged the next {@link #publish}. Replaces any
   * earlier action.
   */
  public void afterReport(Runnable action) {
    afterReport = action;
  }

  @Override
  public void check() throws FailureException {
    markAlive();
    if (isGivenUp) {
      throw new FailureException(hangCode(), "the attempt hung and was given up");
    }
    if (dependencies.stopping().getAsBoolean()) {
      throw new FailureException(
          FailureCode.AGENT_STOPPING, "the agent stops and gives the task back");
    }
    dependencies.fence().requireCurrent(head);
    if (policy != StopPolicy.NEVER) {
      TargetDirective.State targetState = dependencies.directives().of(head.jobId()).state();
      if (targetState == TargetDirective.State.CANCELLED) {
        throw new FailureException(FailureCode.CANCELLED, "the target was cancelled");
      }
      if (targetState == TargetDirective.State.PAUSED && policy == StopPolicy.CANCEL_OR_PAUSE) {
        throw new FailureException(FailureCode.PAUSED, "the target was paused");
      }
    }
  }

  /** Returns this attempt's entry for the agent's periodic progress report. */
  RunningAttempt progress(TaskHeader newestHeader) {
    return new RunningAttempt(newestHeader, attempt, bytesDone);
  }

  /**
   * Returns whether the attempt has called {@link #markAlive} since the last call of this method,
   * and resets that flag.
   */
  boolean getAndClearAlive() {
    boolean wasAlive = isAlive;
    if (wasAlive) {
      isAlive = false;
    }
    return wasAlive;
  }

  /**
   * Reports the hung attempt as failed, from another thread. If the attempt's thread ever
   * continues, its next {@link #check} throws.
   */
  void giveUp(TaskHeader newestHeader, String reason) {
    isGivenUp = true;
    dependencies
        .reporter()
        .sendBestEffort(
            new AttemptFailed(
                newestHeader, attempt, agentId(), hangCode(), new UntrustedText(reason)));
  }

  @Override
  public boolean isAbandoned() {
    return isGivenUp;
  }

  @Override
  public void setUploading(boolean uploading) {
    isUploading = uploading;
  }

  /**
   * Returns the failure code to report if this attempt hangs: {@code STORE_UNAVAILABLE} during an
   * upload to the store, otherwise {@code STALLED}. After {@code STALLED}, the next attempt makes a
   * full copy instead of reusing an older version.
   */
  FailureCode hangCode() {
    return isUploading ? FailureCode.STORE_UNAVAILABLE : FailureCode.STALLED;
  }
}
