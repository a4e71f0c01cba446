package io.sealift.coordinator.engine;

import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.model.AccountId;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.FailureCode;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.runtime.json.StrictJson;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Handles commands and reports that only a newer release of Sealift can decode. They are no fault
 * of their sender, so they do not become dead letters. Each method throws if the input is malformed
 * instead.
 */
final class UnsupportedInputHandler {
  private record CommandEnvelope(String commandId, AccountId account) {}

  private record ReportEnvelope(
      String type, AgentId agentId, Optional<TaskHeader> head, Optional<AttemptId> attempt) {}

  private UnsupportedInputHandler() {}

  static void refuseCommand(byte[] value, MessageFormatException problem, BatchChanges changes)
      throws MessageFormatException {
    String reason = "for this request, the coordinator that decides " + upgradeMessage(problem);
    changes.put(
        new CommandOutcome(
            JsonMessageCodec.decodePartially(value, CommandEnvelope.class).commandId(),
            Optional.empty(),
            Optional.of(Refusal.of(RefusalReason.UNAVAILABLE, "", reason)),
            changes.time()));
  }

  /**
   * Turns a report of a newer release into a {@code NEEDS_UPGRADE} failure, so that its task waits.
   * Otherwise the task would look lost, and the site would repeat its work again and again. Empty
   * for a message without a task.
   */
  static Optional<ReportMessage> asFailure(
      ConsumerRecord<String, byte[]> record, MessageFormatException problem)
      throws MessageFormatException {
    UntrustedText reason =
        new UntrustedText("for this report, the head office " + upgradeMessage(problem));
    ReportEnvelope report = JsonMessageCodec.decodePartially(record.value(), ReportEnvelope.class);
    Class<?> otherFamily =
        Topics.isRegistrations(record.topic()) ? ReportMessage.class : AgentMessage.class;
    if (StrictJson.subtypesOf(otherFamily)
        .map(StrictJson::nameOf)
        .anyMatch(report.type()::equals)) {
      throw new MessageFormatException("type: belongs to another topic");
    }
    if (report.head().isEmpty() || report.attempt().isEmpty()) {
      return Optional.empty();
    }
    if (!report.head().get().region().equals(Topics.regionOf(record.topic()))) {
      throw new MessageFormatException("region: the task belongs to another region");
    }
    return Optional.of(
        new ReportMessage.AttemptFailed(
            report.head().get(),
            report.attempt().get(),
            report.agentId(),
            FailureCode.NEEDS_UPGRADE,
            reason));
  }

  private static String upgradeMessage(MessageFormatException problem)
      throws MessageFormatException {
    return String.valueOf(problem.newerReleaseCause().orElseThrow(() -> problem).getMessage());
  }
}
