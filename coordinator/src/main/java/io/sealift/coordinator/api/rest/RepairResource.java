package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.api.http.Call;
import io.sealift.coordinator.api.http.Commands;
import io.sealift.coordinator.api.http.Response;
import io.sealift.coordinator.api.http.Routes;
import io.sealift.coordinator.command.HealthCommand;
import io.sealift.copy.CopyJobId;
import io.sealift.copy.ImageId;
import io.sealift.copy.RegionId;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The settings of each region's scrub, and the repair of images. */
public record RepairResource(Commands commands) {
  /**
   * Absent values remain unchanged.
   *
   * @param scrubEverySeconds 0 to 31622400 seconds between the starts of two checks; 0 turns them
   *     off
   * @param scrubBytesPerSecond the limit for reading; at least 1048576
   */
  private record RegionSettings(
      Optional<Long> scrubEverySeconds, Optional<Long> scrubBytesPerSecond) {}

  /**
   * @param from the region of the healthy copy; any region if absent
   */
  private record ImageRepair(Optional<String> from) {}

  /**
   * @param jobIds one job for each damaged or lost disk
   */
  private record RepairAccepted(List<CopyJobId> jobIds) {}

  public void addTo(Routes routes) {
    routes
        .post("/v1/regions/:region", this::changeRegion)
        .post("/v1/images/:imageId/repair", this::repairImage);
  }

  /** Changes how often and how fast a region checks its snapshots for damage. */
  private CompletionStage<Response> changeRegion(Call call) {
    call.requireAdministrator();
    RegionSettings body = call.body(RegionSettings.class);
    return commands.send(
        call,
        new HealthCommand.SetScrub(
            call.id("region", RegionId::new).value(),
            body.scrubEverySeconds(),
            body.scrubBytesPerSecond()),
        subject -> Response.empty());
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
