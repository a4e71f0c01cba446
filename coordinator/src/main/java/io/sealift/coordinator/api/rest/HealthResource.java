package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.api.http.Call;
import io.sealift.coordinator.api.http.Response;
import io.sealift.coordinator.api.http.Routes;
import io.sealift.coordinator.refusal.RefusedException;
import io.sealift.coordinator.view.ClusterGauges;
import io.sealift.telemetry.Telemetry;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * {@code /health} and {@code /metrics}, for monitoring.
 *
 * @param whyNotReady is empty if the coordinator can take requests.
 */
public record HealthResource(
    Telemetry telemetry,
    ClusterGauges gauges,
    Supplier<Optional<String>> whyNotReady,
    InstantSource clock) {
  private static final String METRICS_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  /**
   * @param status {@code live} or {@code ready}
   */
  private record StatusJson(String status) {}

  public void addTo(Routes routes) {
    routes
        .open("/health/live", this::live)
        .open("/health/ready", this::ready)
        .open("/metrics", this::metrics);
  }

  /** Answers as soon as the coordinator runs. */
  private Response live(Call call) {
    return Response.ok(new StatusJson("live"));
  }

  /** Answers 503 with the reason while the coordinator cannot take requests. */
  private Response ready(Call call) {
    whyNotReady
        .get()
        .ifPresent(
            reason -> {
              throw RefusedException.unavailable("coordinator", "" + reason);
            });
    return Response.ok(new StatusJson("ready"));
  }

  /** Returns metrics in the text format of Prometheus. */
  private Response metrics(Call call) {
    gauges.refresh(clock.instant());
    return Response.text(METRICS_TYPE, telemetry.scrape());
  }
}
