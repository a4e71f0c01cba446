package io.sealift.cli.command.job;

import io.sealift.cli.argument.ResourceResolver;
import io.sealift.cli.command.ClientCommand;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.JobApi;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code operation cancel}: cancels a verification or a rebuild. */
@Command(
    name = "cancel",
    description = {"Cancel a verification or a rebuild.", "A change of a key cannot be cancelled."})
public final class OperationCancelCommand extends ClientCommand {
  @Parameters(paramLabel = "OPERATION", description = "Its id, or the beginning of it.")
  private String idOrPrefix = "";

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    String id =
        new ResourceResolver(client)
            .id(ResourceResolver.Kind.OPERATION, idOrPrefix, Optional.empty());
    commandOutput.result(client.call(JobApi.CANCEL_OPERATION.of(id)));
    commandOutput.line("cancelled " + id);
  }
}
