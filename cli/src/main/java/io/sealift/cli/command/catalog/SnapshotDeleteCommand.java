package io.sealift.cli.command.catalog;

import io.sealift.cli.argument.ResourceArgument;
import io.sealift.cli.argument.ResourceResolver;
import io.sealift.cli.command.ClientCommand;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.ImageApi;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code snapshot delete}: deletes the snapshot with a given name or id. */
@Command(name = "delete", aliases = "rm", description = "Delete a snapshot.")
public final class SnapshotDeleteCommand extends ClientCommand {

  @Mixin private ResourceArgument argument = new ResourceArgument();

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    String id =
        new ResourceResolver(client).idOfSnapshotToDelete(argument.name(), argument.region());
    commandOutput.result(client.call(ImageApi.DELETE_SNAPSHOT.of(id)));
    commandOutput.line("deleted " + id);
  }
}
