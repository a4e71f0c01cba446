package io.sealift.agent.diagnosis;

import io.sealift.model.QualifiedAgentId;
import io.sealift.model.ReadableTime;
import io.sealift.net.kafka.SiteTokenBucket;
import io.sealift.operations.doctor.CheckRunner;
import io.sealift.operations.doctor.SecretRedactor;
import io.sealift.protocol.message.AgentMessage.SiteDiagnosed;
import io.sealift.protocol.message.CheckResult;
import io.sealift.protocol.message.OfflinePeriod;
import io.sealift.protocol.message.StrictJson;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.protocol.view.ViewMessage;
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
  private static final Duration LOOK = Duration.ofMinutes(1);
  private static final int UNASKED_LOG_CHARACTERS = 4_000;

  /** The estimated number of bytes that the handshakes of one network check transfer. */
  private static final int NETWORK_BYTES = 24 << 10;

  /**
   * The callbacks through which the sender runs the agent's health checks and delivers their
   * results.
   */
  public interface DiagnosedAgent {
    boolean isCutOff();

    /** Runs the local health checks, which cause no network traffic. */
    List<CheckResult> checkMachine() throws InterruptedException;

    List<CheckResult> checkNetwork() throws InterruptedException;

    /** Sends the report, and returns whether Kafka has acknowledged it. */
    boolean deliver(SiteDiagnosed report) throws InterruptedException;
  }

  private final QualifiedAgentId name;
  private final DiagnosedAgent agent;
  private final DiagnosticStateStore notebook;
  private final SiteTokenBucket asked = SiteTokenBucket.ofLogs();
  private final SiteTokenBucket unasked = SiteTokenBucket.ofChecks();
  private volatile long wanted;
  private long tried;
  private Instant nextLook = Instant.MIN;
  private Optional<List<String>> reportedFailures = Optional.empty();
  private Optional<Instant> cutOffSince = Optional.empty();
  private Optional<UntrustedText> cause = Optional.empty();

  /**
   * Creates a sender that reports in its first {@link #step}, so that the head office has a result
   * before anybody asks.
   */
  public DiagnosisSender(
      QualifiedAgentId name, DiagnosedAgent agent, DiagnosticStateStore notebook) {
    this.name = name;
    this.agent = agent;
    this.notebook = notebook;
    this.tried = notebook.current().answered();
    this.wanted = tried;
  }

  /**
   * Records a request for a diagnosis. Only the last one is kept, so a flood of requests needs no
   * memory.
   */
  public void onMessage(ViewMessage message) {
    if (message instanceof ViewMessage.DiagnosisWanted request) {
      wanted = request.request();
    }
  }

  /**
   * Runs the checks and reports that are due. {@code steady} is the current time of a monotonic
   * clock.
   */
  public void step(Instant steady) throws InterruptedException {
    boolean isCutOff = agent.isCutOff();
    long request = wanted;
    if (isCutOff == cutOffSince.isPresent() && request == tried && steady.isBefore(nextLook)) {
      return;
    }
    tried = request;
    nextLook = steady.plus(LOOK);
    if (isCutOff && cutOffSince.isEmpty()) {
      cutOffSince = Optional.of(notebook.now());
      reportedFailures = Optional.empty();
      cause = pay(unasked, NETWORK_BYTES, steady) ? findCause() : Optional.empty();
    }
    // Ignore a short outage without a known cause, because the broker may just have been busy.
    if (cutOffSince.isPresent()) {
      Instant since = cutOffSince.get();
      if (cause.isPresent() || !since.plus(LOOK).isAfter(notebook.now())) {
        notebook.change(
            notes ->
                notes.away(
                    new OfflinePeriod(
                        OfflinePeriod.Cause.LINK_DOWN, since, notebook.now(), cause)));
      }
    }
    if (!isCutOff) {
      cutOffSince = Optional.empty();
      reportIfDue(request, steady);
    }
  }

  private Optional<UntrustedText> findCause() throws InterruptedException {
    Stream<CheckResult> own =
        agent.checkMachine().stream()
            .filter(result -> Set.of("certificate", "clock").contains(result.check()));
    return Stream.concat(agent.checkNetwork().stream(), own)
        .filter(CheckResult::hasFailed)
        .findFirst()
        .map(result -> notebook.redaction().redact(result).text());
  }

  private void reportIfDue(long request, Instant steady) throws InterruptedException {
    List<CheckResult> checks = new ArrayList<>(agent.checkMachine());
    var failures =
        Optional.of(
            checks.stream().filter(CheckResult::hasFailed).map(CheckResult::check).toList());
    boolean isAsked = request != notebook.current().answered() && pay(asked, 0, steady);
    if (!isAsked && (failures.equals(reportedFailures) || !pay(unasked, 0, steady))) {
      return;
    }
    checks.addAll(agent.checkNetwork());
    SiteDiagnosed report =
        report(
            request, checks, isAsked ? SiteDiagnosed.MAX_LOG_CHARACTERS : UNASKED_LOG_CHARACTERS);
    if (pay(isAsked ? asked : unasked, NETWORK_BYTES + StrictJson.bytes(report).length, steady)
        && agent.deliver(report)) {
      reportedFailures = failures;
      notebook.change(notes -> notes.withAnswered(request).withReportedFailure(Optional.empty()));
    }
  }

  private boolean pay(SiteTokenBucket budget, int bytes, Instant steady) {
    return budget.take(name.region().value(), bytes, steady.toEpochMilli());
  }

  private SiteDiagnosed report(long request, List<CheckResult> checks, int logCharacters) {
    DiagnosticState notes = notebook.current();
    SecretRedactor redaction = notebook.redaction();
    return new SiteDiagnosed(
        name.agentId(),
        name.region(),
        request,
        CheckRunner.withoutConsequences(checks).stream()
            .limit(SiteDiagnosed.MAX_CHECKS)
            .map(redaction::redact)
            .toList(),
        notes.absences(),
        DiagnosticState.tail(notes.log(), logCharacters),
        ReadableTime.machineZone());
  }

  /**
   * Reports a fatal error to the head office before the agent exits, because the head office cannot
   * request a diagnosis afterwards.
   */
  public void failed(String reason) throws InterruptedException {
    Optional<UntrustedText> failure = Optional.of(notebook.redaction().quote(reason));
    notebook.change(notes -> notes.withFailure(failure));
    if (!failure.equals(notebook.current().reportedFailure())
        && !agent.isCutOff()
        && agent.deliver(report(wanted, agent.checkMachine(), UNASKED_LOG_CHARACTERS))) {
      notebook.change(notes -> notes.withReportedFailure(failure));
    }
  }
}
