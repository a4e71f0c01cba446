package io.sealift.coordinator.api.rest;

import io.sealift.api.SiteApi;
import io.sealift.coordinator.api.http.Call;
import io.sealift.coordinator.api.http.Response;
import io.sealift.coordinator.api.http.Routes;
import io.sealift.file.Resources;

/** {@code /v1/openapi.json}: the description of this API for programs. */
public final class OpenApiResource {

  private final String document = Resources.text(OpenApiResource.class, "openapi.json");

  public void addTo(Routes routes) {
    routes.open(SiteApi.OPENAPI, this::openapi);
  }

  private Response openapi(Call call) {
    return Response.text("application/json", document);
  }
}
