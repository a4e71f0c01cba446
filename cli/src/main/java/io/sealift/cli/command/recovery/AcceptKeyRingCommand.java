package io.sealift.cli.command.recovery;

import io.sealift.cli.argument.UrlPathIdValidator;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.OperationWaiter;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.OperationAccepted;
import io.sealift.protocol.api.RecoveryApi;
import io.sealift.protocol.api.RecoveryApi.AcceptKeyRing;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code region accept-key-ring}: accepts that a region's missing keys, and the images encrypted
 * with them, are lost for good.
 */
@Command(
    name = "accept-key-ring",
    description = {
      "Give up a lost key ring, or the keys that an outdated one lacks.",
      "Lists the keys and images that are lost. Changes nothing without --yes.",
      "Administrators only."
    })
public final class AcceptKeyRingCommand extends ClientCommand {
  @Parameters(paramLabel = "REGION", description = "The region whose keys were lost.")
  private String region = "";

  @Option(
      names = {"-y", "--yes"},
      description = "Give the listed keys and images up.")
  private boolean yes;

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    OperationAccepted accepted =
        client.call(
            RecoveryApi.ACCEPT_KEY_RING.of(UrlPathIdValidator.require("REGION", region)),
            new AcceptKeyRing(!yes));
    AcceptStoreCommand.print(new OperationWaiter(this, client).await(accepted), commandOutput);
    if (!yes) {
      throw CommandFailure.refused("nothing was given up: if no backup has these keys, add --yes");
    }
    commandOutput.line("Start the region's agents again if they have stopped.");
  }
}
