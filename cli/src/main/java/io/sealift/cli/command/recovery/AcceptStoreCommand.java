package io.sealift.cli.command.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.cli.argument.PathSteps;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.Operations;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code region accept-store}: gives new storage to a region after its disk was lost. */
@Command(
    name = "accept-store",
    description = {
      "Give a region new storage after its disk was lost, and list the lost images.",
      "Mount the empty storage and start the region's agents first. Restart them afterwards.",
      "Administrators only."
    })
public final class AcceptStoreCommand extends ClientCommand {
  @Parameters(paramLabel = "REGION", description = "The region whose disk was lost.")
  private String region = "";

  /** Creates a command that finds its cluster in this environment. */
  public AcceptStoreCommand(Map<String, String> environment) {
    super(environment);
  }

  @Override
  protected ExitCode run(ApiClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    JsonNode begun =
        client.post(
            "/v1/regions/%s/accept-store".formatted(PathSteps.require("REGION", region)),
            StrictJson.mapper().createObjectNode());
    print(Operations.ended(this, client, begun, printout), printout);
    printout.line(
        "Start the region's agents again. Then: %s image repair NAME --region %s"
            .formatted(spec().root().name(), region));
    return ExitCode.DONE;
  }

  /** Prints the losses that an operation lists, and its result. */
  static void print(JsonNode operation, Printout printout) throws IOException {
    operation.path("lines").forEach(line -> printout.line(line.asText()));
    printout.line(operation.path("result").asText());
    printout.result(operation);
  }
}
