package io.sealift.coordinator.api;

import io.sealift.coordinator.gauge.ClusterGauges;
import io.sealift.coordinator.http.Response;
import io.sealift.coordinator.http.Routes;
import io.sealift.coordinator.problem.ProblemMonitor;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Serves Prometheus metrics at {@code /metrics}. The endpoint needs no login and shows the jobs of
 * all accounts, so it has its own port.
 */
final class MetricsRoute {
  private static final String TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private MetricsRoute() {}

  static Routes addTo(
      Routes routes, ApiServices services, ProblemMonitor problems, RoleMetricsRegistry telemetry) {

    ClusterGauges gauges =
        new ClusterGauges(
            services.view(), services.agents(), services.progress(), telemetry.registry());
    Supplier<Response> scrape =
        () -> {
          gauges.refresh(
              services.runtime().instant(), problems.all(), services.backups().status().machines());
          return Response.text(TYPE, telemetry.scrape());
        };
    AtomicReference<CompletableFuture<Response>> last =
        new AtomicReference<>(CompletableFuture.completedFuture(Response.text(TYPE, "")));
    return routes.openLater(ApiRoute.get("/metrics", String.class), call -> shared(last, scrape));
  }

  /**
   * Runs a metrics scrape, or shares the result of the one in {@code last} if that is still
   * running. Parallel scrapes would replace each other's gauges and fail. Waiting requests hold no
   * thread, so scrapers cannot exhaust the API's workers.
   */
  private static CompletableFuture<Response> shared(
      AtomicReference<CompletableFuture<Response>> last, Supplier<Response> scrape) {
    CompletableFuture<Response> own = new CompletableFuture<>();
    CompletableFuture<Response> before = Objects.requireNonNull(last.get());
    return before.isDone() && last.compareAndSet(before, own)
        ? own.completeAsync(scrape, Runnable::run)
        : Objects.requireNonNull(last.get());
  }
}
