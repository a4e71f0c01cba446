package io.sealift.agent.server.management;

import io.sealift.agent.server.AgentHttpServer;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;
import io.sealift.security.tls.TlsCertificate;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.KeyCertOptions;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** The HTTP server for metrics and health. */
public final class ManagementServer extends AgentHttpServer {
  private final RoleMetricsRegistry metrics;
  private final Supplier<Optional<String>> notReadyReason;

  /**
   * Creates a server that does not listen yet.
   *
   * @param notReadyReason tells why the agent takes no tasks
   * @param certificate enables TLS
   */
  public ManagementServer(
      Vertx vertx,
      RoleMetricsRegistry metrics,
      Supplier<Optional<String>> notReadyReason,
      Optional<TlsCertificate> certificate) {
    super(
        vertx,
        certificate.map(ManagementServer::tlsOptions).orElseGet(AgentHttpServer::serverOptions));
    this.metrics = metrics;
    this.notReadyReason = notReadyReason;
    serve(connection -> {}, this::handle);
  }

  private static HttpServerOptions tlsOptions(TlsCertificate certificate) {
    return serverOptions()
        .setSsl(true)
        .setEnabledSecureTransportProtocols(Set.of("TLSv1.3"))
        .setKeyCertOptions(KeyCertOptions.wrap(certificate.keyManagers()));
  }

  public Future<Boolean> updateCertificate(TlsCertificate certificate) {
    return server.updateSSLOptions(tlsOptions(certificate).getSslOptions());
  }

  /** Starts to listen at an address of this machine, and returns the port. */
  public Future<Integer> listen(InetAddress address, int port) {
    // Use the IP: after an address change, Vert.x would reuse the old server for the same name.
    return listen(address.getHostAddress(), port);
  }

  private void handle(HttpServerRequest request) {
    if (!request.method().equals(HttpMethod.GET)) {
      respond(request, 405, "only GET is served here\n");
      return;
    }
    switch (String.valueOf(request.path())) {
      case "/metrics" -> serveMetrics(request);
      case "/health/live" -> respond(request, 200, "live\n");
      case "/health/ready" -> {
        Optional<String> notReadyMessage =
            notReadyReason.get().map(reason -> "not ready: " + reason + "\n");
        respond(request, notReadyMessage.isEmpty() ? 200 : 503, notReadyMessage.orElse("ready\n"));
      }
      default -> respond(request, 404, "no such resource\n");
    }
  }

  private void serveMetrics(HttpServerRequest request) {
    // Skip the scrape if the client has disconnected, so that abandoned requests do not occupy the
    // worker threads that all ports share.
    vertx
        .executeBlocking(() -> request.response().closed() ? "" : metrics.scrape(), false)
        .onSuccess(text -> respond(request, 200, text))
        .onFailure(problem -> respond(request, 500, "metrics cannot be read\n"));
  }

  private static void respond(HttpServerRequest request, int status, String body) {
    request
        .response()
        .setStatusCode(status)
        .putHeader(HttpHeaders.CONTENT_TYPE, "text/plain; version=0.0.4; charset=utf-8")
        .end(body);
  }
}
