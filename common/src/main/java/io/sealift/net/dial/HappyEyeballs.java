package io.sealift.net.dial;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Opens one connection with Happy Eyeballs (RFC 8305): the next address starts when the one before
 * has failed or is late, and the first success wins. Each lookup and each attempt has a thread,
 * which reports through a queue. All other state is confined to the caller's thread.
 */
final class HappyEyeballs {
  private static final Duration ATTEMPT_DELAY = Duration.ofMillis(250);

  /**
   * How long to wait before trying another address, once one address has accepted the TCP
   * connection. That address is most likely right, and a parallel TLS handshake would slow it down.
   */
  private static final Duration HANDSHAKE_ATTEMPT_DELAY = Duration.ofMillis(1500);

  /**
   * The minimum timeout for opening a tunnel through a proxy. It overrides a shorter connect
   * timeout, because the proxy must first resolve the name and connect to the server.
   */
  private static final int MIN_PROXY_TIMEOUT_MILLIS = 5_000;

  /** The further head start of all other routes over a tunnel. It lets TCP repeat a lost packet. */
  private static final Duration TUNNEL_ATTEMPT_DELAY = Duration.ofMillis(750);

  private static final int POLL_MILLIS = 50;
  private static final int MAX_ADDRESSES = 16;

  interface NameResolver {
    InetAddress[] resolve(String host) throws UnknownHostException;
  }

  interface Handshake {
    Socket perform(Socket plainSocket) throws IOException;
  }

  private final Dialer dialer;
  private final int connectTimeoutMillis;
  private final NameResolver resolver;
  private final Handshake handshake;
  private final Optional<DialRoute> lastRoute;
  private final BlockingQueue<Runnable> events = new LinkedBlockingQueue<>();
  private final List<DialRoute> pendingRoutes = new ArrayList<>();
  private final List<SocketChannel> channelsToClose = new ArrayList<>();
  private final Map<DialRoute, IOException> failures = new HashMap<>();
  private Optional<DialedConnection> winner = Optional.empty();
  private long nextStartNanos = System.nanoTime();
  private int runningAttempts;

  HappyEyeballs(
      Dialer dialer, Duration connectTimeout, NameResolver resolver, Handshake handshake) {
    this.dialer = dialer;
    this.connectTimeoutMillis = Math.toIntExact(connectTimeout.toMillis());
    this.resolver = resolver;
    this.handshake = handshake;
    this.lastRoute = dialer.lastRoute();
  }

  /** The route that is tried first, because it worked the last time. */
  Optional<DialRoute> preferred() {
    return lastRoute;
  }

  <E extends Exception> DialedConnection run(Dialer.CancellationCheck<E> cancellation)
      throws IOException, E {
    enqueue(dialer.routes(), lastRoute.map(DialRoute::withoutAddress));
    try {
      while (winner.isEmpty()) {
        cancellation.check();
        if (!pendingRoutes.isEmpty() && isDue(pendingRoutes.get(0))) {
          start(pendingRoutes.remove(0));
        } else if (pendingRoutes.isEmpty() && runningAttempts == 0) {
          throw selectFailure();
        }
        Optional.ofNullable(events.poll(POLL_MILLIS, TimeUnit.MILLISECONDS))
            .ifPresent(Runnable::run);
      }
      channelsToClose.remove(winner.get().channel());
      return winner.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the wait was interrupted", e);
    } finally {
      channelsToClose.forEach(DialedConnection::close);
    }
  }

  private boolean isDue(DialRoute route) {
    long overdueNanos = System.nanoTime() - nextStartNanos;
    if (route.tunnel().isEmpty() || runningAttempts == 0) {
      return overdueNanos >= 0;
    }
    // A route that worked before must fail first. Otherwise congestion would move copies into the
    // tunnel.
    return lastRoute.isEmpty() && overdueNanos >= TUNNEL_ATTEMPT_DELAY.toNanos();
  }

  private void enqueue(List<DialRoute> routes, Optional<DialRoute> preferredRoute) {
    pendingRoutes.addAll(
        0,
        routes.stream()
            .sorted(Comparator.comparing(route -> !preferredRoute.equals(Optional.of(route))))
            .limit(MAX_ADDRESSES)
            .toList());
  }

