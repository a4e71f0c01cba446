package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.access.KafkaAccessProvisioner;
import io.sealift.coordinator.command.RegionCommand;
import io.sealift.coordinator.http.Response;
import io.sealift.coordinator.http.RestCall;
import io.sealift.coordinator.http.Routes;
import io.sealift.coordinator.policy.catalog.RegionRemovalCheck;
import io.sealift.coordinator.policy.catalog.RegionSettingsValidator;
import io.sealift.coordinator.state.Region;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.RegionApi.AddedRegion;
import io.sealift.protocol.api.RegionApi.NewRegion;
import io.sealift.protocol.api.RegionApi.RegionsChange;
import io.sealift.protocol.api.RegionApi.RemovalQuery;
import io.sealift.protocol.api.RegionApi.RemovedRegion;
import io.sealift.protocol.api.RegionApi.Replacement;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Adds, changes and removes regions. Only for administrators. */
public record RegionChangesResource(KafkaAccessProvisioner provisioner) {

  public void addTo(Routes routes) {
    routes
        .change(RegionApi.ADD_REGION, this::addRegion)
        .change(RegionApi.REPLACE_MACHINE, this::replaceMachine)
        .change(RegionApi.CHANGE_REGIONS, this::changeRegions)
        .get(RegionApi.GET_REGION_REMOVAL, this::getRegionRemoval)
        .change(RegionApi.REMOVE_REGION, this::removeRegion, RemovalQuery.class);
  }

  /** Adds a region, with its Kafka topics and ACLs. Succeeds if the region already exists. */
  private CompletionStage<Response> addRegion(RestCall call) {
    call.requireAdministrator();
    RegionId id = call.body(NewRegion.class).region();
    RegionSettingsValidator.requireUnreservedName(id);
    Region region = call.read(state -> Region.added(state, id, provisioner.lowestGeneration()));
    return (call.isDryRun() ? CompletableFuture.completedFuture(null) : provisioner.create(region))
        .thenCompose(created ->
            call.send(
                new RegionCommand.AddRegion(id, region.generation()),
                name -> Response.ok(new AddedRegion(id, region.principal()))))
        // Update the ACLs again: a concurrent update may have revoked them before the journal had
        // the region.
        .thenCompose(added -> provisioner.updateAccess().thenApply(updated -> added));
  }

  /**
   * Lets a new machine replace a region's lost one: revokes the old certificates, and abandons the
   * old store and key ring. The region must have no running agent. The region keeps its settings
   * and rules.
   */
  private CompletionStage<Response> replaceMachine(RestCall call) {
    RegionId region = requireRegion(call).region();
    Replacement body = call.body(Replacement.class);
    if (provisioner.lowestGeneration() <= 1) {
      throw RefusedException.conflict(
              "region", "this coordinator cannot end the old machine's access to Kafka")
          .remedy(
              "start the new agent with an empty store, and run", "region accept-store", region);
    }
    return call.send(
            new RegionCommand.ReplaceMachine(
                region, provisioner.lowestGeneration(), body.force(), body.keyRingId()),
            OperationsResource::accepted)
        // Respond only after the old machine has lost its access, because it may be stolen.
        .thenCompose(accepted -> provisioner.updateAccess().thenApply(revoked -> accepted));
  }

  /** Changes the settings of the named regions atomically. */
  private CompletionStage<Response> changeRegions(RestCall call) {
    call.requireAdministrator();
    RegionsChange body = call.body(RegionsChange.class);
    body.regions().forEach(region -> call.audit().addIds("region", region));
    body.change().via().ifPresent(hub -> call.audit().addValue("via", hub));
    body.change()
        .maxOfflineSeconds()
        .ifPresent(limit -> call.audit().addValue("maxOfflineSeconds", limit.toString()));
    return call.send(
        new RegionCommand.SetRegions(body.regions(), body.change()), names -> Response.empty());
  }

  /** Previews the effects of removing the region, without changing anything. */
  private Response getRegionRemoval(RestCall call) {
    RegionId region = requireRegion(call).region();
    call.requireAccessTo(Optional.empty());
    return Response.ok(call.read(state -> new RegionRemovalCheck(state, region).impact()));
  }

  /** Removes a region, and ends its access to Kafka and to other agents. Can be repeated. */
  private CompletionStage<Response> removeRegion(RestCall call) {
    Region region = requireRegion(call);
    boolean force = call.query(RemovalQuery.class).force();
    CompletionStage<Region> removed =
        region.isRemoved() && !call.isDryRun()
            ? CompletableFuture.completedFuture(region)
            : call.send(
                new RegionCommand.RemoveRegion(region.region().value(), force),
                name -> region.removed());
    return removed
        .thenCompose(provisioner::delete)
        .thenApply(manualCommand -> Response.ok(new RemovedRegion(region.region(), manualCommand)));
  }

  private Region requireRegion(RestCall call) {
    call.requireAdministrator();
    RegionId id = call.id("region", RegionId::new);
    return call.read(state -> Region.of(state, id))
        .orElseThrow(() -> RefusedException.notFound("region", "there is no region " + id));
  }
}
