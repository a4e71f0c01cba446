package io.sealift.agent.server;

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
  private final RoleMetricsRegistry telemetry;
  private final Supplier<Optional<String>> whyNotReady;

  /**
   * Creates a server that does not listen yet.
   *
   * @param whyNotReady tells why the agent takes no tasks
   * @param certificate enables TLS
   */
  public ManagementServer(
      Vertx vertx,
      RoleMetricsRegistry telemetry,
      Supplier<Optional<String>> whyNotReady,
      Optional<TlsCertificate> certificate) {
    super(
        vertx,
        certificate.map(ManagementServer::overTls).orElseGet(AgentHttpServer::serverOptions));
    this.telemetry = telemetry;
    this.whyNotReady = whyNotReady;
    serve(connection -> {}, this::handle);
  }

  private static HttpServerOptions overTls(TlsCertificate shown) {
    return serverOptions()
        .setSsl(true)
        .setEnabledSecureTransportProtocols(Set.of("TLSv1.3"))
        .setKeyCertOptions(KeyCertOptions.wrap(shown.keyManagers()));
  }

  public Future<Boolean> updateCertificate(TlsCertificate certificate) {
    return server.updateSSLOptions(overTls(certificate).getSslOptions());
  }

  /** Starts to listen at an address of this machine, and returns the port. */
  public Future<Integer> listen(InetAddress address, int port) {
    // Use the IP: after an address change, Vert.x would reuse the old server for the same name.
    return listen(address.getHostAddress(), port);
  }

  private void handle(HttpServerRequest request) {
    if (!request.method().equals(HttpMethod.GET)) {
      answer(request, 405, "only GET is served here\n");
      return;
    }
    switch (String.valueOf(request.path())) {
      case "/metrics" -> metrics(request);
      case "/health/live" -> answer(request, 200, "live\n");
      case "/health/ready" -> {
        Optional<String> why = whyNotReady.get().map(reason -> "not ready: " + reason + "\n");
        answer(request, why.isEmpty() ? 200 : 503, why.orElse("ready\n"));
      }
      default -> answer(request, 404, "no such resource\n");
    }
  }

  private void metrics(HttpServerRequest request) {
    // Skip the scrape if the client has disconnected, so that abandoned requests do not occupy the
    // worker threads that all ports share.
    vertx
        .executeBlocking(() -> request.response().closed() ? "" : telemetry.scrape(), false)
        .onSuccess(text -> answer(request, 200, text))
        .onFailure(problem -> answer(request, 500, "metrics cannot be read\n"));
  }

  private static void answer(HttpServerRequest request, int status, String body) {
    request
        .response()
        .setStatusCode(status)
        .putHeader(HttpHeaders.CONTENT_TYPE, "text/plain; version=0.0.4; charset=utf-8")
        .end(body);
  }
}
