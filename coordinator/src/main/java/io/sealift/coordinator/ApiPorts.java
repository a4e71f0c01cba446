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
   * @param opened receives each resource that the caller must close, even if this method fails
   */
  static ApiPorts open(
      CoordinatorSettings settings,
      ApiServices services,
      RoleMetricsRegistry telemetry,
      Consumer<AutoCloseable> opened)
      throws IOException, InterruptedException {

    Vertx vertx =
        ApiServer.newVertx(
            settings.api(),
            KnownClientAddresses.in(settings.dataDirectory(), ConnectionGuard.ADDRESSES_PER_USER));
    opened.accept(() -> vertx.close().toCompletionStage().toCompletableFuture().join());
    Optional<ApiCertificateSelector> shown =
        settings.certificate().isEmpty()
            ? Optional.empty()
            : Optional.of(certificates(settings, services, telemetry, opened));
    ApiServer server =
        new ApiServer(vertx, settings.api().withCertificate(shown), services, telemetry);
    opened.accept(server);
    int api = server.start();
    server.startOnLoopback(settings.loopbackPort());
    int metrics = server.startMetrics(settings.metrics().bindHost(), settings.metrics().port());
    return new ApiPorts(api, metrics);
  }

  private static ApiCertificateSelector certificates(
      CoordinatorSettings settings,
      ApiServices services,
      RoleMetricsRegistry telemetry,
      Consumer<AutoCloseable> opened)
      throws IOException {
    InstantSource clock = services.runtime();
    CertificateFiles files = settings.certificate().orElseThrow();
    CertificateFiles ownFiles = ofCluster(settings).orElse(files);
    CertificateMonitor own =
        CertificateMonitor.start(ownFiles, ownFiles.load(clock.instant()), clock, replaced -> {});
    opened.accept(own);
    CertificateMonitor configured = CertificateMonitor.startWith(own.current(), files, clock);
    opened.accept(configured);
    TlsCertificate substitute = own.current();
    // Until the configured certificate has loaded for the first time, serve the one from the
    // cluster's authority. Ask "own" each time, because that certificate may be renewed.
    Supplier<TlsCertificate> shown =
        () ->
            configured.problem().isPresent() && configured.current().equals(substitute)
                ? own.current()
                : configured.current();
    CertificateGauges.register(telemetry.registry(), "api", clock, () -> shown.get().expiresAt());
    services.certificates().watch(Holder.API, () -> shown.get().certificate());
    services.certificates().watchApiFiles(configured::problem);
    return new ApiCertificateSelector(shown, own::current);
  }

  /** The coordinator's certificate from the cluster's authority, if it has one. */
  private static Optional<CertificateFiles> ofCluster(CoordinatorSettings settings)
      throws IOException {
    Optional<Path> file =
        settings
            .authority()
            .flatMap(own -> CertificateAuthoritySettings.coordinatorIn(own.directory()))
            .or(settings.kafka()::clientCertificate);
    return file.isPresent()
            && ClusterSocketFactory.authorityName(Pem.certificates(file.get()).get(0)).isPresent()
        ? Optional.of(new CertificateFiles(file.get(), file.get()))
        : Optional.empty();
  }
}
