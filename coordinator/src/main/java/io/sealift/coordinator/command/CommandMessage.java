package io.sealift.coordinator.command;

import io.sealift.model.AccountId;
import java.util.Optional;

/**
 * A record on {@code sealift.commands}.
 *
 * @param commandId created by the coordinator that received the request; the outcome contains it
 * @param account the caller; the coordinator has checked the signature
 * @param accessKeyId the caller's key; absent in a coordinator's own commands
 * @param conditions absent if the request states none
 */
public record CommandMessage(
    String commandId,
    AccountId account,
    Command command,
    Optional<String> accessKeyId,
    Optional<Conditions> conditions) {
  public CommandMessage {
    conditions = conditions.filter(stated -> !stated.equals(Conditions.NONE));
  }

  public CommandMessage(
      String commandId, AccountId account, Command command, Optional<String> accessKeyId) {
    this(commandId, account, command, accessKeyId, Optional.empty());
  }
}
