package io.sealift.agent.transfer;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.StopSignal;
import io.sealift.net.dial.AgentDialers;
import io.sealift.net.dial.DialRoute;
import io.sealift.net.dial.DialedConnection;
import io.sealift.net.dial.Dialer;
import io.sealift.net.http.BlockConnection;
import io.sealift.net.http.BlockConnection.Timeouts;
import io.sealift.net.http.ByteRange;
import io.sealift.net.http.PullConnection;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.Endpoint;
import io.sealift.runtime.telemetry.MetricNames;
import io.sealift.security.tls.LeafCertificateChecker;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Pulls sealed segments and patches from other agents' block ports, and reuses connections. Safe
 * for use by many threads. Each {@link SegmentResponseBody} is confined to one thread.
 */
public final class BlockClient implements AutoCloseable {
  private static final int MAX_IDLE_PER_ENDPOINT = 32;
  private static final int MAX_VERIFIED_DIALERS = 256;

  /**
   * The parts of a file to pull.
   *
   * @param path from {@link BlockPortUrlPath}
   * @param ranges 1 to {@link #MAX_RANGES}, in ascending order. They are requested together, so
   *     that a high-latency link does not idle between them
   */
  public record RangeRequest(String path, List<ByteRange> ranges, String ticket) {
    /**
     * The maximum number of pipelined range requests. They all fit into the socket's buffer, so
     * they can be sent before the first response is read.
     */
    public static final int MAX_RANGES = 8;

    public RangeRequest {
      ranges = List.copyOf(ranges);
      if (ranges.isEmpty() || ranges.size() > MAX_RANGES) {
        throw new IllegalArgumentException("a pull cannot have %d ranges".formatted(ranges.size()));
      }
    }

    // Omits the ticket, which must not be logged.
    @Override
    public String toString() {
      return path + " " + ranges;
    }
  }

  /**
   * The address alone is no key, because remote sites behind NAT often have the same private
   * address.
   */
  private record PoolKey(QualifiedAgentId agent, Endpoint endpoint) {}

  private final PullConnection.Connector connector;
  private final AgentSigner signer;
  private final Timeouts timeouts;
  private final Counter userCopyBytes;
  private final Function<AgentRegistered, AgentDialers> routes;
  private final Map<PoolKey, Deque<PullConnection>> idleConnections = new HashMap<>();

  /**
   * Caches which address to dial for an agent that has several: the address at which its
   * certificate was verified. A failed pull removes the entry.
   */
  private final Cache<AgentRegistered, Dialer> verifiedDialers =
      Caffeine.newBuilder().executor(Runnable::run).maximumSize(MAX_VERIFIED_DIALERS).build();

  private boolean closed;

  public BlockClient(
      PullConnection.Connector connector,
      AgentSigner signer,
      Timeouts timeouts,
      MeterRegistry meters,
      Function<AgentRegistered, AgentDialers> routes) {
    this.routes = routes;
    this.connector = connector;
    this.signer = signer;
    this.timeouts = timeouts;
    this.userCopyBytes = meters.counter(MetricNames.BYTES, "path", "user-copy");
  }

  /**
   * Requests parts of a file. Returns when the headers of the first response have been read.
   *
   * @throws PatchPendingException if the requested patch does not exist yet
   * @throws FailureException with {@code SOURCE_UNREACHABLE} without a usable response, or the code
   *     of a signed refusal: {@code TICKET_REFUSED}, {@code SOURCE_GONE}, {@code SOURCE_CORRUPT},
   *     {@code UNSUPPORTED}, {@code NEEDS_UPGRADE}, {@code STORE_UNAVAILABLE} or {@code
   *     KEY_SERVICE_UNAVAILABLE}
   */
  public SegmentResponseBody pull(
      AgentRegistered source, RangeRequest rangeRequest, StopSignal stop) throws FailureException {
    SignedRequestFields fields =
        new SignedRequestFields("GET", rangeRequest.path(), rangeRequest.ticket());
    BlockPortRequest portRequest = new BlockPortRequest(source, fields, signer.header(fields));
    List<ByteRange> ranges = rangeRequest.ranges();
    try {
      return exchange(
          source,
          ranges.stream()
              .map(range -> portRequest.head(range.toString()))
              .collect(Collectors.joining()),
          stop,
          connection ->
              new SegmentResponseBody(
                  this,
                  connection,
                  portRequest,
                  ranges,
                  portRequest.readRangeHeaders(connection, ranges.get(0), stop),
                  stop));
    } catch (FailureException e) {
      if (SourceAgentSelector.retryMayHelp(e.code())) {
        verifiedDialers.invalidate(source);
      }
      if (e.code() == FailureCode.SOURCE_UNREACHABLE) {
        closeIdle(source);
      }
      throw e;
    }
  }

