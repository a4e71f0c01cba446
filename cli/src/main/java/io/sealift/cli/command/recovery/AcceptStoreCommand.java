package io.sealift.cli.command.recovery;

import io.sealift.cli.argument.UrlPathIdValidator;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.OperationWaiter;
import io.sealift.cli.terminal.CommandOutput;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.OperationAccepted;
import io.sealift.protocol.api.OperationJson;
import io.sealift.protocol.api.RecoveryApi;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code region accept-store}: gives new storage to a region after its disk was lost. */
@Command(
    name = "accept-store",
    description = {
      "Give a region a new store after its disk was lost, and list the lost images.",
      "Mount the empty disk and start the region's agents first. Restart them afterwards.",
      "Administrators only."
    })
public final class AcceptStoreCommand extends ClientCommand {
  @Parameters(paramLabel = "REGION", description = "The region whose disk was lost.")
  private String region = "";

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    OperationAccepted accepted =
        client.call(RecoveryApi.ACCEPT_STORE.of(UrlPathIdValidator.require("REGION", region)));
    print(new OperationWaiter(this, client).await(accepted), commandOutput);
    commandOutput.line(
        "Start the region's agents again (in a trial, restart 'up'). Your rules then copy their"
            + " versions back. For other images: "
            + hints().command("image repair", "NAME", "--region", region));
    commandOutput.line(
        "A site behind NAT sends them through the head office's port. If it does not use that"
            + " port yet, repeat its join first.");
  }

  /** Prints the lost images and keys that an operation reports, and its result. */
  static void print(OperationJson operation, CommandOutput commandOutput) {
    operation.lines().orElse(List.of()).forEach(commandOutput::line);
    commandOutput.line(operation.result().orElse(""));
    commandOutput.result(operation);
  }
}
