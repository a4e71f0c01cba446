package io.sealift.client.serve;

import io.sealift.api.ImageJson;
import io.sealift.client.remote.RemoteImages;
import io.sealift.connection.ConnectionGuard;
import io.sealift.connection.FairPlaces;
import io.sealift.connection.WatchedTransport;
import io.sealift.tls.CertificateFiles;
import io.sealift.tls.CertificateMonitor;
import io.sealift.tls.TlsCertificate;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.KeyCertOptions;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.LoggerFactory;

/**
 * The HTTP server of {@code image serve}. Only a request with the secret gets a thread. Safe for
 * use by many threads.
 */
public final class UrlServer implements AutoCloseable {
  private static final ConnectionGuard.Limits LIMITS =
      new ConnectionGuard.Limits(512, Duration.ofSeconds(10), Duration.ofMinutes(1));

  /**
   * Each request holds three parts of a file in memory. One address may use a third of this limit.
   */
  private static final int MAX_REQUESTS = 96;

  private static final int START_SECONDS = 30;

  private final Vertx vertx =
      WatchedTransport.vertx(
          new VertxOptions()
              .setEventLoopPoolSize(1)
              .setFileSystemOptions(
                  new FileSystemOptions()
                      .setClassPathResolvingEnabled(false)
                      .setFileCachingEnabled(false)),
          LIMITS);
  private final FairPlaces<String> places = new FairPlaces<>(MAX_REQUESTS);
  private final ExecutorService threads =
      Executors.newCachedThreadPool(task -> new Thread(task, "url-request"));
  private final UrlSecret secret;
  private final FileRequests files;
  private volatile Optional<CertificateMonitor> monitor = Optional.empty();

  public UrlServer(RemoteImages images, UrlSecret secret) {
    this.secret = secret;
    this.files = new FileRequests(images, new FileChecksums(images));
  }

  /**
   * Starts to listen. Returns the port, which is a free one if 0 was given.
   *
   * @param certificate for HTTPS. Its files may be replaced while the server runs
   */
  public int listen(String host, int port, Optional<CertificateFiles> certificate)
      throws IOException, InterruptedException {
    Optional<TlsCertificate> shown =
        certificate.isEmpty()
            ? Optional.empty()
            : Optional.of(certificate.get().load(Instant.now()));
    HttpServer server =
        vertx
            .createHttpServer(options(shown))
            .connectionHandler(ConnectionGuard::watch)
            .requestHandler(this::handle)
            .exceptionHandler(handshake -> {});
    try {
      server
          .listen(port, host)
          .toCompletionStage()
          .toCompletableFuture()
          .get(START_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException(
          "cannot listen on %s:%d: %s; choose another with --listen (ports below 1024 need root)"
              .formatted(host, port, Objects.requireNonNullElse(e.getCause(), e).getMessage()),
          e);
    }
    monitor =
        shown.map(
            first ->
                CertificateMonitor.start(
                    certificate.orElseThrow(),
                    first,
                    InstantSource.system(),
                    next -> server.updateSSLOptions(options(Optional.of(next)).getSslOptions())));
    return server.actualPort();
  }

  // No idle timeout, because a download waits during an outage. TCP finds dead clients.
  private static HttpServerOptions options(Optional<TlsCertificate> certificate) {
    HttpServerOptions options =
        new HttpServerOptions()
            .setHttp2ClearTextEnabled(false)
            .setPerFrameWebSocketCompressionSupported(false)
            .setPerMessageWebSocketCompressionSupported(false)
            .setTcpKeepAlive(true);
    certificate.ifPresent(
        shown -> options.setSsl(true).setKeyCertOptions(KeyCertOptions.wrap(shown.keyManagers())));
    return options;
  }

  /** The path that lists all images. It contains the secret, as all paths do. */
  public String listPath() {
    return secret.root();
  }

  /** The paths of an image's disks. Their content never changes. */
  public List<String> paths(ImageJson image) {
    return FilePath.of(image).stream().map(path -> secret.root() + path).toList();
  }

  /** The paths that redirect to the latest version of an image's name. */
  public List<String> latestPaths(ImageJson image) {
    return FilePath.of(image).stream().map(path -> secret.root() + path.latestOf(image)).toList();
  }

  private void handle(HttpServerRequest request) {
    Reply reply = new Reply(request);
    Optional<String> path = secret.below(String.valueOf(request.path()));
    String client = request.remoteAddress().hostAddress();
    if (path.isEmpty()) {
      reply.refuse(404, FileRequests.NO_FILE, Map.of());
    } else if (!Set.of(HttpMethod.GET, HttpMethod.HEAD).contains(request.method())) {
      reply.refuse(405, "use GET or HEAD", Map.of(HttpHeaders.ALLOW, "GET, HEAD"));
    } else if (!places.take(client)) {
      reply.refuse(
          503, "too many downloads at once; try again later", Map.of(HttpHeaders.RETRY_AFTER, "5"));
    } else {
      ConnectionGuard.Place connection = ConnectionGuard.placeOf(request);
      connection.authenticated();
      connection.arrived();
      FutureTask<Boolean> work = new FutureTask<>(() -> answer(request, path.get(), reply));
      request
          .response()
          .closeHandler(gone -> work.cancel(true))
          .endHandler(ended -> connection.answered());
      threads.execute(
          () -> {
            work.run();
            places.free(client);
          });
    }
  }

  @SuppressWarnings("checkstyle:IllegalCatch") // The task would hide a defect.
  private boolean answer(HttpServerRequest request, String path, Reply reply)
      throws InterruptedException {
    try {
      files.answer(request, path, reply);
      return true;
    } catch (RuntimeException e) {
      LoggerFactory.getLogger(UrlServer.class).atError().setCause(e).log("a download failed");
      throw e;
    } finally {
      // After a defect, the client still needs an answer.
      if (!request.response().ended()) {
        reply.text(500, "internal error");
      }
    }
  }

  @Override
  public void close() {
    monitor.ifPresent(CertificateMonitor::close);
    threads.shutdownNow();
    files.checksums().close();
    vertx.close();
  }
}