  private void start(DialRoute route) throws IOException {
    Runnable task = () -> lookUp(route);
    if (route.address().isPresent() || route.tunnel().isPresent()) {
      SocketChannel channel = SocketChannel.open();
      channelsToClose.add(channel);
      task = () -> attempt(route, channel);
    }
    runningAttempts++;
    startNextAfter(route.tunnel().isPresent() ? HANDSHAKE_ATTEMPT_DELAY : ATTEMPT_DELAY);
    Thread thread = new Thread(task, "dial");
    thread.setDaemon(true);
    // Unchecked exceptions also fail the attempt. For example, an IPv6 address causes one on a
    // machine without IPv6.
    thread.setUncaughtExceptionHandler(
        (failedThread, e) -> recordFailure(route, new IOException(e), false));
    thread.start();
  }

  private void startNextAfter(Duration delay) {
    nextStartNanos = System.nanoTime() + delay.toNanos();
  }

  private void lookUp(DialRoute route) {
    try {
      List<DialRoute> resolvedRoutes =
          route.forAddresses(resolver.resolve(route.firstHop().host()));
      reportCompletion(() -> enqueue(resolvedRoutes, lastRoute));
    } catch (UnknownHostException e) {
      recordFailure(route, e, false);
    }
  }

  private void attempt(DialRoute route, SocketChannel channel) {
    boolean isAccepted = false;
    try {
      Socket socket = channel.socket();
      socket.setTcpNoDelay(true);
      long roundTripNanos =
          route.tunnel().isPresent()
              ? route.tunnel().get().connect(channel)
              : connect(route, socket);
      isAccepted = true;
      events.add(() -> startNextAfter(HANDSHAKE_ATTEMPT_DELAY));
      DialedConnection connection =
          new DialedConnection(route, channel, handshake.perform(socket), roundTripNanos);
      reportCompletion(() -> winner = Optional.of(connection));
    } catch (IOException e) {
      recordFailure(route, e, isAccepted);
    }
  }

  /** Returns the time that connecting took, in nanoseconds. */
  private long connect(DialRoute route, Socket socket) throws IOException {
    long startNanos = System.nanoTime();
    socket.connect(
        new InetSocketAddress(route.address().orElseThrow(), route.firstHop().port()),
        connectTimeoutMillis);
    if (route.proxy().isPresent()) {
      socket.setSoTimeout(Math.max(connectTimeoutMillis, MIN_PROXY_TIMEOUT_MILLIS));
      route.proxy().get().openTunnel(socket, route.endpoint());
    }
    return System.nanoTime() - startNanos;
  }

  /**
   * Records a failed connection attempt. If a host name has several addresses, an error that
   * occurred after connecting is preferred, because it is the most informative.
   */
  private void recordFailure(DialRoute route, IOException cause, boolean isAccepted) {
    String reason =
        cause instanceof UnknownHostException ? "unknown host" : String.valueOf(cause.getMessage());
    IOException failure =
        isAccepted || route.proxy().isEmpty() || cause instanceof ProxyException
            ? cause
            : route.proxy().get().failure(route.endpoint(), reason);
    reportCompletion(() ->
        failures.merge(
            route.withoutAddress(),
            failure,
            (previousFailure, newFailure) -> isAccepted ? newFailure : previousFailure));
  }

  private void reportCompletion(Runnable result) {
    events.add(() -> {
      runningAttempts--;
      startNextAfter(Duration.ZERO);
      result.run();
    });
  }

  /**
   * Chooses the error to report when all routes have failed: that of the tunnel, or else of the
   * proxy route to the server's first endpoint. If there is no such route, or the last successful
   * connection was direct, it is the error of the first route.
   */
  private IOException selectFailure() {
    boolean wasDirect = lastRoute.filter(DialRoute::isDirect).isPresent();
    DialRoute reportedRoute =
        dialer.routes().stream()
            .filter(route ->
                !wasDirect && !route.isDirect() && route.endpoint().equals(dialer.endpoint()))
            .filter(route -> failures.containsKey(route.withoutAddress()))
            .reduce((earlier, later) -> later)
            .orElse(dialer.routes().get(0));
    return Objects.requireNonNull(failures.get(reportedRoute.withoutAddress()));
  }
}
