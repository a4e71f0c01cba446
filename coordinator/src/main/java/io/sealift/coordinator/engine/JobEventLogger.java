package io.sealift.coordinator.engine;

import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.model.TraceParent;
import io.sealift.protocol.message.JobEventMessage;
import io.sealift.runtime.telemetry.TraceScope;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Logs the events about users' jobs, each with its trace. A search for the trace then finds the
 * steps of a copy in the logs of coordinators and agents.
 */
final class JobEventLogger {
  private static final Logger LOGGER = LoggerFactory.getLogger(JobEventLogger.class);

  private JobEventLogger() {}

  /** Logs each event of a batch except progress, after the journal has stored the batch. */
  static void write(BatchChanges changes) {
    for (JobEventMessage event : changes.events()) {
      if (event.type().equals(JobEventMessage.PROGRESS_TYPE)) {
        continue;
      }
      Optional<TraceParent> trace =
          JobTraces.of(changes.state(), event.subject()).or(() -> changes.causeOf(event));
      trace.ifPresentOrElse(
          traceParent -> TraceScope.run(traceParent, () -> write(event)), () -> write(event));
    }
  }

  // Leaves out all text from users, such as request tokens and the reasons of refusals.
  private static void write(JobEventMessage event) {
    boolean isDamage = event.type().equals(JobEventMessage.DAMAGE_TYPE);
    LoggingEventBuilder line =
        (isDamage ? LOGGER.atWarn() : LOGGER.atInfo()).addKeyValue("event", event.type());
    if (isDamage) {
      // Log the description of the damage. It comes from an agent, not a user, and is the only
      // evidence left once a repair has deleted the files.
      line = line.addKeyValue("reason", event.data().get("reason"));
    }
    Object jobId = event.data().get("jobId");
    if (jobId != null) {
      line = line.addKeyValue("jobId", jobId);
    }
    Object snapshotId = event.data().get("snapshotId");
    if (snapshotId != null) {
      line = line.addKeyValue("snapshotId", snapshotId);
    }
    Object region = event.data().get("region");
    if (region != null) {
      line = line.addKeyValue("region", region);
    }
    Object code = event.data().get("code");
    if (code != null) {
      line = line.addKeyValue("failureCode", code);
    }
    if (event.type().startsWith("io.sealift.version.")) {
      line = line.addKeyValue("subject", version(event.data()));
    }
    line.log("job event");
  }

  /**
   * Describes an event's version by its number, account and image ids. The image name is omitted,
   * because text from users must not be logged.
   */
  static String version(Map<String, ?> data) {
    return "version %s of account %s, images %s"
        .formatted(
            data.get("version"),
            data.get("account"),
            data.get(data.containsKey("lastImage") ? "lastImage" : "images"));
  }
}
