package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.account.AccessKeyRestrictions;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.http.Response;
import io.sealift.coordinator.http.RestCall;
import io.sealift.coordinator.http.Routes;
import io.sealift.coordinator.progress.RepeatedHostReports;
import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.HostReportApi;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The REST endpoints {@code /v1/names/hosts}, for the hosts that follow an image. */
public record HostReportsResource(RepeatedHostReports repeatedReports) {
  public void addTo(Routes routes) {
    routes
        .postForViewersToo(HostReportApi.REPORT_HOST, this::reportHost)
        .changeForViewersToo(HostReportApi.REMOVE_HOST, this::removeHost);
  }

  /** Records which version a host's VM template has, or why the host failed to update it. */
  private CompletionStage<Response> reportHost(RestCall call) {
    HostReportApi.HostReport body = call.body(HostReportApi.HostReport.class);
    ImageNameId name = requireScope(call, body.image(), body.region());
    FollowingHost host =
        new FollowingHost(name, call.account(), body, call.now())
            .withAccessKeyId(Optional.of(call.identity().accessKeyId()));
    if (call.read(state -> repeatedReports.absorb(state, host, call.now()))) {
      call.audit().markAsHeartbeat();
      return CompletableFuture.completedFuture(Response.empty());
    }
    return call.send(new ImageVersionCommand.ReportHost(body), subject -> Response.empty());
  }

  /** Removes a host from the hosts that follow an image name. Its next report adds it again. */
  private CompletionStage<Response> removeHost(RestCall call) {
    HostReportApi.HostRemoval body = call.body(HostReportApi.HostRemoval.class);
    requireScope(call, body.image(), body.region());
    return call.send(new ImageVersionCommand.RemoveHost(body), name -> Response.empty());
  }

  private static ImageNameId requireScope(RestCall call, String image, RegionId region) {
    call.audit().addIds("region", region.value());
    AccessKeyRestrictions.requireRegion(call.identity(), region.value());
    return call.read(
        state -> ImageNamesResource.requireReference(state, call, image).versions().id());
  }
}
