package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.account.Identity;
import io.sealift.coordinator.api.http.Call;
import io.sealift.coordinator.api.http.Response;
import io.sealift.coordinator.api.http.Routes;
import io.sealift.coordinator.state.Account.Role;
import io.sealift.coordinator.view.AgentJson;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.coordinator.view.LinkJson;
import io.sealift.coordinator.view.RegionJson;
import io.sealift.coordinator.view.RegionReader;
import io.sealift.copy.AccountId;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Predicate;

/** {@code /v1/regions} and {@code /v1/agents}. */
public record RegionsResource(
    ClusterView view, RegionReader regions, int maxTargets, InstantSource clock) {
  /**
   * @param maxTargets how many regions one copy request may name
   */
  private record RegionsJson(List<RegionJson> regions, int maxTargets) {}

  private record AgentsJson(List<AgentJson> agents) {}

  private record LinksJson(List<LinkJson> links) {}

  public void addTo(Routes routes) {
    routes
        .get("/v1/regions", this::listRegions)
        .get("/v1/agents", this::listAgents)
        .get("/v1/links", this::listLinks);
  }

  private Response listRegions(Call call) {
    Instant now = clock.instant();
    Predicate<AccountId> counted = counted(call.identity());

    return Response.ok(
        new RegionsJson(
            view.read(state -> regions.regions(state, counted, call.isAdministrator(), now)),
            maxTargets));
  }

  // Only administrators see how much other accounts copy. Damaged images may be outside a scope.
  private static Predicate<AccountId> counted(Identity identity) {
    if (identity.scope().isPresent()) {
      return account -> false;
    }
    return identity.role() == Role.ADMINISTRATOR ? account -> true : identity.account()::equals;
  }

  /** Lists which region reaches which. */
  private Response listLinks(Call call) {
    return Response.ok(
        new LinksJson(view.read(state -> LinkJson.all(state, regions.agents(), clock.instant()))));
  }

  private Response listAgents(Call call) {
    return Response.ok(new AgentsJson(regions.agents(clock.instant())));
  }
}
