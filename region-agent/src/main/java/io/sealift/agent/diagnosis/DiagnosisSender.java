package io.sealift.agent.diagnosis;

import io.sealift.model.QualifiedAgentId;
import io.sealift.model.ReadableTime;
import io.sealift.net.kafka.SiteTokenBucket;
import io.sealift.operations.doctor.CheckRunner;
import io.sealift.operations.doctor.SecretRedactor;
import io.sealift.protocol.message.AgentMessage.SiteDiagnosed;
import io.sealift.protocol.message.CheckResult;
import io.sealift.protocol.message.OfflinePeriod;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.runtime.json.StrictJson;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides when an agent runs its health checks and sends the results to the head office. Network
 * checks and reports cost traffic, so they run only on request or after a change, and token buckets
 * limit them. One thread calls {@link #step}; any thread may call the rest.
 */
public final class DiagnosisSender {
  private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);
  private static final int UNSOLICITED_LOG_CHARACTERS = 4_000;

  /** The estimated number of bytes that the handshakes of one network check transfer. */
  private static final int NETWORK_CHECK_BYTES = 24 << 10;

  /**
   * The callbacks through which the sender runs the agent's health checks and delivers their
   * results.
   */
  public interface DiagnosedAgent {
    boolean isDisconnected();

    /** Runs the local health checks, which cause no network traffic. */
    List<CheckResult> checkMachine() throws InterruptedException;

    List<CheckResult> checkNetwork() throws InterruptedException;

    /** Sends the report, and returns whether Kafka has acknowledged it. */
    boolean deliver(SiteDiagnosed report) throws InterruptedException;
  }

  private final QualifiedAgentId agentId;
  private final DiagnosedAgent agent;
  private final DiagnosticStateStore stateStore;
  private final SiteTokenBucket requestedBudget = SiteTokenBucket.ofLogs();
  private final SiteTokenBucket unsolicitedBudget = SiteTokenBucket.ofChecks();
  private volatile long latestRequest;
  private long lastTriedRequest;
  private Instant nextCheckAt = Instant.MIN;
  private Optional<List<String>> reportedFailures = Optional.empty();
  private Optional<Instant> disconnectedSince = Optional.empty();
  private Optional<UntrustedText> outageCause = Optional.empty();

  /**
   * Creates a sender that reports in its first {@link #step}, so that the head office has a result
   * before anybody asks.
   */
  public DiagnosisSender(
      QualifiedAgentId agentId, DiagnosedAgent agent, DiagnosticStateStore stateStore) {
    this.agentId = agentId;
    this.agent = agent;
    this.stateStore = stateStore;
    this.lastTriedRequest = stateStore.current().answered();
    this.latestRequest = lastTriedRequest;
  }

  /**
   * Records a request for a diagnosis. Only the last one is kept, so a flood of requests needs no
   * memory.
   */
  public void onMessage(SiteMessage message) {
    if (message instanceof SiteMessage.DiagnosisWanted request) {
      latestRequest = request.request();
    }
  }

  /**
   * Runs the checks and reports that are due. {@code monotonicNow} is the current time of a
   * monotonic clock.
   */
  public void step(Instant monotonicNow) throws InterruptedException {
    boolean isDisconnected = agent.isDisconnected();
    long request = latestRequest;
    if (isDisconnected == disconnectedSince.isPresent()
        && request == lastTriedRequest
        && monotonicNow.isBefore(nextCheckAt)) {
      return;
    }
    lastTriedRequest = request;
    nextCheckAt = monotonicNow.plus(CHECK_INTERVAL);
    if (isDisconnected && disconnectedSince.isEmpty()) {
      disconnectedSince = Optional.of(stateStore.now());
      reportedFailures = Optional.empty();
      outageCause =
          tryConsume(unsolicitedBudget, NETWORK_CHECK_BYTES, monotonicNow)
              ? findCause()
              : Optional.empty();
    }
    // Ignore a short outage without a known cause, because the broker may just have been busy.
    if (disconnectedSince.isPresent()) {
      Instant since = disconnectedSince.get();
      if (outageCause.isPresent() || !since.plus(CHECK_INTERVAL).isAfter(stateStore.now())) {
        stateStore.update(state ->
            state.withOfflinePeriod(
                new OfflinePeriod(
                    OfflinePeriod.Cause.LINK_DOWN, since, stateStore.now(), outageCause)));
      }
    }
    if (!isDisconnected) {
      disconnectedSince = Optional.empty();
      reportIfDue(request, monotonicNow);
    }
  }

  private Optional<UntrustedText> findCause() throws InterruptedException {
    Stream<CheckResult> machineResults =
        agent.checkMachine().stream()
            .filter(result -> Set.of("certificate", "clock").contains(result.check()));
    return Stream.concat(agent.checkNetwork().stream(), machineResults)
        .filter(CheckResult::hasFailed)
        .findFirst()
        .map(result -> stateStore.redactor().redact(result).text());
  }

  private void reportIfDue(long request, Instant monotonicNow) throws InterruptedException {
    List<CheckResult> checks = new ArrayList<>(agent.checkMachine());
    var failures =
        Optional.of(
            checks.stream().filter(CheckResult::hasFailed).map(CheckResult::check).toList());
    boolean isRequested =
        request != stateStore.current().answered() && tryConsume(requestedBudget, 0, monotonicNow);
    if (!isRequested
        && (failures.equals(reportedFailures) || !tryConsume(unsolicitedBudget, 0, monotonicNow))) {
      return;
    }
    checks.addAll(agent.checkNetwork());
    SiteDiagnosed report =
        buildReport(
            request,
            checks,
            isRequested ? SiteDiagnosed.MAX_LOG_CHARACTERS : UNSOLICITED_LOG_CHARACTERS);
    if (tryConsume(
            isRequested ? requestedBudget : unsolicitedBudget,
            NETWORK_CHECK_BYTES + StrictJson.bytes(report).length,
            monotonicNow)
        && agent.deliver(report)) {
      reportedFailures = failures;
      stateStore.update(state -> state.withAnswered(request).withReportedFailure(Optional.empty()));
    }
  }

  private boolean tryConsume(SiteTokenBucket bucket, int bytes, Instant monotonicNow) {
    return bucket.tryAcquire(agentId.region().value(), bytes, monotonicNow.toEpochMilli());
  }

  private SiteDiagnosed buildReport(long request, List<CheckResult> checks, int logCharacters) {
    DiagnosticState state = stateStore.current();
    SecretRedactor redactor = stateStore.redactor();
    return new SiteDiagnosed(
        agentId.agentId(),
        agentId.region(),
        request,
        CheckRunner.withoutConsequences(checks).stream()
            .limit(SiteDiagnosed.MAX_CHECKS)
            .map(redactor::redact)
            .toList(),
        state.absences(),
        DiagnosticState.tail(state.log(), logCharacters),
        ReadableTime.machineZone());
  }

  /**
   * Reports a fatal error to the head office before the agent exits, because the head office cannot
   * request a diagnosis afterwards.
   */
  public void reportFatalError(String reason) throws InterruptedException {
    Optional<UntrustedText> failure = Optional.of(stateStore.redactor().quote(reason));
    stateStore.update(state -> state.withFailure(failure));
    if (!failure.equals(stateStore.current().reportedFailure())
        && !agent.isDisconnected()
        && agent.deliver(
            buildReport(latestRequest, agent.checkMachine(), UNSOLICITED_LOG_CHARACTERS))) {
      stateStore.update(state -> state.withReportedFailure(failure));
    }
  }
}
