package io.sealift.system.simulation.network;

import io.sealift.agent.transfer.BlockPortUrlPath;
import io.sealift.agent.transfer.SignedRequestFields;
import io.sealift.blocks.transfer.SealedChannel;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.net.http.BlockConnection;
import io.sealift.net.http.BufferedResponse;
import io.sealift.net.http.ByteRange;
import io.sealift.net.http.PullConnection;
import io.sealift.net.http.ResponseHead;
import io.sealift.protocol.message.Endpoint;
import io.sealift.runtime.schedule.InterruptibleWaits;
import io.sealift.security.tls.TlsCertificate;
import io.sealift.system.simulation.runtime.SimulatedProcess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** An HTTP connection to a port of an agent, with the timeouts of {@link BlockConnection}. */
final class MemoryConnection implements PullConnection, SealedChannel.ByteTransport {
  private final SimulatedNetwork network;
  private final SimulatedProcess client;
  private final MemoryVertx server;
  private final Endpoint endpoint;
  private final Duration progress;
  private final ServerConnection serverEnd;
  private final PacketStream up;
  private final PacketStream down;

  /** The server answers pipelined requests one after the other. */
  private final Queue<ServerExchange> unanswered = new ArrayDeque<>();

  private final Queue<ResponseHead> heads = new ArrayDeque<>();
  private final Queue<ByteBuffer> arrived = new ArrayDeque<>();
  private CompletableFuture<Boolean> arrival = new CompletableFuture<>();
  private boolean takesBandwidth = true;
  private boolean isClosed;
  private boolean isClosedAtServer;
  private boolean isAnswered;
  private boolean isBroken;

  MemoryConnection(
      SimulatedNetwork network,
      SimulatedProcess client,
      MemoryVertx server,
      Endpoint endpoint,
      Duration progress,
      Optional<TlsCertificate> shown) {
    this.network = network;
    this.client = client;
    this.server = server;
    this.endpoint = endpoint;
    this.progress = progress;
    this.serverEnd = new ServerConnection(server.context, shown, () -> isClosedAtServer = true);
    this.up = new PacketStream(network, client, server.process.machine(), () -> !isClosed);
    this.down =
        new PacketStream(
            network, server.process, client.machine(), () -> !isClosed && client.isAlive());
  }

  /** Fails as a TLS handshake does if the server has another certificate. */
  void requireCertificate(String sha256) throws FailureException {
    if (!server.certificateSha256().equals(sha256)) {
      throw failure("it lacks the agent's certificate");
    }
  }

  /** Makes one call of a control port. */
  BufferedResponse call(
      String method, String path, Map<String, String> headers, byte[] body, StopSignal stop)
      throws FailureException {
    takesBandwidth = false;
    request(method, path, headers, Optional.of(body));
    ResponseHead head = readHead(stop);
    byte[] answer = new byte[(int) head.contentLength()];
    readFully(ByteBuffer.wrap(answer), stop);
    return new BufferedResponse(head.status(), answer, "");
  }

  void request(String method, String path, Map<String, String> headers, Optional<byte[]> body) {
    isAnswered = false;
    var exchange = new ServerExchange(this, method, path, headers, body);
    up.send(() -> {
      unanswered.add(exchange);
      if (unanswered.size() == 1) {
        server.loop.execute(this::serveNext);
      }
    });
  }

  private void serveNext() {
    server
        .handler(endpoint.port())
        .ifPresent(handler -> handler.handle(unanswered.element().request(serverEnd)));
  }

  void respond(ResponseHead head) {
    down.send(() -> deliver(heads, head));
  }

  void respond(byte[] bytes) {
    if (takesBandwidth) {
      down.send(
          network.asSentBy(server.process.machine(), bytes),
          part -> deliver(arrived, ByteBuffer.wrap(part)));
    } else if (bytes.length > 0) {
      down.send(() -> deliver(arrived, ByteBuffer.wrap(bytes)));
    }
  }

  private <T> void deliver(Queue<T> queue, T part) {
    queue.add(part);
    arrival.complete(true);
  }

