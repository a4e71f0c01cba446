package io.sealift.cli.command;

import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.OperationAccepted;
import io.sealift.protocol.api.OperationJson;
import io.sealift.protocol.api.OperationState;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/** Waits for operations of agents: key changes, verifications and rebuilds. */
public record OperationWaiter(ClientCommand command, ApiClient client) {

  /**
   * How long {@link #awaitOrLeave} waits for a blocked operation before it returns and lets the
   * operation continue in the background.
   */
  private static final Duration BLOCKED_TIMEOUT = Duration.ofSeconds(3);

  /**
   * Returns the operation when it has succeeded.
   *
   * @throws CommandFailure with {@code FAILED} or {@code CANCELLED} if the operation ends that way
   */
  public OperationJson await(OperationAccepted accepted)
      throws IOException, InterruptedException, CommandFailure {
    OperationJson operation = awaitEnd(accepted);
    if (!succeeded(operation)) {
      throw failure(operation);
    }
    return operation;
  }

  /**
   * Waits until the operation has succeeded. If the operation is blocked, for example because its
   * region is offline, stops waiting after a few seconds and returns its current state.
   *
   * @throws CommandFailure with {@code FAILED} or {@code CANCELLED} if the operation ends that way
   */
  public OperationJson awaitOrLeave(OperationAccepted accepted)
      throws IOException, InterruptedException, CommandFailure {
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.POLL, BLOCKED_TIMEOUT);
    OperationJson operation = fetch(accepted);
    while (operation.state() == OperationState.RUNNING
        && !(retries.isTimedOut() && operation.waitingReason().isPresent())) {
      retries.pause();
      operation = fetch(accepted);
    }
    command.clearEarlyExitHint();
    if (!succeeded(operation) && operation.state() != OperationState.RUNNING) {
      throw failure(operation);
    }
    return operation;
  }

  public static boolean succeeded(OperationJson operation) {
    return operation.state() == OperationState.SUCCEEDED;
  }

  /** The failure that ends the command when its operation did not succeed. */
  public static CommandFailure failure(OperationJson operation) {
    return operation.state() == OperationState.CANCELLED
        ? new CommandFailure(ExitCode.CANCELLED, "the operation was cancelled")
        : CommandFailure.failed(operation.failure().orElse("the operation failed"));
  }

  /**
   * Fetches the operation's state. Also registers a message for Ctrl-C, which tells the user that
   * the operation keeps running.
   */
  public OperationJson fetch(OperationAccepted accepted) throws IOException, InterruptedException {
    command.setEarlyExitHint(
        "the operation is not cancelled: it continues; see: "
            + command.hints().command("operation list"));
    return client
        .withTimeout(ApiClient.JOB_TIMEOUT)
        .call(JobApi.GET_OPERATION.of(accepted.operationId()));
  }

  /** Returns the operation once it has ended. While the operation is blocked, prints why. */
  public OperationJson awaitEnd(OperationAccepted accepted)
      throws IOException, InterruptedException {
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.POLL);
    Set<String> printedReasons = new HashSet<>();
    while (true) {
      OperationJson operation = fetch(accepted);
      if (operation.state() != OperationState.RUNNING) {
        command.clearEarlyExitHint();
        return operation;
      }
      String reason = operation.waitingReason().orElse("");
      if (!reason.isEmpty() && printedReasons.add(reason)) {
        command.commandOutput.line("waits: " + reason);
      }
      retries.pause();
    }
  }
}
