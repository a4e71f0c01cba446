package io.sealift.coordinator.api.rest;

import io.sealift.api.AccountRole;
import io.sealift.api.RegionApi;
import io.sealift.api.RegionApi.AgentsJson;
import io.sealift.api.RegionApi.LinksJson;
import io.sealift.api.RegionApi.RegionsJson;
import io.sealift.coordinator.account.Identity;
import io.sealift.coordinator.api.http.Call;
import io.sealift.coordinator.api.http.Response;
import io.sealift.coordinator.api.http.Routes;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.coordinator.view.RegionReader;
import io.sealift.coordinator.view.RegionViews;
import io.sealift.copy.AccountId;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Predicate;

/** {@code /v1/regions} and {@code /v1/agents}. */
public record RegionsResource(
    ClusterView view, RegionReader regions, int maxTargets, InstantSource clock) {

  public void addTo(Routes routes) {
    routes
        .get(RegionApi.LIST_REGIONS, this::listRegions)
        .get(RegionApi.LIST_AGENTS, this::listAgents)
        .get(RegionApi.LIST_LINKS, this::listLinks);
  }

  private Response listRegions(Call call) {
    Instant now = clock.instant();
    Predicate<AccountId> counted = counted(call.identity());

    return Response.ok(
        new RegionsJson(
            view.read(state -> regions.regions(state, counted, call.isAdministrator(), now)),
            maxTargets));
  }

  // Only administrators count the copies of other accounts. A key with a scope counts none, because
  // damaged images may be outside its scope.
  private static Predicate<AccountId> counted(Identity identity) {
    if (identity.scope().isPresent()) {
      return account -> false;
    }
    return identity.role() == AccountRole.ADMINISTRATOR
        ? account -> true
        : identity.account()::equals;
  }

  /** Lists which region reaches which. */
  private Response listLinks(Call call) {
    return Response.ok(
        new LinksJson(
            view.read(state -> RegionViews.links(state, regions.agents(), clock.instant()))));
  }

  private Response listAgents(Call call) {
    return Response.ok(new AgentsJson(regions.agents(clock.instant())));
  }
}
