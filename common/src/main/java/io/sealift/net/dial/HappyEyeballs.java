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
  private static final Duration HEAD_START = Duration.ofMillis(250);

  /**
   * How long to wait before trying another address, once one address has accepted the TCP
   * connection. That address is most likely right, and a parallel TLS handshake would slow it down.
   */
  private static final Duration HANDSHAKE_HEAD_START = Duration.ofMillis(1500);

  /**
   * The minimum timeout for opening a tunnel through a proxy. It overrides a shorter connect
   * timeout, because the proxy must first resolve the name and connect to the server.
   */
  private static final int LEAST_TUNNEL_MILLIS = 5_000;

  /** The further head start of all other routes over a tunnel. It lets TCP repeat a lost packet. */
  private static final Duration BEFORE_TUNNEL = Duration.ofMillis(750);

  private static final int POLL_MILLIS = 50;
  private static final int MAX_ADDRESSES = 16;

  interface NameResolver {
    InetAddress[] find(String host) throws UnknownHostException;
  }

  interface Handshake {
    Socket on(Socket plain) throws IOException;
  }

  private final Dialer dialer;
  private final int reachMillis;
  private final NameResolver names;
  private final Handshake handshake;
  private final Optional<DialRoute> last;
  private final BlockingQueue<Runnable> reports = new LinkedBlockingQueue<>();
  private final List<DialRoute> waiting = new ArrayList<>();
  private final List<SocketChannel> losers = new ArrayList<>();
  private final Map<DialRoute, IOException> failures = new HashMap<>();
  private Optional<DialedConnection> winner = Optional.empty();
  private long nextStartNanos = System.nanoTime();
  private int running;

  HappyEyeballs(Dialer dialer, Duration reach, NameResolver names, Handshake handshake) {
    this.dialer = dialer;
    this.reachMillis = Math.toIntExact(reach.toMillis());
    this.names = names;
    this.handshake = handshake;
    this.last = dialer.lastRoute();
  }

  /** The route that is tried first, because it worked the last time. */
  Optional<DialRoute> preferred() {
    return last;
  }

  <E extends Exception> DialedConnection run(Dialer.CancellationCheck<E> wanted)
      throws IOException, E {
    enqueue(dialer.ways(), last.map(DialRoute::withoutAddress));
    try {
      while (winner.isEmpty()) {
        wanted.check();
        if (!waiting.isEmpty() && isDue(waiting.get(0))) {
          start(waiting.remove(0));
        } else if (waiting.isEmpty() && running == 0) {
          throw failure();
        }
        Optional.ofNullable(reports.poll(POLL_MILLIS, TimeUnit.MILLISECONDS))
            .ifPresent(Runnable::run);
      }
      losers.remove(winner.get().channel());
      return winner.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the wait was interrupted", e);
    } finally {
      losers.forEach(DialedConnection::close);
    }
  }

  private boolean isDue(DialRoute next) {
    long late = System.nanoTime() - nextStartNanos;
    if (next.tunnel().isEmpty() || running == 0) {
      return late >= 0;
    }
    // A route that worked before must fail first. Otherwise congestion would move copies into the
    // tunnel.
    return last.isEmpty() && late >= BEFORE_TUNNEL.toNanos();
  }

  private void enqueue(List<DialRoute> ways, Optional<DialRoute> first) {
    waiting.addAll(
        0,
        ways.stream()
            .sorted(Comparator.comparing(way -> !first.equals(Optional.of(way))))
            .limit(MAX_ADDRESSES)
            .toList());
  }

  private void start(DialRoute way) throws IOException {
    Runnable work = () -> lookUp(way);
    if (way.address().isPresent() || way.tunnel().isPresent()) {
      SocketChannel channel = SocketChannel.open();
      losers.add(channel);
      work = () -> attempt(way, channel);
    }
    running++;
    startNextAfter(way.tunnel().isPresent() ? HANDSHAKE_HEAD_START : HEAD_START);
    Thread thread = new Thread(work, "dial");
    thread.setDaemon(true);
    // Unchecked exceptions also fail the attempt. For example, an IPv6 address causes one on a
    // machine without IPv6.
    thread.setUncaughtExceptionHandler((ended, e) -> failed(way, new IOException(e), false));
    thread.start();
  }

  private void startNextAfter(Duration pause) {
    nextStartNanos = System.nanoTime() + pause.toNanos();
  }

  private void lookUp(DialRoute way) {
    try {
      List<DialRoute> found = way.at(names.find(way.firstHop().host()));
      ended(() -> enqueue(found, last));
    } catch (UnknownHostException e) {
      failed(way, e, false);
    }
  }

  private void attempt(DialRoute way, SocketChannel channel) {
    boolean isAccepted = false;
    try {
      Socket socket = channel.socket();
      socket.setTcpNoDelay(true);
      long roundTrip =
          way.tunnel().isPresent() ? way.tunnel().get().connect(channel) : connect(way, socket);
      isAccepted = true;
      reports.add(() -> startNextAfter(HANDSHAKE_HEAD_START));
      DialedConnection dialed = new DialedConnection(way, channel, handshake.on(socket), roundTrip);
      ended(() -> winner = Optional.of(dialed));
    } catch (IOException e) {
      failed(way, e, isAccepted);
    }
  }

  /** Returns the time that connecting took, in nanoseconds. */
  private long connect(DialRoute way, Socket socket) throws IOException {
    long begin = System.nanoTime();
    socket.connect(
        new InetSocketAddress(way.address().orElseThrow(), way.firstHop().port()), reachMillis);
    if (way.proxy().isPresent()) {
      socket.setSoTimeout(Math.max(reachMillis, LEAST_TUNNEL_MILLIS));
      way.proxy().get().tunnel(socket, way.endpoint());
    }
    return System.nanoTime() - begin;
  }

  /**
   * Records a failed connection attempt. If a host name has several addresses, an error that
   * occurred after connecting is preferred, because it is the most informative.
   */
  private void failed(DialRoute way, IOException cause, boolean isAccepted) {
    String reason =
        cause instanceof UnknownHostException ? "unknown host" : String.valueOf(cause.getMessage());
    IOException problem =
        isAccepted || way.proxy().isEmpty() || cause instanceof ProxyException
            ? cause
            : way.proxy().get().failure(way.endpoint(), reason);
    ended(
        () ->
            failures.merge(way.withoutAddress(), problem, (old, next) -> isAccepted ? next : old));
  }

  private void ended(Runnable result) {
    reports.add(
        () -> {
          running--;
          startNextAfter(Duration.ZERO);
          result.run();
        });
  }

  /**
   * Chooses the error to report when all routes have failed: that of the tunnel, or else of the
   * proxy route to the server's first endpoint. If there is no such route, or the last successful
   * connection was direct, it is the error of the first route.
   */
  private IOException failure() {
    boolean wasDirect = last.filter(DialRoute::isDirect).isPresent();
    DialRoute blamed =
        dialer.ways().stream()
            .filter(
                way -> !wasDirect && !way.isDirect() && way.endpoint().equals(dialer.endpoint()))
            .filter(way -> failures.containsKey(way.withoutAddress()))
            .reduce((earlier, later) -> later)
            .orElse(dialer.ways().get(0));
    return Objects.requireNonNull(failures.get(blamed.withoutAddress()));
  }
}
