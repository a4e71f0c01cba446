package io.sealift.coordinator.api;

import io.sealift.coordinator.alibaba.ecs.EcsActionContext;
import io.sealift.coordinator.alibaba.kms.KmsActionContext;
import io.sealift.coordinator.alibaba.rpc.RpcActionRegistry;
import io.sealift.coordinator.alibaba.rpc.RpcAuthenticator;
import io.sealift.coordinator.alibaba.rpc.RpcServer;
import io.sealift.coordinator.api.agent.KeyCheckClient;
import io.sealift.coordinator.api.console.ConsoleServer;
import io.sealift.coordinator.api.framing.StrictRequestDecoder;
import io.sealift.coordinator.certificate.CertificateAuthoritySettings;
import io.sealift.coordinator.http.HttpExchange;
import io.sealift.coordinator.http.RequestPipeline;
import io.sealift.coordinator.http.Routes;
import io.sealift.coordinator.http.SessionCookie;
import io.sealift.coordinator.problem.HttpWebhookTransport;
import io.sealift.coordinator.tunnel.AuditedAdmission;
import io.sealift.coordinator.tunnel.ClusterAdmission;
import io.sealift.coordinator.tunnel.TunnelAdmission;
import io.sealift.coordinator.tunnel.TunnelServer;
import io.sealift.net.dial.PortKind;
import io.sealift.net.dial.ProxySettings;
import io.sealift.net.server.ConnectionGuard;
import io.sealift.net.server.ConnectionLimitingTransport;
import io.sealift.net.server.KnownClientAddresses;
import io.sealift.net.server.PathProbeHandler;
import io.sealift.net.server.TcpSocketTuning;
import io.sealift.runtime.config.Loopback;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP server that docs/dev/rest-api.md describes. It speaks HTTP/1.1, with TLS if it has a
 * certificate. It accepts neither compressed nor multipart bodies. {@link #start} and {@link
 * #close} block, so they must not run on an event loop.
 */
public final class ApiServer implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(ApiServer.class);
  private static final int WORKER_THREADS = 8;
  private static final String RPC_PATH = "/";
  private static final String HSTS_HEADER = "Strict-Transport-Security";
  private static final String HSTS_ONE_YEAR = "max-age=31536000";

  private static final long START_TIMEOUT_SECONDS = 30;
  private static final long STOP_TIMEOUT_SECONDS = 5;

  private final ApiSettings settings;
  private final ThreadPoolExecutor workers;
  private final HttpServer server;
  private final HttpServer metricsServer;
  private final RestApi rest;
  private final TunnelServer tunnels;
  private final Supplier<HttpServer> newPlainServer;
  private final HttpServer plainMetricsServer;
  private final List<HttpServer> startedServers = new CopyOnWriteArrayList<>();
  private final Map<String, List<String>> methodsByPath;
  private boolean hasLoopback;

  /** Assembles the server without listening yet. {@code vertx} must come from {@link #newVertx}. */
  public ApiServer(
      Vertx vertx, ApiSettings settings, ApiServices services, RoleMetricsRegistry metrics) {
    this.settings = settings;
    this.workers = newWorkerPool(settings);
    this.tunnels = new TunnelServer(newTunnelAdmission(services), metrics.registry());
    SessionCookie cookie =
        settings.certificate().isPresent() ? SessionCookie.OVER_TLS : SessionCookie.IN_THE_CLEAR;
    var webhooks = new HttpWebhookTransport(new ProxySettings(System.getenv()));
    this.rest = RestApi.start(services, workers, settings.maxEventStreams(), webhooks);
    KeyCheckClient keyCheckClient =
        new KeyCheckClient(
            services.agents(), services.tickets(), services.runtime(), services.tunnels().local());
    Function<SessionCookie, Routes> routesFor =
        sessionCookie -> rest.routes(sessionCookie, keyCheckClient::checkKey);
    RpcServer rpc = newRpcServer(rest.pipeline(), services);
    ConsoleServer console = new ConsoleServer();
    Routes routes = routesFor.apply(cookie);
    this.methodsByPath = routes.methods();
    this.server =
        newServer(vertx, HttpListenerOptions.of(settings))
            .requestHandler(dispatchByPath(rpc, console, routes.handler(vertx)));
    this.newPlainServer =
        () ->
            newServer(vertx, HttpListenerOptions.plain(settings))
                .requestHandler(
                    dispatchByPath(
                        rpc, console, routesFor.apply(SessionCookie.IN_THE_CLEAR).handler(vertx)));
    Handler<HttpServerRequest> metricsHandler =
        MetricsRoute.addTo(rest.emptyRoutes(cookie), services, rest.problems(), metrics)
            .handler(vertx);
    this.metricsServer =
        newServer(vertx, HttpListenerOptions.ofMetrics(settings)).requestHandler(metricsHandler);
    this.plainMetricsServer =
        newServer(vertx, HttpListenerOptions.plain(settings)).requestHandler(metricsHandler);
  }

  public static Vertx newVertx(ApiSettings settings, KnownClientAddresses knownAddresses) {
    VertxOptions options = new VertxOptions().setEventLoopPoolSize(2).setWorkerPoolSize(4);
    return ConnectionLimitingTransport.createVertx(
        options,
        settings.limits(),
        knownAddresses,
        port -> settings.proxyProtocol() && port == settings.port());
  }

  private static HttpServer newServer(Vertx vertx, HttpServerOptions options) {
    return vertx
        .createHttpServer(options)
        .connectionHandler(connection -> {
          StrictRequestDecoder.decode(connection, options.getHttp1Config());
          ConnectionGuard.installHandlers(connection);
        });
  }

  private static TunnelAdmission newTunnelAdmission(ApiServices services) {
    RoleRuntime runtime = services.runtime();
    Optional<CertificateAuthoritySettings> authority = services.certificates().authority();
    var admission =
        new ClusterAdmission(
            services.tunnels(),
            services.replica(),
            services.agents(),
            services.authenticator(),
            () ->
                authority.isPresent()
                    ? authority.get().openDirectory(runtime.instant()).authorities()
                    : List.of(),
            runtime);
    return new AuditedAdmission(
        admission, services.auditLogger(), services.authenticator().failureLimiter(), runtime);
  }

  private Handler<HttpServerRequest> dispatchByPath(
      Handler<HttpServerRequest> rpc,
      ConsoleServer console,
      Handler<HttpServerRequest> restHandler) {
    return request -> {
      if (request.isSSL()) {
        request.response().putHeader(HSTS_HEADER, HSTS_ONE_YEAR);
      }
      request.headers().set(HttpExchange.SENDER_HEADER, tunnels.originOf(request));
      if (tunnels.serves(request)) {
        tunnels.handle(request);
      } else if (ConsoleServer.serves(String.valueOf(request.path()))) {
        console.handle(request);
      } else {
        (RPC_PATH.equals(request.path()) ? rpc : new PathProbeHandler(PortKind.API, restHandler))
            .handle(request);
      }
    };
  }

  private RpcServer newRpcServer(RequestPipeline pipeline, ApiServices services) {
    RpcActionRegistry actions =
        RpcActionRegistryFactory.of(
            new EcsActionContext(
                services.replica(),
                services.progress(),
                services.agents(),
                services.catalogPolicy(),
                services.ids()),
            new KmsActionContext(services.replica(), services.waiter(), settings.kmsRegion()));
    return new RpcServer(
        pipeline, new RpcAuthenticator(services.authenticator(), settings.oldSignature()), actions);
  }

  // The queue cannot overflow, because each connection and each event stream has at most one task
  // at a time.
  private static ThreadPoolExecutor newWorkerPool(ApiSettings settings) {
    AtomicInteger threadNumber = new AtomicInteger();
    return new ThreadPoolExecutor(
        WORKER_THREADS,
        WORKER_THREADS,
        0,
        TimeUnit.SECONDS,
        new ArrayBlockingQueue<>(settings.limits().maxConnections() + settings.maxEventStreams()),
        work -> {
          Thread thread = new Thread(work, "api-worker-" + threadNumber.incrementAndGet());
          thread.setDaemon(true);
          return thread;
        });
  }

  /**
   * Returns the HTTP methods that each route's path supports. A path parameter starts with a colon.
   */
  Map<String, List<String>> methods() {
    return methodsByPath;
  }

  /**
   * Starts to listen.
   *
   * @return the port
   * @throws IOException if the address is in use or does not belong to this machine
   */
  public int start() throws IOException, InterruptedException {
    return listen(server, settings.bindHost(), settings.port());
  }

  /**
   * Starts an additional plain HTTP listener for the API on 127.0.0.1. Does nothing if {@code port}
   * is empty.
   */
  public void startOnLoopback(Optional<Integer> port) throws IOException, InterruptedException {
    hasLoopback = port.isPresent();
    if (hasLoopback) {
      var _ = listen(newPlainServer.get(), "127.0.0.1", port.get());
    }
  }

  /**
   * Starts the metrics server, and returns its port. It shares the API's connection limits. On a
   * loopback address, it uses plain HTTP if {@link #startOnLoopback} has opened a port before.
   */
  public int startMetrics(String host, int port) throws IOException, InterruptedException {
    return listen(
        hasLoopback && Loopback.isLoopback(host) ? plainMetricsServer : metricsServer, host, port);
  }

  private int listen(HttpServer listener, String host, int port)
      throws IOException, InterruptedException {
    startedServers.add(listener);
    try {
      return TcpSocketTuning.clampSegmentSize(
          await(listener.listen(port, host), START_TIMEOUT_SECONDS).actualPort());
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("cannot listen on %s:%d: %s".formatted(host, port, reason(e)), e);
    }
  }

  private static String reason(Exception failure) {
    Throwable cause = failure.getCause() == null ? failure : failure.getCause();
    return cause instanceof TimeoutException
        ? "not ready within %d s; is this machine overloaded?".formatted(START_TIMEOUT_SECONDS)
        : String.valueOf(cause.getMessage());
  }

  @Override
  public void close() {
    try {
      await(
          Future.join(startedServers.stream().map(HttpServer::close).toList()),
          STOP_TIMEOUT_SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      LOGGER.atWarn().addKeyValue("reason", e.toString()).log("api did not close in time");
    } finally {
      rest.close();
      workers.shutdown();
    }
  }

  private static <T> T await(Future<T> future, long seconds)
      throws InterruptedException, ExecutionException, TimeoutException {
    return future.toCompletionStage().toCompletableFuture().get(seconds, TimeUnit.SECONDS);
  }
}
