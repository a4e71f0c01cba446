package io.sealift.cli.command.account;

import io.sealift.cli.argument.UrlPathIdValidator;
import io.sealift.cli.command.ClientCommand;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.AccountApi;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code resource-group delete}: deletes an empty resource group. */
@Command(name = "delete", aliases = "rm", description = "Delete an empty resource group.")
public final class ResourceGroupDeleteCommand extends ClientCommand {
  @Parameters(paramLabel = "GROUP", description = "The group's id.")
  private String groupId = "";

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    String id = UrlPathIdValidator.require("GROUP", groupId);
    commandOutput.result(client.call(AccountApi.DELETE_RESOURCE_GROUP.of(id)));
    commandOutput.line("deleted " + groupId);
  }
}
