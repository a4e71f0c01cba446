package io.sealift.net.server;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import com.github.benmanes.caffeine.cache.Ticker;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.util.AttributeKey;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of a process's connections, and the time that a client may take to send a
 * request. Safe for use by many threads.
 *
 * <p>A connection is anonymous until one of its requests has valid credentials. From then on, its
 * address is known. Each port has few slots for anonymous connections, and known addresses have
 * further ones. So a flood needs little memory, and does not keep known addresses out.
 *
 * <p>If there are too many connections, the guard closes one from the client with the most
 * connections. It picks the oldest connection that is waiting for a request, or else the oldest of
 * all. Clients behind one address count as one client.
 *
 * <p>An idle timeout alone is not enough, because a client can send a byte now and then. So a
 * request's headers and its body each have a deadline.
 */
public final class ConnectionGuard {
  /**
   * The most anonymous connections on one port. Each can occupy about 256 KiB with a request or a
   * response.
   */
  static final int MAX_ANONYMOUS = 200;

  /**
   * The extra connections allowed for an IP address that has authenticated before. An agent opens
   * up to 32 connections at once.
   */
  static final int KNOWN_CLIENT_SLOTS = 64;

  /**
   * The maximum number of evicted connections that may still be closing. At this limit, a flooding
   * client's new connections are refused at once, so that they do not delay other clients.
   */
  static final int MAX_CLOSING = 16;

  /**
   * New connections per second that a port accepts from one IP address that has authenticated
   * before.
   */
  static final int KNOWN_CLIENT_RATE = 200;

  static final int UNKNOWN_CLIENTS_TOTAL_RATE = 100;

  /**
   * New connections per second that a port accepts from one IP address that has never
   * authenticated. That is enough for an agent's first contact.
   */
  private static final int UNKNOWN_CLIENT_RATE = 64;

  /** How many addresses are remembered for one access key or site, which many hosts may share. */
  public static final int ADDRESSES_PER_USER = 256;

  // Identify an IPv6 client by its /64 prefix, because it usually controls that whole network.
  private static final int IPV6_NETWORK_BYTES = 8;

  /**
   * The time limit for working on one request, as a multiple of the idle timeout. After that, the
   * request counts as hung, and its connection is closed.
   */
  private static final int MAX_IDLE_PERIODS_WHILE_WORKING = 4;

  private static final Duration LINGER = Duration.ofSeconds(1);
  private static final AttributeKey<GuardedConnection> CONNECTION_KEY =
      AttributeKey.valueOf(GuardedConnection.class.getName());

  /**
   * The connection limits that all HTTP servers of a process share.
   *
   * @param maxConnections the maximum number of open connections
   * @param headerTimeout the timeout for the headers of a new connection's first request
   * @param idleTimeout the idle timeout, which is also the timeout for receiving a request's body
   */
  public record Limits(int maxConnections, Duration headerTimeout, Duration idleTimeout) {}

  private final Limits limits;
  private final LoadingCache<Channel, HandshakeRateLimiter> rateLimiters;

  // The open connections, oldest first.
  private final Set<GuardedConnection> openConnections = new LinkedHashSet<>();
  private final Set<GuardedConnection> closingConnections = new HashSet<>();
  private final KnownClientAddresses knownAddresses;

  public ConnectionGuard(Limits limits, KnownClientAddresses knownAddresses, Ticker ticker) {
    this.limits = limits;
    this.knownAddresses = knownAddresses;
    this.rateLimiters =
        Caffeine.newBuilder()
            .ticker(ticker)
            .expireAfterWrite(Duration.ofSeconds(1))
            .executor(Runnable::run)
            .build(port ->
                new HandshakeRateLimiter(
                    KNOWN_CLIENT_RATE, UNKNOWN_CLIENT_RATE, UNKNOWN_CLIENTS_TOTAL_RATE));
  }

  /**
   * Returns the state that the guard tracks for the request's connection. The server must run on a
   * Vert.x instance created by {@link ConnectionLimitingTransport}.
   */
  public static GuardedConnection connectionOf(HttpServerRequest request) {
    return connectionOf(((ConnectionBase) request.connection()).channel());
  }

  static GuardedConnection connectionOf(Channel channel) {
    return channel.attr(CONNECTION_KEY).get();
  }

