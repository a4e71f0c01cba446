package io.sealift.coordinator.engine;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.Conditions;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.model.AccountId;
import io.sealift.model.TraceParent;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Sends a user's command to the coordinator that owns the engine. Thread-safe. */
public interface CommandSender {
  /**
   * Sends the command without blocking.
   *
   * @param trace the trace of the user's request
   * @return the engine's decision, once this coordinator's {@code ClusterStateReplica} contains it.
   *     Fails with {@code EngineUnavailableException} if no decision arrives within the time limit.
   *     The engine does not decide it afterwards, but Kafka may still complete a commit that has
   *     begun.
   */
  CompletableFuture<CommandOutcome> send(
      AccountId account,
      TraceParent trace,
      Command command,
      Optional<String> accessKeyId,
      Conditions conditions);

  /** Sends a command that the coordinator issues on its own, and so without a user's access key. */
  default CompletableFuture<CommandOutcome> send(
      AccountId account, TraceParent trace, Command command) {
    return send(account, trace, command, Optional.empty(), Conditions.NONE);
  }
}
