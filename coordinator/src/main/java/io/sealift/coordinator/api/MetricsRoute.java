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
  private static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private MetricsRoute() {}

  static Routes addTo(
      Routes routes, ApiServices services, ProblemMonitor problems, RoleMetricsRegistry metrics) {

    ClusterGauges gauges =
        new ClusterGauges(
            services.replica(), services.agents(), services.progress(), metrics.registry());
    Supplier<Response> scrape =
        () -> {
          gauges.refresh(
              services.runtime().instant(), problems.all(), services.backups().status().machines());
          return Response.text(CONTENT_TYPE, metrics.scrape());
        };
    AtomicReference<CompletableFuture<Response>> lastScrape =
        new AtomicReference<>(CompletableFuture.completedFuture(Response.text(CONTENT_TYPE, "")));
    return routes.openAsync(
        ApiRoute.get("/metrics", String.class), call -> coalescedScrape(lastScrape, scrape));
  }

  /**
   * Runs a metrics scrape, or shares the result of the one in {@code lastScrape} if that is still
   * running. Parallel scrapes would replace each other's gauges and fail. Waiting requests hold no
   * thread, so scrapers cannot exhaust the API's workers.
   */
  private static CompletableFuture<Response> coalescedScrape(
      AtomicReference<CompletableFuture<Response>> lastScrape, Supplier<Response> scrape) {
    CompletableFuture<Response> newScrape = new CompletableFuture<>();
    CompletableFuture<Response> previousScrape = Objects.requireNonNull(lastScrape.get());
    return previousScrape.isDone() && lastScrape.compareAndSet(previousScrape, newScrape)
        ? newScrape.completeAsync(scrape, Runnable::run)
        : Objects.requireNonNull(lastScrape.get());
  }
}
