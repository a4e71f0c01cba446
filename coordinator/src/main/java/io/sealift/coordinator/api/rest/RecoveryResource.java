package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.Command.AcceptStore;
import io.sealift.coordinator.command.Command.RebuildRegion;
import io.sealift.coordinator.http.Response;
import io.sealift.coordinator.http.RestCall;
import io.sealift.coordinator.http.Routes;
import io.sealift.coordinator.query.RestoreStatusReader;
import io.sealift.coordinator.state.Operation.Effect;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.RecoveryApi;
import io.sealift.protocol.api.RecoveryApi.AcceptKeyRing;
import io.sealift.protocol.api.RecoveryApi.Confirmation;
import io.sealift.protocol.api.RecoveryApi.Rebuild;
import io.sealift.protocol.api.RefusedException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/**
 * Helps administrators recover after the journal or a region's store or key ring is lost. {@code
 * /v1/restore} lists the steps after the restore of a backup.
 */
public final class RecoveryResource {

  private static final Pattern ENTRY_ID = Pattern.compile(Rebuild.ALL + "|e-[0-9a-f]{32}");
  private static final int MAX_ADOPTED = 100;

  public void addTo(Routes routes) {
    routes.change(RecoveryApi.REBUILD_REGION, this::rebuildRegion);
    routes.change(RecoveryApi.ACCEPT_STORE, this::acceptStore);
    routes
        .change(RecoveryApi.ACCEPT_KEY_RING, this::acceptKeyRing)
        .get(RecoveryApi.GET_RESTORE, this::getRestore)
        .change(RecoveryApi.CONFIRM_RESTORE, this::confirmRestore);
  }

  /** Accepts the new store that the region's agents found in place of the lost one. */
  private CompletionStage<Response> acceptStore(RestCall call) {
    call.requireAdministrator();
    call.requireNoBody();
    return call.send(
        new AcceptStore(call.id("region", RegionId::new).value()), OperationsResource::accepted);
  }

  /** Rebuilds the catalogue from the region's store and key ring. */
  private CompletionStage<Response> rebuildRegion(RestCall call) {
    call.requireAdministrator();
    Rebuild body = call.body(Rebuild.class);
    List<String> adopt = body.adopt().orElse(List.of()).stream().distinct().toList();
    if (adopt.size() > MAX_ADOPTED || !adopt.stream().allMatch(ENTRY_ID.asMatchPredicate())) {
      throw RefusedException.invalid(
          "adopt",
          "must be \"all\", or at most %d ids of entries from the report of a rebuild; they begin with e-"
              .formatted(MAX_ADOPTED));
    }
    adopt.forEach(entry -> call.audit().addValue("adopt", entry));
    return call.send(
        new RebuildRegion(
            call.id("region", RegionId::new).value(),
            body.dryRun() ? Effect.TELL : Effect.ADD,
            adopt),
        OperationsResource::accepted);
  }

  /**
   * Confirms the permanent loss of the region's key ring or, if the ring is only outdated, of its
   * missing keys.
   */
  private CompletionStage<Response> acceptKeyRing(RestCall call) {
    call.requireAdministrator();
    AcceptKeyRing body = call.body(AcceptKeyRing.class);
    return call.send(
        new Command.AcceptKeyRing(
            call.id("region", RegionId::new).value(), body.dryRun() ? Effect.TELL : Effect.ADD),
        OperationsResource::accepted);
  }

  /**
   * Shows the progress after a restore: which regions' stores were compared with the catalogue, and
   * which access keys and shares are suspended.
   */
  private Response getRestore(RestCall call) {
    call.requireAdministrator();
    return Response.ok(call.read(state -> new RestoreStatusReader(state).read()));
  }

  /**
   * Confirms a restore. A doubtful access key, share or region stays suspended unless the request
   * names it, which a later request can do too.
   */
  private CompletionStage<Response> confirmRestore(RestCall call) {
    call.requireAdministrator();
    Confirmation body = call.body(Confirmation.class);
    return call.send(
        new Command.ConfirmRestore(
            body.except().orElse(List.of()), body.onlyRegions(), body.enable()),
        at -> Response.empty());
  }
}
