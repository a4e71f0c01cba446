package io.sealift.cli.command;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.cli.argument.PathSteps;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.schedule.Backoff;
import io.sealift.schedule.Retries;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Waits for operations of agents: key changes, verifications and rebuilds. */
public final class Operations {

  private Operations() {}

  /** Returns the operation when it has succeeded. A failure ends the command. */
  public static JsonNode await(
      ClientCommand command, ApiClient client, JsonNode accepted, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    JsonNode operation = ended(command, client, accepted, printout);
    if (!succeeded(operation)) {
      throw failure(operation);
    }
    return operation;
  }

  /** Whether an ended operation has succeeded. */
  public static boolean succeeded(JsonNode operation) {
    return operation.path("state").asText().equals("SUCCEEDED");
  }

  /** The failure that ends the command when its operation did not succeed. */
  public static CommandFailure failure(JsonNode operation) {
    return operation.path("state").asText().equals("CANCELLED")
        ? new CommandFailure(ExitCode.CANCELLED, "the operation was cancelled")
        : new CommandFailure(
            ExitCode.FAILED, operation.path("failure").asText("the operation failed"));
  }

  /** Returns the operation as it is now. From here on, an early end says that it continues. */
  public static JsonNode current(ClientCommand command, ApiClient client, JsonNode accepted)
      throws IOException, InterruptedException, CommandFailure {
    String id = PathSteps.require("operation", accepted.path("operationId").asText());
    command.onEarlyEnd("the operation is not cancelled: it continues; see: sealift operation list");
    return client.withTimeout(JobWatcher.TIMEOUT).get("/v1/operations/" + id, Map.of());
  }

  /** Returns the operation once it has ended. Prints the reasons for its waits. */
  public static JsonNode ended(
      ClientCommand command, ApiClient client, JsonNode accepted, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    Retries retries = new Retries(Backoff.POLL);
    Set<String> reasons = new HashSet<>();
    while (true) {
      JsonNode operation = current(command, client, accepted);
      if (!operation.path("state").asText().equals("RUNNING")) {
        command.notResumable();
        return operation;
      }
      String reason = operation.path("waitingReason").asText();
      if (!reason.isEmpty() && reasons.add(reason)) {
        printout.line("waits: " + reason);
      }
      retries.pause();
    }
  }
}
