package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.command.AccountCommand.CreateGroup;
import io.sealift.coordinator.command.AccountCommand.DeleteGroup;
import io.sealift.coordinator.http.Response;
import io.sealift.coordinator.http.RestCall;
import io.sealift.coordinator.http.Routes;
import io.sealift.coordinator.state.ResourceGroup;
import io.sealift.model.IdSource;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.AccountApi.NewResourceGroup;
import io.sealift.protocol.api.AccountApi.ResourceGroupCreated;
import io.sealift.protocol.api.AccountApi.ResourceGroupJson;
import io.sealift.protocol.api.AccountApi.ResourceGroupsJson;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The REST endpoints under {@code /v1/resource-groups}, which list, create and delete an account's
 * resource groups.
 */
public record ResourceGroupsResource(IdSource ids) {

  public void addTo(Routes routes) {
    routes
        .get(AccountApi.LIST_RESOURCE_GROUPS, this::listResourceGroups)
        .change(AccountApi.CREATE_RESOURCE_GROUP, this::createResourceGroup)
        .change(AccountApi.DELETE_RESOURCE_GROUP, this::deleteResourceGroup);
  }

  private Response listResourceGroups(RestCall call) {
    List<ResourceGroupJson> groups =
        call.read(state ->
            state.all(ResourceGroup.class, ResourceGroup.KIND).stream()
                .filter(group -> group.account().equals(call.account()))
                .map(group ->
                    new ResourceGroupJson(group.groupId(), group.name(), group.createdAt()))
                .toList());
    return Response.ok(new ResourceGroupsJson(groups));
  }

  private CompletionStage<Response> createResourceGroup(RestCall call) {
    NewResourceGroup body = call.body(NewResourceGroup.class);
    String id = body.resourceGroupId().orElseGet(() -> "rg-" + ids.next());
    return call.send(
        new CreateGroup(id, body.name()), group -> Response.ok(new ResourceGroupCreated(group)));
  }

  /** Deletes an empty resource group. */
  private CompletionStage<Response> deleteResourceGroup(RestCall call) {
    return call.send(
        new DeleteGroup(call.id("resourceGroupId", text -> text)), group -> Response.empty());
  }
}
