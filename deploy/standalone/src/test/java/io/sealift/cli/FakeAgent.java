package io.sealift.cli;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.sealift.agent.snapshot.DownloadPart;
import io.sealift.cipher.TransferCipher;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.SnapshotId;
import io.sealift.protocol.BlockBitmap;
import io.sealift.protocol.Endpoint;
import io.sealift.protocol.MessageFormatException;
import io.sealift.protocol.SegmentTransfer;
import io.sealift.protocol.SegmentTransfer.Fingerprints;
import io.sealift.protocol.StrictJson;
import io.sealift.protocol.UploadDigest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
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
    blockPort.createContext("/v1/uploads/", exchange -> answer(exchange, this::upload));
    blockPort.createContext("/v1/downloads/", exchange -> answer(exchange, this::download));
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
    return segments(snapshotId).stream()
        .mapToLong(segment -> blocks(snapshotId, segment).bytes().length)
        .sum();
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

  /** Accepts an announcement, or tells a digest. */
  private void control(HttpExchange exchange) throws IOException {
    String[] steps = exchange.getRequestURI().getPath().split("/", -1);
    String ticket = exchange.getRequestHeaders().getFirst("Authorization");
    boolean permitted = ("Sealift-Ticket ticket-of-" + steps[3]).equals(ticket);
    if (permitted && steps[4].equals("pages")) {
      try (exchange) {
        byte[] body = exchange.getRequestBody().readAllBytes();
        json(exchange, new OlderPages(plain(older, 0)).find(steps[3], body));
      }
      return;
    }
    if (!exchange.getRequestMethod().equals("POST") || !permitted) {
      Answer refuse = (refused, snapshotId, segment) -> refuse(refused, 401);
      answer(exchange, permitted ? this::tellDigest : refuse);
      return;
    }
    try (exchange) {
      SegmentTransfer.Start start =
          StrictJson.mapper().readValue(exchange.getRequestBody(), SegmentTransfer.Start.class);
      byte[] key = Base64.getDecoder().decode(start.key().orElseThrow());
      int segment = Integer.parseInt(steps[4]);
      BitSet equal = new BitSet();
      if (start.held().isPresent()) {
        byte[] own = plain(steps[2].equals("uploads") ? older : steps[3], segment);
        equal = equal(start.held().get(), key, geometry(steps[3]), segment, own);
      }
      String id = "transfer-" + announced.incrementAndGet();
      expected.put(
          "Sealift-Transfer " + id,
          new Expected(new TransferCipher(key, equal), equal, start.part()));
      Optional<String> bitmap =
          equal.isEmpty()
              ? Optional.empty()
              : Optional.of(BlockBitmap.format(equal, geometry(steps[3]).blocksIn(segment)));
      Endpoint port = new Endpoint("127.0.0.1", blockPort.getAddress().getPort());
      json(
          exchange,
          StrictJson.mapper().writeValueAsString(new SegmentTransfer.Ready(port, id, bitmap)));
    }
  }

  /** A transfer that was announced. */
  private record Expected(
      TransferCipher cipher, BitSet equal, Optional<SegmentTransfer.Part> part) {}

  private static BitSet equal(
      Fingerprints held, byte[] key, SnapshotGeometry geometry, int segment, byte[] own)
      throws IOException {
    BitSet equal = new BitSet();
    byte[] tags = Base64.getDecoder().decode(held.tags());
    int at = 0;
    try (TransferCipher cipher = new TransferCipher(key)) {
      for (int block : blocks(held.blocks(), geometry, segment).stream().toArray()) {
        int from = block * geometry.blockSizeBytes();
        int length = geometry.blockLength(segment, block);
        ByteBuffer tag = ByteBuffer.allocate(TransferCipher.OVERHEAD);
        byte[] plain = Arrays.copyOfRange(own, from, from + length);
        cipher.fingerprint(block, plain, length, new byte[length + 16], tag);
        equal.set(block, tag.flip().equals(ByteBuffer.wrap(tags, at, tag.capacity())));
        at += tag.capacity();
      }
    }
    return equal;
  }

  private static BitSet blocks(String bitmap, SnapshotGeometry geometry, int segment)
      throws IOException {
    try {
      return BlockBitmap.parse(bitmap, geometry.blocksIn(segment));
    } catch (MessageFormatException e) {
      throw new IOException(e);
    }
  }

  private byte[] plain(String snapshotId, int segment) {
    return segments.getOrDefault(snapshotId + "/" + segment, new byte[1 << 20]);
  }

  private Expected start(HttpExchange exchange) throws IOException {
    Expected transfer = expected.remove(exchange.getRequestHeaders().getFirst("Authorization"));
    if (transfer == null) {
      throw new IOException("the transfer is not announced");
    }
    return transfer;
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

  private void upload(HttpExchange exchange, String snapshotId, int segment) throws IOException {
    SnapshotGeometry geometry = geometry(snapshotId);
    byte[] plain = new byte[Math.toIntExact(geometry.segmentLength(segment))];
    Expected transfer = start(exchange);
    try (InputStream body = exchange.getRequestBody();
        TransferCipher cipher = transfer.cipher()) {
      byte[] bitmap = open(cipher, body, BlockBitmap.textLength(geometry.blocksIn(segment)));
      String text = new String(bitmap, StandardCharsets.US_ASCII);
      for (int block : blocks(text, geometry, segment).stream().toArray()) {
        int from = block * geometry.blockSizeBytes();
        int length = geometry.blockLength(segment, block);
        if (transfer.equal().get(block)) {
          System.arraycopy(plain(older, segment), from, plain, from, length);
        } else {
          int sent = ByteBuffer.wrap(body.readNBytes(Integer.BYTES)).getInt();
          byte[] message = open(cipher, body, sent);
          byte[] bytes =
              sent == length ? message : new OlderPages(plain(older, 0)).unpack(message, length);
          System.arraycopy(bytes, 0, plain, from, length);
          received.addAndGet(sent);
        }
      }
      if (body.read() >= 0) {
        throw new IOException("more than the bitmap says");
      }
    }
    String attempt = "a-" + requests.get();
    if (segments.putIfAbsent(snapshotId + "/" + segment, plain) == null) {
      attempts.put(snapshotId + "/" + segment, attempt);
    }
    json(exchange, "{\"segment\":%d,\"attempt\":\"%s\"}".formatted(segment, attempt));
  }

  /** Opens the next message of an upload. */
  private static byte[] open(TransferCipher cipher, InputStream body, int length)
      throws IOException {
    byte[] plain = new byte[length];
    if (!cipher.open(body.readNBytes(length + TransferCipher.OVERHEAD), length, plain)) {
      throw new IOException("a message does not open");
    }
    return plain;
  }

  private static void json(HttpExchange exchange, String text) throws IOException {
    exchange.sendResponseHeaders(200, text.length());
    exchange.getResponseBody().write(text.getBytes(StandardCharsets.US_ASCII));
  }

  private void tellDigest(HttpExchange exchange, String snapshotId, int segment)
      throws IOException {
    Blocks blocks = blocks(snapshotId, segment);
    UploadDigest digest = new UploadDigest(blocks.bitmap());
    digest.update(blocks.bytes(), blocks.bytes().length);
    json(exchange, "{\"sha256\":\"%s\"}".formatted(digest.finish()));
  }

  /** What travels of a segment. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared as a record.
  private record Blocks(String bitmap, byte[] bytes) {}

  private void download(HttpExchange exchange, String snapshotId, int segment) throws IOException {
    Blocks blocks = blocks(snapshotId, segment);
    SnapshotGeometry geometry = geometry(snapshotId);
    Expected transfer = start(exchange);
    try (TransferCipher cipher = transfer.cipher()) {
      ByteArrayOutputStream sealed = new ByteArrayOutputStream();
      sealed.writeBytes(seal(cipher, blocks.bitmap().getBytes(StandardCharsets.US_ASCII)));
      BitSet sent = blocks(blocks.bitmap(), geometry, segment);
      sent.andNot(transfer.equal());
      DownloadPart part = null;
      if (transfer.part().isPresent()) {
        part =
            new DownloadPart(transfer.part().get(), new SnapshotId(snapshotId), geometry, segment);
        sent.and(part.blocks());
      }
      int size = geometry.blockSizeBytes();
      for (int block : sent.stream().toArray()) {
        byte[] plain =
            Arrays.copyOfRange(plain(snapshotId, segment), block * size, (block + 1) * size);
        int length = geometry.blockLength(segment, block);
        if (part != null) {
          length = part.replace(block, plain, length, cipher, new byte[size]);
          sealed.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(length).array());
        }
        sealed.writeBytes(seal(cipher, Arrays.copyOf(plain, length)));
      }
      exchange.sendResponseHeaders(200, part == null ? sealed.size() : 0);
      exchange.getResponseBody().write(sealed.toByteArray());
    } catch (MessageFormatException e) {
      throw new IOException(e);
    }
  }

  private static byte[] seal(TransferCipher cipher, byte[] plain) {
    byte[] sealed = new byte[plain.length + TransferCipher.OVERHEAD];
    cipher.seal(plain, plain.length, sealed);
    return sealed;
  }

  private Blocks blocks(String snapshotId, int segment) {
    SnapshotGeometry geometry = geometry(snapshotId);
    byte[] plain = segments.getOrDefault(snapshotId + "/" + segment, new byte[0]);
    byte[] bitmap = new byte[(geometry.blocksIn(segment) + 7) / 8];
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    for (int block = 0; block < geometry.blocksIn(segment); block++) {
      int from = block * geometry.blockSizeBytes();
      byte[] bytes = Arrays.copyOfRange(plain, from, from + geometry.blockLength(segment, block));
      if (!Arrays.equals(bytes, new byte[bytes.length])) {
        bitmap[block / 8] |= (byte) (0x80 >> (block % 8));
        body.writeBytes(bytes);
      }
    }
    return new Blocks(HexFormat.of().formatHex(bitmap), body.toByteArray());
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