  void responseEnded() {
    unanswered.remove();
    if (!unanswered.isEmpty()) {
      server.loop.execute(this::serveNext);
    }
  }

  boolean isClosedAtServer() {
    return isClosedAtServer || server.handler(endpoint.port()).isEmpty();
  }

  private boolean isLinkUp() {
    return network.reaches(client.machine(), server.process.machine());
  }

  private void await(Queue<?> queue, StopSignal stop) throws FailureException {
    long since = client.simulation().elapsedNanos();
    if (queue.isEmpty()) {
      stop.check();
    }
    while (queue.isEmpty()) {
      arrival = new CompletableFuture<>();
      InterruptibleWaits.awaitEnd(
          client,
          arrival,
          () -> {
            stop.check();
            if (isClosedAtServer() && isLinkUp()) {
              isBroken = true;
              throw failure("it was closed");
            }
            if (client.simulation().elapsedNanos() - since > progress.toNanos()) {
              throw failure(
                  isAnswered
                      ? "no byte came for %d s".formatted(progress.toSeconds())
                      : "it does not answer");
            }
          });
    }
    isAnswered = true;
  }

  @Override
  public void send(String requests, StopSignal stop) throws FailureException {
    stop.check();
    for (String head : requests.strip().split("\r\n\r\n", -1)) {
      String[] words = head.split(" ", 3);
      Map<String, String> headers =
          head.lines()
              .skip(1)
              .map(line -> line.split(": ", 2))
              .collect(Collectors.toMap(field -> field[0], field -> field[1]));
      network.pulled(
          new SimulatedNetwork.Pull(
              client,
              BlockPortUrlPath.parse(words[1]).orElseThrow(),
              ByteRange.parse(headers.getOrDefault("Range", "")).orElseThrow(),
              headers
                  .getOrDefault("Authorization", "")
                  .substring(SignedRequestFields.TICKET_SCHEME.length())));
      request(words[0], words[1], headers, Optional.of(new byte[0]));
    }
  }

  @Override
  public ResponseHead readHead(StopSignal stop) throws FailureException {
    await(heads, stop);
    return heads.remove();
  }

  @Override
  public void readFully(ByteBuffer target, StopSignal stop) throws FailureException {
    while (target.hasRemaining()) {
      await(arrived, stop);
      ByteBuffer part = arrived.element();
      int count = Math.min(part.remaining(), target.remaining());
      target.put(part.slice(part.position(), count));
      if (!part.position(part.position() + count).hasRemaining()) {
        arrived.remove();
      }
    }
  }

  @Override
  public void write(ByteBuffer frame) {
    byte[] bytes = new byte[frame.position()];
    frame.get(0, bytes);
    up.send(bytes, part -> server.loop.execute(() -> serverEnd.receive(part)));
  }

  @Override
  public void read(byte[] into, int length, StopSignal stop) throws FailureException {
    if (!isAnswered && readHead(stop).status() != 200) {
      throw failure("it did not start the transfer");
    }
    readFully(ByteBuffer.wrap(into, 0, length), stop);
  }

  @Override
  public boolean hasInput() {
    return hasUnreadBytes();
  }

  @Override
  public boolean hasUnreadBytes() {
    return !arrived.isEmpty();
  }

  @Override
  public Endpoint endpoint() {
    return endpoint;
  }

  @Override
  public long roundTripNanos() {
    return 2 * network.latency(client.machine(), server.process.machine()).toNanos();
  }

  @Override
  public boolean wasStale() {
    return isBroken && !isAnswered;
  }

  @Override
  public FailureException failure(String reason) {
    return BlockConnection.failure(endpoint, new IOException(reason));
  }

  @Override
  public void close() {
    if (!isClosed && isLinkUp()) {
      server.loop.execute(() -> {
        isClosedAtServer = true;
        serverEnd.closedByClient();
        unanswered.forEach(ServerExchange::closedByClient);
      });
    }
    isClosed = true;
  }
}
