package io.sealift.cli.command.job;

import io.sealift.cli.argument.PathSteps;
import io.sealift.cli.client.RestClient;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.terminal.CommandFailure;
import io.sealift.cli.terminal.ExitCode;
import io.sealift.cli.terminal.Printout;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code operation cancel}. */
@Command(
    name = "cancel",
    description = {
      "Cancel a verification, an export or a rebuild.",
      "A change of a key cannot be cancelled."
    })
public final class OperationCancel extends ClientCommand {
  @Parameters(paramLabel = "OPERATION", description = "Its whole id, from 'operation list'.")
  private String id = "";

  /** Creates a command that finds its cluster in this environment. */
  public OperationCancel(Map<String, String> environment) {
    super(environment);
  }

  @Override
  protected ExitCode run(RestClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    String path = "/v1/operations/%s/cancel".formatted(PathSteps.require("operation", id));
    printout.result(client.postRepeatable(path, StrictJson.mapper().createObjectNode()));
    printout.line("cancelled " + id);
    return ExitCode.DONE;
  }
}
