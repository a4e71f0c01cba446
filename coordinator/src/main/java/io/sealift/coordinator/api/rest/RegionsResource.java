package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.account.CallerIdentity;
import io.sealift.coordinator.http.Response;
import io.sealift.coordinator.http.RestCall;
import io.sealift.coordinator.http.Routes;
import io.sealift.coordinator.problem.ProblemMonitor;
import io.sealift.coordinator.query.RegionJsonMapper;
import io.sealift.coordinator.query.RegionReader;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.model.release.ProgramRelease;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.ProgramJson;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.RegionApi.AgentsJson;
import io.sealift.protocol.api.RegionApi.LinksJson;
import io.sealift.protocol.api.RegionApi.ProblemsJson;
import io.sealift.protocol.api.RegionApi.RegionsJson;
import io.sealift.protocol.api.SitesJson;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Shows the cluster: {@code /v1/regions}, {@code /v1/agents}, {@code /v1/links}, {@code /v1/sites}
 * and {@code /v1/problems}.
 *
 * @param signingKeys the coordinators' public keys, with which hosts verify what agents tell them
 *     about images
 */
public record RegionsResource(
    RegionReader regions, int maxTargets, ProblemMonitor problems, List<String> signingKeys) {

  public void addTo(Routes routes) {
    routes
        .get(RegionApi.LIST_REGIONS, this::listRegions)
        .get(RegionApi.LIST_AGENTS, this::listAgents)
        .get(RegionApi.LIST_LINKS, this::listLinks)
        .get(RegionApi.LIST_PROBLEMS, this::listProblems)
        .getAsync(RegionApi.LIST_SITES, this::listSites);
  }

  private Response listRegions(RestCall call) {
    Instant now = call.now();
    Predicate<AccountId> includesAccount = accountFilter(call.identity());

    return Response.ok(
        new RegionsJson(
            call.read(
                state -> regions.regions(state, includesAccount, call.isAdministrator(), now)),
            maxTargets,
            ProgramJson.of(ProgramRelease.CURRENT)));
  }

  // Selects the accounts that a region's statistics include: all for an administrator, otherwise
  // the caller's own. None for a scoped access key, because the images may be outside its scope.
  private static Predicate<AccountId> accountFilter(CallerIdentity identity) {
    if (identity.scope().isPresent()) {
      return account -> false;
    }
    return identity.role() == AccountRole.ADMINISTRATOR
        ? account -> true
        : identity.account()::equals;
  }

  /**
   * Lists the network links between regions, and whether each one works. With more than four
   * regions, it lists only the links of the head office, of hubs and of recent copies.
   */
  private Response listLinks(RestCall call) {
    return Response.ok(
        new LinksJson(
            call.read(state -> RegionJsonMapper.links(state, regions.agents(), call.now()))));
  }

  private Response listAgents(RestCall call) {
    return Response.ok(new AgentsJson(regions.agents(call.now())));
  }

  /** Lists the current problems that the caller may see. */
  private Response listProblems(RestCall call) {
    return Response.ok(new ProblemsJson(problems.seenBy(call.identity())));
  }

  /**
   * Returns the agents that serve the hosts of each site, and the public keys that verify their
   * responses. It first waits up to 3 seconds until all running agents have applied the latest
   * changes. So call it after a release or a withdrawal, to learn which sites are behind.
   */
  private CompletionStage<Response> listSites(RestCall call) {
    Set<RegionId> regionsInScope = new TreeSet<>(call.read(ClusterState::regions));
    regionsInScope.removeIf(region -> !call.identity().covers(region));
    return regions
        .agents()
        .views()
        .whenApplied(regionsInScope, call.services().runtime())
        .thenApply(done ->
            Response.ok(
                new SitesJson(
                    SessionsResource.sessionJson(call, Optional.empty()),
                    signingKeys,
                    regionsInScope.stream()
                        .map(region -> regions.agents().views().site(region, call.now()))
                        .toList())));
  }
}
