package io.sealift.coordinator.problem;

import io.sealift.coordinator.engine.CommandSender;
import io.sealift.coordinator.progress.CoordinatorRoster;
import io.sealift.model.ShortList;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.protocol.api.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Tracks whether this coordinator and Kafka work, and reports outages as problems that all users
 * see. Thread-safe.
 */
public final class CoordinatorHealth {
  /**
   * The grace period before a coordinator that is not ready is reported as a problem. It is long
   * enough for a failover, or for adding a region.
   */
  private static final Duration NOT_READY_GRACE_PERIOD = Duration.ofSeconds(30);

  private static final String CHANGES_COMPONENT = "the last change";

  private final KafkaHealth kafka;
  private final CoordinatorRoster roster;
  private final Supplier<Optional<String>> failure;
  private final Supplier<Optional<String>> shortage;
  private Optional<Instant> notReadySince = Optional.empty();

  /**
   * Creates a tracker that combines Kafka's health with the other sources.
   *
   * @param failure returns why a part of the coordinator has stopped, if one has
   * @param shortage returns which disk of Kafka is almost full, if there is one
   */
  public CoordinatorHealth(
      KafkaHealth kafka,
      CoordinatorRoster roster,
      Supplier<Optional<String>> failure,
      Supplier<Optional<String>> shortage) {
    this.kafka = kafka;
    this.roster = roster;
    this.failure = failure;
    this.shortage = shortage;
  }

  /**
   * Returns why the coordinator cannot take requests. A nearly full Kafka disk does not count,
   * because users must still be able to delete.
   */
  public Optional<String> whyNotReady() {
    return failure.get().or(kafka::problem);
  }

  public boolean isKafkaDown() {
    return kafka.isUnreachable();
  }

  /**
   * Wraps a command sender, so that each failure to get the engine's answer marks the coordinator
   * as not ready for some seconds.
   */
  public CommandSender watching(CommandSender sender) {
    return (account, trace, command, accessKeyId, conditions) ->
        sender
            .send(account, trace, command, accessKeyId, conditions)
            .whenComplete((outcome, problem) -> {
              if (problem == null) {
                kafka.markResolved(CHANGES_COMPONENT);
              } else {
                kafka.report(CHANGES_COMPONENT, "was not decided in time");
              }
            });
  }

  /** Inserts the problems of this coordinator and of Kafka at the front of the list. */
  synchronized void check(Instant now, List<ProblemFinding> findings) {
    Optional<String> reason = whyNotReady();
    notReadySince = reason.isPresent() ? Optional.of(notReadySince.orElse(now)) : Optional.empty();
    Predicate<ProblemFinding> causes =
        RootCauseAnalysis.any(ProblemCode.KAFKA_DISK_FULL).or(ProblemFinding::cutsOffAll);
    if (kafka.isUnreachable()) {
      findings.add(
          0,
          finding(ProblemCode.KAFKA_UNAVAILABLE, "Kafka does not answer")
              .detail(
                  "Nothing can change, and no agent is heard. Hosts still read at their sites. Run"
                      + " 'sealift doctor' on Kafka's machine.")
              .cuttingOff()
              .causedBy(causes));
    } else if (notReadySince.orElse(now).plus(NOT_READY_GRACE_PERIOD).isBefore(now)) {
      findings.add(
          0,
          finding(ProblemCode.COORDINATOR_NOT_READY, "This coordinator is not ready")
              .detail(
                  "The reason: %s. Run 'sealift doctor' on its machine.".formatted(reason.get()))
              .since(notReadySince.get())
              .causedBy(failure.get().isPresent() ? RootCauseAnalysis.NONE : causes));
    }
    if (!kafka.isUnreachable()) {
      checkRedundancy(findings);
    }
    shortage
        .get()
        .map("No copy or import starts: %s. Free some space."::formatted)
        .map(finding(ProblemCode.KAFKA_DISK_FULL, "Kafka's disk is full")::detail)
        .ifPresent(finding -> findings.add(0, finding));
  }

  /** Reports lost redundancy to administrators. The cluster still works, so users do not see it. */
  private void checkRedundancy(List<ProblemFinding> findings) {
    List<Integer> laggingBrokers = kafka.laggingBrokers();
    if (!laggingBrokers.isEmpty()) {
      findings.add(
          new ProblemFinding(ProblemCode.KAFKA_DEGRADED, "cluster", "Kafka has lost redundancy")
              .detail(
                  "The journal or other topics lack their replica on broker %s, which is down or too slow. Start it again, and stop no other broker until then."
                      .formatted(ShortList.of(laggingBrokers))));
    }
    if (roster.hasLostStandby()) {
      findings.add(
          new ProblemFinding(ProblemCode.STANDBY_MISSING, "cluster", "No standby coordinator runs")
              .detail(
                  "Only %s runs, so its failure would stop all changes. Start %s again. If you have removed the standby for good, delete %s."
                      .formatted(roster.ownId(), ShortList.of(roster.absent()), roster.file())));
    }
  }

  /** Whether this problem is an outage during which other problems may go undetected. */
  static boolean masksOtherProblems(Problem problem) {
    return Stream.concat(
            Stream.of(problem.code()),
            problem.consequences().stream().map(Problem.Consequence::code))
        .anyMatch(
            code -> code.matches("KAFKA_UNAVAILABLE|COORDINATOR_NOT_READY|HEAD_OFFICE_CUT_OFF"));
  }

  private static ProblemFinding finding(ProblemCode code, String message) {
    return new ProblemFinding(code, "cluster", message).shownTo(caller -> true);
  }
}