  /**
   * Installs the handlers that limit pipelined requests and defer the idle timeout. A server calls
   * this for each new connection.
   */
  public static void installHandlers(HttpConnection connection) {
    // Ignore client disconnects, which are normal. Without this handler, Vert.x logs each one.
    connection.exceptionHandler(disconnect -> {});
    ChannelPipeline pipeline = ((ConnectionBase) connection).channel().pipeline();
    // Insert our handlers before that of Vert.x, which is the last in the pipeline.
    String lastHandlerName = pipeline.lastContext().name();
    pipeline.addBefore(lastHandlerName, null, new PipelinedRequestLimiter());
    pipeline.addBefore(lastHandlerName, null, new IdleWhileWorking());
  }

  /** Suppresses a connection's idle timeout while the server is still working on the response. */
  private static final class IdleWhileWorking extends ChannelInboundHandlerAdapter {
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (!(event instanceof IdleStateEvent
          && connectionOf(context.channel()).consumeIdlePeriod())) {
        context.fireUserEventTriggered(event);
      }
    }
  }

  /**
   * Registers a newly accepted connection, before it gets an event loop. May evict another
   * connection to make room. Returns false if the new connection must be refused.
   */
  public boolean admit(Channel channel) {
    return admit(channel, addressOf(channel.remoteAddress()));
  }

  /** Like {@link #admit(Channel)}, for a connection that a load balancer has made for a client. */
  synchronized boolean admit(Channel channel, InetAddress client) {
    GuardedConnection connection = new GuardedConnection(channel, client);
    if (!tryAcquireHandshake(connection)) {
      return false;
    }
    openConnections.add(connection);
    List<GuardedConnection> anonymous =
        openConnections.stream()
            .filter(other ->
                other.isAnonymous && Objects.equals(other.channel.parent(), channel.parent()))
            .toList();
    boolean isCrowded =
        scoreClients(anonymous).values().stream().mapToInt(score -> Math.max(0, score)).sum()
            > MAX_ANONYMOUS;
    if ((isCrowded || openConnections.size() > limits.maxConnections())
        && !tryEvictFor(connection, isCrowded ? anonymous : openConnections)) {
      openConnections.remove(connection);
      return false;
    }
    channel.attr(CONNECTION_KEY).set(connection);
    channel.pipeline().addFirst(connection.new Start());
    return true;
  }

  private synchronized boolean tryAcquireHandshake(GuardedConnection connection) {
    Channel channel = connection.channel;
    // Local clients have no limit, because a reverse proxy on this machine may open a connection
    // for each request.
    return connection.address.equals(addressOf(channel.localAddress()))
        || rateLimiters
            .get(channel.parent())
            .tryAcquire(connection.client, knownAddresses.userOf(connection.client).isPresent());
  }

  static InetAddress addressOf(SocketAddress socketAddress) {
    return ((InetSocketAddress) socketAddress).getAddress();
  }

  /**
   * Returns a score for each client address; the highest score loses a connection. It is the
   * client's number of connections, minus {@link #KNOWN_CLIENT_SLOTS} if it has authenticated
   * before.
   */
  private Map<String, Integer> scoreClients(Collection<GuardedConnection> candidates) {
    Map<String, Integer> counts = new HashMap<>();
    candidates.forEach(connection -> counts.merge(connection.client, 1, Integer::sum));
    counts.replaceAll((client, count) ->
        knownAddresses.userOf(client).isPresent() ? count - KNOWN_CLIENT_SLOTS : count);
    return counts;
  }

  private boolean tryEvictFor(
      GuardedConnection newConnection, Collection<GuardedConnection> candidates) {
    Map<String, Integer> scores = scoreClients(candidates);
    Comparator<GuardedConnection> byScore =
        Comparator.comparing(connection -> scores.get(connection.client));
    // On a tie, max() returns the first connection, which is the oldest.
    GuardedConnection victim =
        Collections.max(candidates, byScore.thenComparing(connection -> connection.isWaiting));
    if (victim == newConnection
        || (closingConnections.size() >= MAX_CLOSING
            && byScore.compare(newConnection, victim) == 0)) {
      return false;
    }
    openConnections.remove(victim);
    closingConnections.add(victim);
    victim.abort();
    return true;
  }

  private synchronized void unregister(GuardedConnection connection) {
    openConnections.remove(connection);
    closingConnections.remove(connection);
    connection.stopDeadline();
  }

  /**
   * The guard's state of one connection. The HTTP server calls it at each stage of a request, to
   * start and stop the deadlines.
   */
  public final class GuardedConnection {
    private final Channel channel;
    private final InetAddress address;
    private final String client;
    private volatile boolean isAnonymous = true;
    private volatile boolean isWaiting = true;
    private volatile boolean isAborted;
    private int requestCount;
    private int remainingIdlePeriods;
    private @Nullable Future<?> deadline;

    private GuardedConnection(Channel channel, InetAddress address) {
      this.channel = channel;
      this.address = address;
      byte[] bytes = address.getAddress();
      this.client = HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, IPV6_NETWORK_BYTES));
    }

    /**
     * Starts the timeout for the first request's headers, and installs the limit on pipelined
     * requests, once Netty has registered the connection.
     */
    private final class Start extends ChannelInitializer<Channel> {
      @Override
      protected void initChannel(Channel registeredChannel) {
        startDeadline(limits.headerTimeout());
        channel.pipeline().addFirst(new PipelinedRequestLimiter());
        var _ = channel.closeFuture().addListener(future -> unregister(GuardedConnection.this));
      }
    }

    /** The client's address, which a load balancer may have named. */
    public InetAddress address() {
      return address;
    }

    /** Names the client by its IPv4 address or its IPv6 network. */
    public String client() {
      return client;
    }

    public Channel channel() {
      return channel;
    }

    /**
     * Stops counting and timing an authenticated connection, because another limit applies to it.
     */
    public void release(String user) {
      markAuthenticated(user);
      unregister(this);
    }

    boolean isAborted() {
      return isAborted;
    }

    boolean isAnonymous() {
      return isAnonymous;
    }

    /**
     * Returns whether the server may work on a new request. On an unauthenticated connection, each
     * request after the first counts against the rate limit for new connections. Call it on ports
     * where even an error response costs as much CPU as a TLS handshake, such as the block port,
     * which signs its errors.
     */
    public boolean admitsRequest() {
      return !isAnonymous || requestCount++ == 0 || tryAcquireHandshake(this);
    }

    /**
     * Records that a request had valid credentials. The connection no longer counts as anonymous,
     * and its IP address gets higher connection limits from now on, also after a restart.
     *
     * @param user names the holder of the credentials, in one line
     */
    public void markAuthenticated(String user) {
      isAnonymous = false;
      knownAddresses.add(client, user);
    }

    /**
     * Starts the timeout for receiving the request's body. Call it when the headers have arrived.
     */
    public void awaitBody() {
      startDeadline(limits.idleTimeout());
    }

    /**
     * Cancels the timeout for receiving the request. Call it when the whole request has arrived.
     */
    public void requestReceived() {
      isWaiting = false;
      stopDeadline();
    }

    /**
     * Extends the idle timeout while the server works on a complete request. If the connection were
     * closed now, the client could not know whether its request was carried out.
     */
    public void markWorking() {
      remainingIdlePeriods = MAX_IDLE_PERIODS_WHILE_WORKING;
    }

    /**
     * Restores the normal idle timeout when the response starts: an idle connection now means that
     * the client has stopped reading.
     */
    public void responseStarted() {
      remainingIdlePeriods = 0;
    }

    private boolean consumeIdlePeriod() {
      return --remainingIdlePeriods > 0;
    }

    /**
     * Starts the timeout within which the client must send its next request. Call it when the
     * response is complete.
     */
    public void responseSent() {
      isWaiting = true;
      startDeadline(limits.idleTimeout().plus(limits.headerTimeout()));
    }

    /**
     * Closes the connection after a short delay. Used when the response was sent before the whole
     * request arrived.
     */
    public void closeSoon() {
      startDeadline(LINGER);
    }

    /**
     * Closes the connection at once, and discards unsent data. A normal close in Vert.x would wait
     * until the client has read it.
     */
    public void abort() {
      if (!isAborted) {
        isAborted = true;
        channel.eventLoop().execute(() -> channel.unsafe().close(channel.voidPromise()));
      }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The channel's close listener cleans up.
    private synchronized void startDeadline(Duration timeout) {
      stopDeadline();
      if (channel.isOpen()) {
        // Close an authenticated connection gracefully: on a slow link, its client may still be
        // reading the last response.
        Runnable closeAction = isAnonymous ? this::abort : channel::close;
        deadline =
            channel.eventLoop().schedule(closeAction, timeout.toMillis(), TimeUnit.MILLISECONDS);
      }
    }

    private synchronized void stopDeadline() {
      if (deadline != null) {
        deadline.cancel(false);
      }
    }
  }
}
