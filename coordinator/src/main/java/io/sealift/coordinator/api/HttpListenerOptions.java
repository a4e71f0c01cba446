package io.sealift.coordinator.api;

import io.sealift.net.server.SslEngineCustomizer;
import io.sealift.security.tls.ApiCertificateSelector;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.KeyCertOptions;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** The limits and the TLS settings of the ports of {@link ApiServer}. */
final class HttpListenerOptions {
  // The limit is high, because clients of the RPC interfaces send every parameter in the query.
  private static final int MAX_REQUEST_LINE_BYTES = 32 << 10;
  // Some official SDKs do not support TLS 1.3 yet.
  private static final Set<String> TLS_VERSIONS = Set.of("TLSv1.2", "TLSv1.3");
  private static final int MAX_HEADERS_BYTES = 8192;

  private HttpListenerOptions() {}

  static HttpServerOptions of(ApiSettings settings) {
    HttpServerOptions options = plain(settings);
    return settings
        .certificate()
        .map(certificateSelector -> withTls(options, certificateSelector))
        .orElse(options);
  }

  /**
   * The metrics port always presents the cluster's own certificate, never a public one, because
   * Prometheus trusts the cluster's authority.
   */
  static HttpServerOptions ofMetrics(ApiSettings settings) {
    return of(
        settings.withCertificate(settings.certificate().map(ApiCertificateSelector::clusterOnly)));
  }

  private static HttpServerOptions withTls(
      HttpServerOptions options, ApiCertificateSelector certificateSelector) {
    return options
        .setSsl(true)
        .setUseAlpn(false)
        .setEnabledSecureTransportProtocols(TLS_VERSIONS)
        .setSslEngineOptions(SslEngineCustomizer.options(certificateSelector::prepare))
        .setKeyCertOptions(KeyCertOptions.wrap(certificateSelector));
  }

  static HttpServerOptions plain(ApiSettings settings) {
    return new HttpServerOptions()
        .setIdleTimeoutUnit(TimeUnit.MILLISECONDS)
        .setIdleTimeout(Math.toIntExact(settings.limits().idleTimeout().toMillis()))
        .setMaxInitialLineLength(MAX_REQUEST_LINE_BYTES)
        .setMaxHeaderSize(MAX_HEADERS_BYTES)
        .setHttp2ClearTextEnabled(false)
        .setCompressionSupported(false)
        .setDecompressionSupported(false)
        // Disable WebSocket compression: its handlers log stack traces if a client pipelines many
        // requests.
        .setPerFrameWebSocketCompressionSupported(false)
        .setPerMessageWebSocketCompressionSupported(false)
        .setHandle100ContinueAutomatically(false);
  }
}