  private Dialer blockPortDialer(AgentRegistered source, StopSignal stop) throws FailureException {
    AgentDialers dialers = routes.apply(source);
    if (dialers.otherAddresses().isEmpty() && dialers.tunnels().isEmpty()) {
      return Dialer.of(source.blockEndpoint());
    }
    Dialer dialer = verifiedDialers.getIfPresent(source);
    // Search again when the control port no longer uses the tunnel, because a direct route may work
    // now.
    if (dialer == null
        || (dialer.routes().get(0).tunnel().isPresent()
            && dialers.control().lastRoute().flatMap(DialRoute::tunnel).isEmpty())) {
      try {
        dialer = findBlockPort(source, dialers, timeouts.progress(), stop::check);
      } catch (IOException e) {
        throw BlockConnection.failure(source.controlEndpoint(), e);
      }
      verifiedDialers.put(source, dialer);
    }
    return dialer;
  }

  /**
   * Returns a dialer for the agent's block port, at the first of its addresses where the control
   * port presents the agent's TLS certificate. Sends no request.
   *
   * @param timeout for each answer in the handshake
   * @throws IOException if no address completes a TLS handshake with the agent's certificate
   */
  public static <E extends Exception> Dialer findBlockPort(
      AgentRegistered agent,
      AgentDialers dialers,
      Duration timeout,
      Dialer.CancellationCheck<E> cancellationCheck)
      throws IOException, E {

    SSLSocketFactory socketFactory =
        LeafCertificateChecker.pinned(agent.certificateSha256()).getSocketFactory();
    try (DialedConnection control =
        dialers
            .control()
            .openTls(socketFactory, Timeouts.DEFAULT.connect(), timeout, cancellationCheck)) {
      // Shut TLS down cleanly, so that the agent logs no failure.
      control.socket().close();
      return dialers.block(control.route(), agent.blockEndpoint().port());
    }
  }

  /**
   * Reads the headers of the first HTTP response on a connection, and returns a reader for the
   * body.
   */
  @FunctionalInterface
  private interface ResponseReader {
    SegmentResponseBody read(PullConnection connection) throws FailureException;
  }

  private SegmentResponseBody exchange(
      AgentRegistered source, String requestHeads, StopSignal stop, ResponseReader responseReader)
      throws FailureException {
    Dialer dialer = blockPortDialer(source, stop);
    @Nullable PullConnection pooled =
        takeIdle(new PoolKey(source.qualifiedId(), dialer.endpoint()));
    if (pooled != null
        && pooled.isTunnel()
        && dialer.lastRoute().orElse(dialer.routes().get(0)).isDirect()) {
      // A tunnel that is always reused would keep a long copy from a port that has opened.
      pooled.close();
    } else if (pooled != null) {
      try {
        return exchange(pooled, requestHeads, stop, responseReader);
      } catch (FailureException e) {
        // If the server had closed the idle pooled connection, retry on a new one.
        if (!pooled.wasStale()) {
          throw e;
        }
      }
    }
    return exchange(connector.open(dialer, timeouts, stop), requestHeads, stop, responseReader);
  }

  private static SegmentResponseBody exchange(
      PullConnection connection,
      String requestHeads,
      StopSignal stop,
      ResponseReader responseReader)
      throws FailureException {
    boolean hasResponse = false;
    try {
      connection.send(requestHeads, stop);
      SegmentResponseBody body = responseReader.read(connection);
      hasResponse = true;
      return body;
    } finally {
      if (!hasResponse) {
        connection.close();
      }
    }
  }

  /** If a firewall has closed the route, each pooled connection would cost another timeout. */
  private synchronized void closeIdle(AgentRegistered source) {
    idleConnections.forEach((key, connections) -> {
      if (key.agent().equals(source.qualifiedId())) {
        connections.forEach(PullConnection::close);
        connections.clear();
      }
    });
  }

  void recordCopiedBytes(int bytes) {
    userCopyBytes.increment(bytes);
  }

  private synchronized @Nullable PullConnection takeIdle(PoolKey key) {
    Deque<PullConnection> connections = idleConnections.get(key);
    return connections == null ? null : connections.pollFirst();
  }

  synchronized void release(AgentRegistered source, PullConnection connection) {
    Deque<PullConnection> connections =
        idleConnections.computeIfAbsent(
            new PoolKey(source.qualifiedId(), connection.endpoint()), key -> new ArrayDeque<>());
    if (closed || connections.size() >= MAX_IDLE_PER_ENDPOINT) {
      connection.close();
    } else {
      connections.addFirst(connection);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    idleConnections.values().forEach(connections -> connections.forEach(PullConnection::close));
    idleConnections.clear();
  }
}
