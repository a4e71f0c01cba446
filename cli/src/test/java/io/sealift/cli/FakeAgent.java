package io.sealift.cli;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.sealift.cipher.TransferCipher;
import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.SnapshotId;
import io.sealift.copy.StopSignal;
import io.sealift.delta.BlockMapPage;
import io.sealift.delta.ChannelSource;
import io.sealift.delta.LinkSpeed;
import io.sealift.delta.OlderVersion;
import io.sealift.delta.PageIndexes;
import io.sealift.delta.Pages;
import io.sealift.delta.SealedChannel;
import io.sealift.delta.SegmentSender;
import io.sealift.disk.Disk;
import io.sealift.disk.FileDisk;
import io.sealift.protocol.Endpoint;
import io.sealift.protocol.SegmentTransfer;
import io.sealift.protocol.StrictJson;
import io.sealift.protocol.Transfer;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntUnaryOperator;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/**
 * The upload and download side of a region agent, with both of its ports, that keeps plain segments
 * in memory.
 */
final class FakeAgent implements AutoCloseable {
  /**
   * Answers the status for the n-th transfer or digest, 0 for the normal answer; -1 breaks the
   * connection off.
   */
  volatile IntUnaryOperator fault = n -> 0;

  volatile String refusal = "refused on purpose";

  final AtomicInteger requests = new AtomicInteger();
  final AtomicInteger received = new AtomicInteger();
  private final AtomicInteger announced = new AtomicInteger();
  final String certificateSha256;

  /** The snapshot that uploads are compared with. */
  volatile String older = "";

  private final Map<String, byte[]> segments = new ConcurrentHashMap<>();
  private final Map<String, String> attempts = new ConcurrentHashMap<>();
  private final Map<String, SnapshotGeometry> geometries = new ConcurrentHashMap<>();
  private final Map<String, Expected> expected = new ConcurrentHashMap<>();
  private final HttpsServer server;
  private final HttpServer blockPort;
  private final ExecutorService threads = Executors.newFixedThreadPool(4);

  FakeAgent() {
    this("agent");
  }

