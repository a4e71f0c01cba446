package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.sealift.protocol.api.ConsequenceList;
import io.sealift.protocol.api.ImportAnswer;
import io.sealift.protocol.api.Refusal;
import java.time.Instant;
import java.util.Optional;

/**
 * The result of a command, kept for ten minutes. The sender of the command waits for this record.
 * The engine also uses it to recognise a command that it reads twice.
 *
 * @param subject the id of the created or changed object, if the command was accepted
 * @param refusal the reason, if the command was refused
 * @param importAnswer the detailed result, if the command was an import
 * @param consequences absent if the command has none, unless its sender has asked for them
 */
@JsonTypeName("outcome")
public record CommandOutcome(
    String commandId,
    Optional<String> subject,
    Optional<Refusal> refusal,
    Optional<ImportAnswer> importAnswer,
    Optional<ConsequenceList> consequences,
    Instant at)
    implements Entity {
  public static final String KIND = "outcome/";

  public CommandOutcome(
      String commandId, Optional<String> subject, Optional<Refusal> refusal, Instant at) {
    this(commandId, subject, refusal, Optional.empty(), Optional.empty(), at);
  }

  @Override
  public String key() {
    return key(commandId);
  }

  public static String key(String commandId) {
    return KIND + commandId;
  }
}
