package io.sealift.coordinator.api.rest;

import io.sealift.api.ImageApi;
import io.sealift.api.ImageApi.ImageRepair;
import io.sealift.api.ImageApi.RepairAccepted;
import io.sealift.coordinator.api.http.Call;
import io.sealift.coordinator.api.http.Commands;
import io.sealift.coordinator.api.http.Response;
import io.sealift.coordinator.api.http.Routes;
import io.sealift.coordinator.command.HealthCommand;
import io.sealift.copy.CopyJobId;
import io.sealift.copy.ImageId;
import java.util.Arrays;
import java.util.concurrent.CompletionStage;

/** The repair of images. */
public record RepairResource(Commands commands) {

  public void addTo(Routes routes) {
    routes.post(ImageApi.REPAIR_IMAGE, this::repairImage);
  }

  /**
   * Repairs a damaged or lost image from a healthy copy. A repair that already runs is returned.
   */
  private CompletionStage<Response> repairImage(Call call) {
    return commands.send(
        call,
        new HealthCommand.RepairImage(
            call.id("imageId", ImageId::new), call.body(ImageRepair.class).from()),
        jobs ->
            Response.accepted(
                new RepairAccepted(
                    Arrays.stream(jobs.split(",", -1)).map(CopyJobId::new).toList())));
  }
}
