package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.http.Response;
import io.sealift.coordinator.http.RestCall;
import io.sealift.coordinator.http.Routes;
import io.sealift.coordinator.progress.SiteDiagnosisStore;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.DiagnosisApi;
import io.sealift.protocol.api.RefusedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The REST endpoints for a site's {@code sealift doctor} results and recent log. Only for
 * administrators, because a log names the images of all accounts.
 */
public record RegionLogsResource(SiteDiagnosisStore diagnoses) {
  public void addTo(Routes routes) {
    routes
        .get(DiagnosisApi.GET_REGION_LOGS, this::getRegionLogs)
        .post(DiagnosisApi.REQUEST_REGION_LOGS, this::requestRegionLogs);
  }

  /**
   * Shows the last diagnostic results and log that each agent of the region has sent, and the
   * reason for its last outage.
   */
  private Response getRegionLogs(RestCall call) {
    return Response.ok(diagnoses.of(requireRegion(call), call.now()));
  }

  /**
   * Asks the region's agents to run their diagnostic checks, and to send the results and their log.
   * They have answered when {@code waiting} is false.
   */
  private CompletionStage<Response> requestRegionLogs(RestCall call) {
    RegionId region = requireRegion(call);
    call.requireNoBody();
    diagnoses.request(region, call.now());
    return CompletableFuture.completedFuture(Response.empty());
  }

  private static RegionId requireRegion(RestCall call) {
    call.requireAdministrator();
    RegionId region = call.id("region", RegionId::new);
    if (!call.read(state -> state.regions().contains(region))) {
      throw RefusedException.notFound("region", "there is no region " + region)
          .remedy("to see all regions", "region list");
    }
    return region;
  }
}
