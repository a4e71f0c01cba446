package io.sealift.coordinator.api.rest;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.http.Response;
import io.sealift.coordinator.http.RestCall;
import io.sealift.coordinator.http.Routes;
import io.sealift.coordinator.query.CatalogReader;
import io.sealift.coordinator.query.JobArchive;
import io.sealift.coordinator.query.PageRequest;
import io.sealift.coordinator.state.Operation;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.JobApi.OperationsJson;
import io.sealift.protocol.api.OperationAccepted;
import io.sealift.protocol.api.OperationJson;
import io.sealift.protocol.api.RefusedException;
import io.sealift.runtime.json.JsonFlag;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The REST endpoints under {@code /v1/operations}, which show and cancel operations. */
public record OperationsResource(CatalogReader catalog, JobArchive archive) {
  private static final String ID = "operationId";

  /**
   * The query parameters of the list of operations.
   *
   * @param allAccounts selects the operations of all accounts; only for administrators
   */
  record OperationQuery(@JsonFlag boolean allAccounts, @JsonUnwrapped PageRequest page) {}

  public void addTo(Routes routes) {
    routes
        .get(JobApi.LIST_OPERATIONS, this::listOperations, OperationQuery.class)
        .get(JobApi.GET_OPERATION, this::getOperation)
        .change(JobApi.CANCEL_OPERATION, this::cancelOperation);
  }

  /** Returns the account's running operations, the newest first. */
  private Response listOperations(RestCall call) {
    OperationQuery query = call.query(OperationQuery.class);
    Optional<AccountId> owner =
        query.allAccounts() ? Optional.empty() : Optional.of(call.account());
    call.requireListAccess(query.allAccounts());
    PageRequest.Slice<OperationJson> page =
        call.read(state -> catalog.runningOperations(state, owner, query.page(), call.now()));
    return Response.ok(new OperationsJson(page.items(), page.total()));
  }

  private Response getOperation(RestCall call) {
    return Response.ok(requireOperation(call, call.account(), call.id(ID, CopyJobId::new)));
  }

  /**
   * Cancels a verification, or a rebuild that has changed nothing yet. An administrator can cancel
   * those of all accounts.
   */
  private CompletionStage<Response> cancelOperation(RestCall call) {
    CopyJobId id = call.id(ID, CopyJobId::new);
    call.requireNoBody();
    return call.send(
        new Command.CancelOperation(id),
        subject -> Response.ok(requireOperation(call, call.account(), id)));
  }

  private OperationJson requireOperation(RestCall call, AccountId account, CopyJobId id) {
    return call.read(state -> catalog.operation(state, account, id, call.now()))
        .or(() -> findArchived(call, account, id))
        .orElseThrow(() -> RefusedException.notFound(ID, "there is no " + id));
  }

  private Optional<OperationJson> findArchived(RestCall call, AccountId account, CopyJobId id) {
    return archive
        .find(Operation.KIND, account, id)
        .flatMap(archived -> catalog.operation(archived.asState(), account, id, call.now()));
  }

  static Response accepted(String operationId) {
    return Response.accepted(new OperationAccepted(new CopyJobId(operationId), Optional.empty()));
  }
}
