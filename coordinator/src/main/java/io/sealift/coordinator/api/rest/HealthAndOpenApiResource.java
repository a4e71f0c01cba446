package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.http.Response;
import io.sealift.coordinator.http.RestCall;
import io.sealift.coordinator.http.Routes;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.api.SiteApi;
import io.sealift.protocol.api.SiteApi.StatusJson;
import io.sealift.runtime.file.ClasspathResources;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * {@code /health} for monitoring, and {@code /v1/openapi.json}: the description of this API for
 * programs.
 *
 * @param whyNotReady is empty if the coordinator can take requests.
 */
public record HealthAndOpenApiResource(Supplier<Optional<String>> whyNotReady) {
  private static final String DOCUMENT =
      ClasspathResources.text(HealthAndOpenApiResource.class, "openapi.json");

  public void addTo(Routes routes) {
    routes
        .open(SiteApi.LIVE, this::live)
        .open(SiteApi.READY, this::ready)
        .open(SiteApi.OPENAPI, this::openapi);
  }

  /** Liveness check: succeeds as long as the coordinator is running. */
  private Response live(RestCall call) {
    return Response.ok(new StatusJson("live"));
  }

  /** Answers 503 with the reason while the coordinator cannot take requests. */
  private Response ready(RestCall call) {
    whyNotReady
        .get()
        .ifPresent(reason -> {
          throw RefusedException.unavailable("coordinator", reason);
        });
    return Response.ok(new StatusJson("ready"));
  }

  private Response openapi(RestCall call) {
    return Response.text("application/json", DOCUMENT);
  }
}
