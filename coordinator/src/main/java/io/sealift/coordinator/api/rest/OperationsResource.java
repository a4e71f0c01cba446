package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.api.http.Call;
import io.sealift.coordinator.api.http.Response;
import io.sealift.coordinator.api.http.Routes;
import io.sealift.coordinator.refusal.RefusedException;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.view.Archive;
import io.sealift.coordinator.view.CatalogReader;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.coordinator.view.OperationJson;
import io.sealift.copy.AccountId;
import io.sealift.copy.CopyJobId;
import java.time.InstantSource;
import java.util.Optional;

/** {@code /v1/operations}. */
public record OperationsResource(
    ClusterView view, CatalogReader catalog, Archive archive, InstantSource clock) {
  private static final String ID = "operationId";

  public void addTo(Routes routes) {
    routes.get("/v1/operations/:operationId", this::getOperation);
  }

  private Response getOperation(Call call) {
    CopyJobId id = call.id(ID, CopyJobId::new);
    return view.read(state -> catalog.operation(state, call.account(), id, clock.instant()))
        .or(() -> archived(call.account(), id))
        .map(Response::ok)
        .orElseThrow(() -> RefusedException.notFound(ID, "there is no " + id));
  }

  private Optional<OperationJson> archived(AccountId account, CopyJobId id) {
    return archive
        .find(Operation.KIND, account, id)
        .flatMap(work -> catalog.operation(work.shown(), account, id, clock.instant()));
  }
}
