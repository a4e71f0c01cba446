package io.sealift.coordinator.api.rest;

import io.sealift.api.RegionApi;
import io.sealift.api.SitesJson;
import io.sealift.coordinator.api.http.Call;
import io.sealift.coordinator.api.http.Response;
import io.sealift.coordinator.api.http.Routes;
import io.sealift.coordinator.progress.KnownViews;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.copy.RegionId;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;

/**
 * {@code /v1/sites}.
 *
 * @param signingKeys as in {@link SitesJson}
 */
public record SitesResource(
    ClusterView view, KnownViews views, List<String> signingKeys, InstantSource clock) {

  public void addTo(Routes routes) {
    routes.getLater(RegionApi.LIST_SITES, this::listSites);
  }

  /**
   * Returns the agents that answer hosts, and the keys to check their answers. It first waits up to
   * 3 seconds until all running agents have applied the changes so far. So call it after a release
   * or a withdrawal, to learn which sites are behind.
   */
  private CompletionStage<Response> listSites(Call call) {
    Set<RegionId> regions = new TreeSet<>(view.regions());
    regions.removeIf(region -> !call.identity().covers(region));
    return views
        .applied(regions)
        .thenApply(
            done ->
                Response.ok(
                    new SitesJson(
                        SessionsResource.json(call, Optional.empty()),
                        signingKeys,
                        regions.stream().map(each -> views.site(each, clock.instant())).toList())));
  }
}
