package io.sealift.cli.command.account;

import io.sealift.cli.command.ClientCommand;
import io.sealift.client.ApiClient;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.AccountApi.NewResourceGroup;
import io.sealift.protocol.api.AccountApi.ResourceGroupCreated;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code resource-group create}: creates a resource group, and prints its id. */
@Command(name = "create", description = "Create a resource group.")
public final class ResourceGroupCreateCommand extends ClientCommand {
  @Parameters(paramLabel = "NAME", description = "The group's name.")
  private String name = "";

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException {
    ResourceGroupCreated created =
        client.call(AccountApi.CREATE_RESOURCE_GROUP, new NewResourceGroup(name, Optional.empty()));
    commandOutput.result(created);
    commandOutput.line(created.resourceGroupId());
  }
}
