package io.sealift.coordinator.api.rest;

import io.sealift.api.RegionApi;
import io.sealift.api.RegionApi.ProblemsJson;
import io.sealift.coordinator.api.http.Call;
import io.sealift.coordinator.api.http.Response;
import io.sealift.coordinator.api.http.Routes;
import io.sealift.coordinator.problem.ProblemList;

/** {@code /v1/problems}. */
public record ProblemsResource(ProblemList problems) {
  public void addTo(Routes routes) {
    routes.get(RegionApi.LIST_PROBLEMS, this::listProblems);
  }

  /** Lists what is wrong now, as far as the caller may see it. */
  private Response listProblems(Call call) {
    return Response.ok(new ProblemsJson(problems.seenBy(call.identity())));
  }
}
