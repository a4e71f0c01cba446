package io.sealift.coordinator;

import io.sealift.coordinator.api.ApiServer;
import io.sealift.coordinator.api.ApiServices;
import io.sealift.coordinator.certificate.CertificateAuthoritySettings;
import io.sealift.coordinator.certificate.CertificateInUse.Holder;
import io.sealift.net.server.ConnectionGuard;
import io.sealift.net.server.KnownClientAddresses;
import io.sealift.runtime.telemetry.CertificateGauges;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;
import io.sealift.security.tls.ApiCertificateSelector;
import io.sealift.security.tls.CertificateFiles;
import io.sealift.security.tls.CertificateMonitor;
import io.sealift.security.tls.ClusterSocketFactory;
import io.sealift.security.tls.Pem;
import io.sealift.security.tls.TlsCertificate;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The ports on which a coordinator listens. */
public record ApiPorts(int api, int metrics) {
  /**
   * Starts the API and metrics servers, and returns their ports.
   *
   * @param registerResource receives each resource that the caller must close, even if this method
   *     fails
   */
  static ApiPorts open(
      CoordinatorSettings settings,
      ApiServices services,
      RoleMetricsRegistry metricsRegistry,
      Consumer<AutoCloseable> registerResource)
      throws IOException, InterruptedException {

    Vertx vertx =
        ApiServer.newVertx(
            settings.api(),
            KnownClientAddresses.load(
                settings.dataDirectory(), ConnectionGuard.ADDRESSES_PER_USER));
    registerResource.accept(() -> vertx.close().toCompletionStage().toCompletableFuture().join());
    Optional<ApiCertificateSelector> certificateSelector =
        settings.certificate().isEmpty()
            ? Optional.empty()
            : Optional.of(
                createCertificateSelector(settings, services, metricsRegistry, registerResource));
    ApiServer server =
        new ApiServer(
            vertx, settings.api().withCertificate(certificateSelector), services, metricsRegistry);
    registerResource.accept(server);
    int api = server.start();
    server.startOnLoopback(settings.loopbackPort());
    int metrics = server.startMetrics(settings.metrics().bindHost(), settings.metrics().port());
    return new ApiPorts(api, metrics);
  }

  private static ApiCertificateSelector createCertificateSelector(
      CoordinatorSettings settings,
      ApiServices services,
      RoleMetricsRegistry metrics,
      Consumer<AutoCloseable> registerResource)
      throws IOException {
    InstantSource clock = services.runtime();
    CertificateFiles files = settings.certificate().orElseThrow();
    CertificateFiles clusterFiles = clusterCertificateFiles(settings).orElse(files);
    CertificateMonitor clusterMonitor =
        CertificateMonitor.start(
            clusterFiles, clusterFiles.load(clock.instant()), clock, replaced -> {});
    registerResource.accept(clusterMonitor);
    CertificateMonitor configuredMonitor =
        CertificateMonitor.startWithFallback(clusterMonitor.current(), files, clock);
    registerResource.accept(configuredMonitor);
    TlsCertificate fallback = clusterMonitor.current();
    // Until the configured certificate has loaded for the first time, serve the one from the
    // cluster's authority. Ask "own" each time, because that certificate may be renewed.
    Supplier<TlsCertificate> servedCertificate =
        () ->
            configuredMonitor.problem().isPresent() && configuredMonitor.current().equals(fallback)
                ? clusterMonitor.current()
                : configuredMonitor.current();
    CertificateGauges.register(
        metrics.registry(), "api", clock, () -> servedCertificate.get().expiresAt());
    services.certificates().watch(Holder.API, () -> servedCertificate.get().certificate());
    services.certificates().watchApiFiles(configuredMonitor::problem);
    return new ApiCertificateSelector(servedCertificate, clusterMonitor::current);
  }

  /** The coordinator's certificate from the cluster's authority, if it has one. */
  private static Optional<CertificateFiles> clusterCertificateFiles(CoordinatorSettings settings)
      throws IOException {
    Optional<Path> file =
        settings
            .authority()
            .flatMap(authority ->
                CertificateAuthoritySettings.coordinatorCertificateIn(authority.directory()))
            .or(settings.kafka()::clientCertificate);
    return file.isPresent()
            && ClusterSocketFactory.authorityName(Pem.certificates(file.get()).get(0)).isPresent()
        ? Optional.of(new CertificateFiles(file.get(), file.get()))
        : Optional.empty();
  }
}