  /** An agent with the certificate of this name. */
  FakeAgent(String name) {
    KeyStore keys = SelfSigned.certificate(name);
    try {
      KeyManagerFactory managers =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      managers.init(keys, SelfSigned.PASSWORD);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(managers.getKeyManagers(), null, null);
      byte[] certificate = keys.getCertificate("agent").getEncoded();
      certificateSha256 =
          HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(certificate));
      server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      server.setHttpsConfigurator(new HttpsConfigurator(context));
      blockPort = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException("cannot start the agent", e);
    }
    server.setExecutor(threads);
    server.createContext("/v1/", this::control);
    server.start();
    blockPort.setExecutor(threads);
    blockPort.createContext("/v1/", this::carry);
    blockPort.start();
  }

  String endpoint() {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  void know(String snapshotId, SnapshotGeometry geometry) {
    geometries.put(snapshotId, geometry);
  }

  /** Which segments of the snapshot are here. */
  BitSet segments(String snapshotId) {
    BitSet present = new BitSet();
    segments.keySet().stream()
        .filter(key -> key.startsWith(snapshotId + "/"))
        .forEach(key -> present.set(Integer.parseInt(key.substring(key.indexOf('/') + 1))));
    return present;
  }

  /** The upload that a segment was taken from. */
  String attempt(String snapshotId, int segment) {
    return attempts.getOrDefault(snapshotId + "/" + segment, "");
  }

  /** How many bytes a download of the disk has. */
  long dataBytes(String snapshotId) {
    try (Disk disk = open(snapshotId)) {
      long bytes = 0;
      for (int segment = 0; segment < disk.geometry().segmentCount(); segment++) {
        bytes += disk.dataBlocks(segment).bytes();
      }
      return bytes;
    } catch (FailureException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The whole disk as the agent has it. */
  byte[] disk(String snapshotId) {
    SnapshotGeometry geometry = geometry(snapshotId);
    byte[] disk = new byte[Math.toIntExact(geometry.sizeBytes())];
    segments(snapshotId).stream()
        .forEach(
            segment -> {
              byte[] bytes = segments.getOrDefault(snapshotId + "/" + segment, new byte[0]);
              System.arraycopy(
                  bytes, 0, disk, Math.toIntExact(geometry.segmentOffset(segment)), bytes.length);
            });
    return disk;
  }

  private interface Answer {
    void write(HttpExchange exchange, String snapshotId, int segment) throws IOException;
  }

  /** Accepts an announcement, or tells a digest or a block map. */
  private void control(HttpExchange exchange) throws IOException {
    String[] steps = exchange.getRequestURI().getPath().split("/", -1);
    String ticket = exchange.getRequestHeaders().getFirst("Authorization");
    boolean permitted = ("Sealift-Ticket ticket-of-" + steps[3]).equals(ticket);
    if (!exchange.getRequestMethod().equals("POST") || !permitted) {
      Answer refuse = (refused, snapshotId, segment) -> refuse(refused, 401);
      answer(exchange, permitted ? this::describe : refuse);
      return;
    }
    try (exchange) {
      SegmentTransfer.Start start =
          StrictJson.mapper().readValue(exchange.getRequestBody(), SegmentTransfer.Start.class);
      byte[] key = Base64.getDecoder().decode(start.key().orElseThrow());
      String id = "transfer-" + announced.incrementAndGet();
      expected.put(
          "Sealift-Transfer " + id,
          new Expected(TransferCipher.ofAgent(key), start.transfer().orElse(Transfer.FULL)));
      Endpoint port = new Endpoint("127.0.0.1", blockPort.getAddress().getPort());
      json(exchange, StrictJson.mapper().writeValueAsString(new SegmentTransfer.Ready(port, id)));
    }
  }

  /** A transfer that was announced. */
  private record Expected(TransferCipher cipher, Transfer transfer) {}

  /** Runs an announced transfer at the block port. */
  private void carry(HttpExchange exchange) throws IOException {
    String[] steps = exchange.getRequestURI().getPath().split("/", -1);
    Expected announcement =
        Objects.requireNonNull(
            expected.remove(exchange.getRequestHeaders().getFirst("Authorization")));
    try (exchange;
        SealedChannel channel =
            new SealedChannel(new ExchangeWire(exchange), announcement.cipher(), StopSignal.NONE)) {
      int status = fault.applyAsInt(requests.incrementAndGet());
      if (status < 0) {
        return;
      }
      exchange.sendResponseHeaders(200, 0);
      int segment = Integer.parseInt(steps[4]);
      if (status > 0) {
        channel.refuse(status, refusal);
      } else if (steps[2].equals("uploads")) {
        upload(channel, announcement.transfer(), steps[3], segment);
      } else {
        Disk disk = open(steps[3]);
        var unused =
            new SegmentSender(disk, disk.dataBlocks(segment), Pages.of(new SnapshotId(steps[3])))
                .serve(channel, (settled, sent) -> {});
      }
    } catch (FailureException e) {
      throw new IOException(e);
    }
  }

  private record ExchangeWire(HttpExchange exchange) implements SealedChannel.Wire {
    @Override
    @SuppressWarnings("ByteBufferBackingArray") // The buffer has its own array.
    public void write(ByteBuffer frame) {
      try {
        exchange.getResponseBody().write(frame.array(), 0, frame.position());
        exchange.getResponseBody().flush();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void read(byte[] into, int length, StopSignal waiting) throws FailureException {
      try {
        new DataInputStream(exchange.getRequestBody()).readFully(into, 0, length);
      } catch (IOException e) {
        throw new FailureException(FailureCode.SOURCE_UNREACHABLE, "the client has left", e);
      }
    }

    @Override
    public boolean hasInput() {
      return false;
    }
  }

  private Disk open(String snapshotId) {
    byte[] bytes = disk(snapshotId);
    return new FileDisk(
        new FileDisk.Bytes() {
          @Override
          public long sizeBytes() {
            return bytes.length;
          }

          @Override
          public void read(long position, byte[] into, int offset, int length) {
            System.arraycopy(bytes, (int) position, into, offset, length);
          }
        },
        geometry(snapshotId));
  }

  private void refuse(HttpExchange exchange, int status) throws IOException {
    exchange.getRequestBody().readAllBytes();
    byte[] reason = refusal.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(status, reason.length);
    exchange.getResponseBody().write(reason);
  }

  private void answer(HttpExchange exchange, Answer answer) throws IOException {
    try (exchange) {
      int status = fault.applyAsInt(requests.incrementAndGet());
      if (status < 0) {
        return;
      }
      if (status != 0) {
        refuse(exchange, status);
        return;
      }
      String[] steps = exchange.getRequestURI().getPath().split("/", -1);
      answer.write(exchange, steps[3], Integer.parseInt(steps[4]));
    }
  }

  private void upload(SealedChannel channel, Transfer transfer, String snapshotId, int segment)
      throws FailureException {
    SnapshotGeometry geometry = geometry(snapshotId);
    byte[] plain = new byte[Math.toIntExact(geometry.segmentLength(segment))];
    ChannelSource source =
        new ChannelSource(
            channel, geometry, segment, Pages.of(new SnapshotId(snapshotId)), received::addAndGet);
    LinkSpeed link = new LinkSpeed();
    source.receive(
        older.isEmpty() || transfer == Transfer.FULL
            ? OlderVersion.none()
            : OlderVersion.open(older, () -> open(older), geometry, PageIndexes.ofBytes(1 << 20)),
        (block, bytes, length) ->
            System.arraycopy(bytes, 0, plain, block * geometry.blockSizeBytes(), length),
        link,
        // A busy machine must not look like a slow link.
        link.way(transfer == Transfer.AUTO ? Transfer.PLAIN : transfer, Long.MAX_VALUE));
    String attempt = "a-" + requests.get();
    if (segments.putIfAbsent(snapshotId + "/" + segment, plain) == null) {
      attempts.put(snapshotId + "/" + segment, attempt);
    }
    source.done(attempt.getBytes(StandardCharsets.US_ASCII));
  }

  private static void json(HttpExchange exchange, String text) throws IOException {
    exchange.sendResponseHeaders(200, text.length());
    exchange.getResponseBody().write(text.getBytes(StandardCharsets.US_ASCII));
  }

  private void describe(HttpExchange exchange, String snapshotId, int segment) throws IOException {
    try (Disk disk = open(snapshotId)) {
      if (exchange.getRequestURI().getPath().endsWith("/map")) {
        json(
            exchange,
            StrictJson.mapper()
                .writeValueAsString(BlockMapPage.of(disk, segment, StopSignal.NONE)));
        return;
      }
      String digest = disk.digest(disk.dataBlocks(segment), StopSignal.NONE);
      json(exchange, "{\"sha256\":\"%s\"}".formatted(digest));
    } catch (FailureException e) {
      throw new IOException(e);
    }
  }

  private SnapshotGeometry geometry(String snapshotId) {
    SnapshotGeometry geometry = geometries.get(snapshotId);
    if (geometry == null) {
      throw new UncheckedIOException(new IOException("no snapshot " + snapshotId));
    }
    return geometry;
  }

  @Override
  public void close() {
    server.stop(0);
    blockPort.stop(0);
    threads.shutdownNow();
  }
}
