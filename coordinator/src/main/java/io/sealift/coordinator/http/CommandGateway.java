package io.sealift.coordinator.http;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.Conditions;
import io.sealift.coordinator.engine.CommandSender;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.protocol.api.ConsequenceList;
import io.sealift.protocol.api.RefusedException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Sends commands to the engine and converts the outcomes to responses. The conversion runs on the
 * API's workers.
 */
public record CommandGateway(CommandSender sender, Executor workers) {
  /**
   * Sends the command. If it is accepted, {@code toResponse} converts the id of the affected object
   * to the response. Otherwise, the stage fails with a {@link RefusedException}.
   */
  public <T> CompletionStage<T> send(
      AuthenticatedRequest request, Command command, Function<String, T> toResponse) {
    return decide(request, command, outcome -> toResponse.apply(subject(outcome)));
  }

  /**
   * Sends the command to the engine. If it is accepted, {@code toResponse} converts the whole
   * {@link CommandOutcome} to the response. Otherwise, the stage fails with a {@link
   * RefusedException}.
   */
  public <T> CompletionStage<T> decide(
      AuthenticatedRequest request, Command command, Function<CommandOutcome, T> toResponse) {
    Conditions conditions = request.change().conditions();
    return ask(request, command, conditions)
        .thenApply(outcome -> {
          if (conditions.dryRun()) {
            throw new RequestedChange.DryRunEnd();
          }
          return toResponse.apply(outcome);
        });
  }

  /** Returns the consequences that the command would have, for an endpoint with its own dry run. */
  public CompletionStage<ConsequenceList> dryRun(AuthenticatedRequest request, Command command) {
    return ask(request, command, request.change().conditions().asDryRun())
        .thenApply(_ -> request.change().consequences());
  }

  private CompletionStage<CommandOutcome> ask(
      AuthenticatedRequest request, Command command, Conditions conditions) {
    return sender
        .send(
            request.account(),
            request.trace(),
            command,
            Optional.of(request.identity().accessKeyId()),
            conditions)
        .thenApplyAsync(
            outcome -> {
              request.change().record(outcome, conditions);
              return requireAccepted(outcome);
            },
            workers);
  }

  private static CommandOutcome requireAccepted(CommandOutcome outcome) {
    if (outcome.refusal().isPresent()) {
      throw new RefusedException(outcome.refusal().get());
    }
    return outcome;
  }

  private static String subject(CommandOutcome outcome) {
    return outcome
        .subject()
        .orElseThrow(() -> new IllegalStateException("an accepted command has no subject"));
  }
}
