package io.sealift.coordinator.api.rest;

import io.sealift.api.RecoveryApi;
import io.sealift.api.RecoveryApi.Confirmation;
import io.sealift.coordinator.api.http.Call;
import io.sealift.coordinator.api.http.Commands;
import io.sealift.coordinator.api.http.Response;
import io.sealift.coordinator.api.http.Routes;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.coordinator.view.RestoreReader;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** {@code /v1/restore}, for administrators: the steps after the restore of a backup. */
public record RestoreResource(ClusterView view, Commands commands) {

  public void addTo(Routes routes) {
    routes
        .get(RecoveryApi.GET_RESTORE, this::getRestore)
        .post(RecoveryApi.CONFIRM_RESTORE, this::confirmRestore);
  }

  /** Shows which regions are compared, and which access keys and shares are suspended. */
  private Response getRestore(Call call) {
    call.requireAdministrator();
    return Response.ok(view.read(state -> RestoreReader.read(state)));
  }

  /** Lets the suspended access keys and shares work again. */
  private CompletionStage<Response> confirmRestore(Call call) {
    call.requireAdministrator();
    Confirmation body = call.body(Confirmation.class);
    return commands.send(
        call, new Command.ConfirmRestore(body.except().orElse(List.of())), at -> Response.empty());
  }
}
