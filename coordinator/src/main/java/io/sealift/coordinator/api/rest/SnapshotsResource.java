package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.command.CatalogCommand.DeleteSnapshot;
import io.sealift.coordinator.command.CatalogCommand.ModifySnapshot;
import io.sealift.coordinator.http.Response;
import io.sealift.coordinator.http.RestCall;
import io.sealift.coordinator.http.Routes;
import io.sealift.coordinator.policy.RequestFieldValidator;
import io.sealift.coordinator.query.CatalogReader;
import io.sealift.coordinator.query.PageRequest;
import io.sealift.coordinator.query.SnapshotQuery;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageApi;
import io.sealift.protocol.api.ImageApi.SnapshotRetention;
import io.sealift.protocol.api.ImageApi.SnapshotsJson;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.api.SnapshotJson;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The REST endpoints under {@code /v1/snapshots}, which show, change and delete snapshots. */
public record SnapshotsResource(CatalogReader catalog) {
  private static final String ID = "snapshotId";

  public void addTo(Routes routes) {
    routes
        .get(ImageApi.LIST_SNAPSHOTS, this::listSnapshots, SnapshotQuery.class)
        .get(ImageApi.GET_SNAPSHOT, this::getSnapshot)
        .change(ImageApi.DELETE_SNAPSHOT, this::deleteSnapshot)
        .change(ImageApi.RETAIN_SNAPSHOT, this::retainSnapshot);
  }

  /** Returns the account's snapshots. The newest is first. */
  private Response listSnapshots(RestCall call) {
    SnapshotQuery query = call.query(SnapshotQuery.class);
    PageRequest.Slice<SnapshotJson> page = catalog.snapshots(call::read, call.account(), query);
    return Response.ok(new SnapshotsJson(page.items(), page.total()));
  }

  private Response getSnapshot(RestCall call) {
    SnapshotId id = call.id(ID, SnapshotId::new);
    return call.read(state -> catalog.snapshot(state, call.account(), id))
        .map(Response::ok)
        .orElseThrow(() -> RefusedException.notFound(ID, "there is no " + id));
  }

  /** Deletes a snapshot that no image uses. For a lost snapshot, only the record is deleted. */
  private CompletionStage<Response> deleteSnapshot(RestCall call) {
    SnapshotId id = call.id(ID, SnapshotId::new);
    return call.send(new DeleteSnapshot(id.value()), subject -> Response.empty());
  }

  /**
   * Stores a snapshot's retention period. The period is only informational, and causes no deletion.
   */
  private CompletionStage<Response> retainSnapshot(RestCall call) {
    SnapshotId id = call.id(ID, SnapshotId::new);
    return call.send(
        new ModifySnapshot(
            id.value(),
            Optional.empty(),
            Optional.empty(),
            RequestFieldValidator.retention(
                    "retentionDays", call.body(SnapshotRetention.class).retentionDays())
                .or(() -> Optional.of(0))),
        subject -> Response.empty());
  }
}
