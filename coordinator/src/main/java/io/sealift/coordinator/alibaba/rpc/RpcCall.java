package io.sealift.coordinator.alibaba.rpc;

import io.sealift.coordinator.account.CallerIdentity;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.http.AuthenticatedRequest;
import io.sealift.coordinator.http.CommandGateway;
import io.sealift.coordinator.http.RequestedChange;
import io.sealift.model.AccountId;
import io.sealift.model.TraceParent;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * An authenticated request with valid parameters.
 *
 * @param trace the trace that the request belongs to
 * @param parameters the action's parameters, without protocol parameters such as {@code Signature}
 * @param host the host name that the client used
 */
public record RpcCall(
    CallerIdentity identity,
    TraceParent trace,
    RpcParameters parameters,
    Instant now,
    String host,
    CommandGateway commands,
    RequestedChange change)
    implements AuthenticatedRequest {
  @Override
  public AccountId account() {
    return identity.account();
  }

  public String required(String name) {
    return parameters.required(name);
  }

  public boolean isDryRun() {
    return change.conditions().dryRun();
  }

  /**
   * Sends a command to the engine. {@code toResult} builds the result from the id of the affected
   * object.
   */
  public <T> CompletionStage<T> send(Command command, Function<String, T> toResult) {
    return commands.send(this, command, toResult);
  }

  /** Sends a command to the engine, for an action with an empty response. */
  public CompletionStage<ResponseFields> send(Command command) {
    return send(command, subject -> new ResponseFields());
  }
}
