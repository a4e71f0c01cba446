package io.sealift.coordinator.problem;

import io.sealift.api.Problem;
import io.sealift.coordinator.engine.CommandSender;
import io.sealift.kafka.KafkaHealth;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Whether this coordinator and its Kafka work. Every caller sees these problems. Thread-safe. */
public final class CoordinatorHealth {
  /** A takeover or a new region disturbs for a shorter time, and needs no person. */
  private static final Duration DISTURBANCE = Duration.ofSeconds(30);

  private static final String CHANGES = "the last change";

  private final KafkaHealth kafka;
  private final Supplier<Optional<String>> failure;
  private final Supplier<Optional<String>> shortage;
  private Optional<Instant> notReadySince = Optional.empty();

  /**
   * @param failure returns why a part of the coordinator has stopped, if one has
   * @param shortage returns which disk of Kafka is almost full, if there is one
   */
  public CoordinatorHealth(
      KafkaHealth kafka, Supplier<Optional<String>> failure, Supplier<Optional<String>> shortage) {
    this.kafka = kafka;
    this.failure = failure;
    this.shortage = shortage;
  }

  /** A disk that is almost full is no reason, because users must still be able to delete. */
  public Optional<String> whyNotReady() {
    return failure.get().or(kafka::problem);
  }

  /** Wraps a sender. Each of its failures makes the coordinator not ready for some seconds. */
  public CommandSender watching(CommandSender sender) {
    return (account, trace, command, accessKeyId) ->
        sender
            .send(account, trace, command, accessKeyId)
            .whenComplete(
                (outcome, problem) -> {
                  if (problem == null) {
                    kafka.resolved(CHANGES);
                  } else {
                    kafka.report(CHANGES, "was not decided in time");
                  }
                });
  }

  /** Adds its problems, and removes those of agents that only cannot be heard. */
  synchronized void check(Instant now, List<Finding> found) {
    Optional<String> reason = whyNotReady();
    notReadySince = reason.map(any -> notReadySince.orElse(now));
    if (kafka.isUnreachable()) {
      found.removeIf(finding -> finding.code == ProblemCode.NO_AGENT);
      String message =
          "Kafka does not answer, so nothing can change and no agent is heard. Hosts still read at"
              + " their sites. Check that Kafka runs and that its disk has space: run 'sealift"
              + " doctor' on its machine.";
      found.add(0, finding(ProblemCode.KAFKA_UNAVAILABLE, message));
    } else if (notReadySince.orElse(now).plus(DISTURBANCE).isBefore(now)) {
      String message =
          "This coordinator is not ready: %s. Run 'sealift doctor' on its machine."
              .formatted(reason.get());
      found.add(0, finding(ProblemCode.COORDINATOR_NOT_READY, message).since(notReadySince.get()));
    }
    shortage
        .get()
        .map("Kafka's disk is full, so no copy or import starts: %s. Free some space."::formatted)
        .ifPresent(message -> found.add(0, finding(ProblemCode.KAFKA_DISK_FULL, message)));
  }

  /** Whether other problems may be missing from a list that has this one. */
  static boolean blinds(Problem problem) {
    return problem.code().matches("KAFKA_UNAVAILABLE|COORDINATOR_NOT_READY");
  }

  private static Finding finding(ProblemCode code, String message) {
    return new Finding(code, "cluster", message).shownTo(caller -> true);
  }
}
