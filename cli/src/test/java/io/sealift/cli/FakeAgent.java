package io.sealift.cli;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.sealift.blocks.disk.Disk;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.blocks.disk.FileDisk;
import io.sealift.blocks.disk.SegmentWriter;
import io.sealift.blocks.disk.VerifiedBlockBuffer;
import io.sealift.blocks.patch.DeltaBase;
import io.sealift.blocks.patch.PageHasher;
import io.sealift.blocks.patch.PatchBuffers;
import io.sealift.blocks.transfer.BlockReadRequest;
import io.sealift.blocks.transfer.ChannelSegmentSource;
import io.sealift.blocks.transfer.SealedChannel;
import io.sealift.blocks.transfer.SegmentOffer;
import io.sealift.blocks.transfer.SegmentReceiver;
import io.sealift.blocks.transfer.SegmentSender;
import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.api.MemoryCoordinator;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import io.sealift.model.digest.Hashes;
import io.sealift.protocol.message.BlockBitmap;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SegmentTransferHandshake;
import io.sealift.protocol.message.TransferMode;
import io.sealift.protocol.ticket.TicketRefusedException;
import io.sealift.protocol.ticket.TicketVerifier;
import io.sealift.protocol.ticket.TransferTicket;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.security.authority.CertificateAuthority;
import io.sealift.security.cipher.TransferCipher;
import io.sealift.security.tls.TlsCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.IntUnaryOperator;
import javax.net.ssl.SSLContext;

/**
 * The upload and download side of a region agent, with both of its ports. It keeps plain segments
 * in memory, accepts only the coordinator's tickets, and reports each segment to the engine.
 */
public final class FakeAgent implements AutoCloseable {
  /**
   * Answers the status for the n-th transfer of a segment, 0 for the normal answer; -1 breaks the
   * connection off.
   */
  public volatile IntUnaryOperator fault = n -> 0;

  /** Runs when an upload has named its blocks. */
  public volatile Start atStart = channel -> true;

  /** Whether uploads ask for a patch, whatever their mode is. */
  public volatile boolean alwaysWantsWindows;

  /** The first step of an upload. */
  @FunctionalInterface
  public interface Start {
    /** Returns false to break the connection off. */
    boolean goesOn(SealedChannel channel) throws FailureException;
  }

  public volatile String refusal = "refused on purpose";

  /** The first step of a download that uses forged bytes. All later steps use them too. */
  public enum Lie {
    LIST,
    HASHES,
    BLOCKS,
    /** Refuses the forged segments, as an honest agent with a damaged store does. */
    REFUSAL
  }

  private static final String ALTERED = coded(FailureCode.SOURCE_CORRUPT, "a block was altered");

  volatile Lie lie = Lie.LIST;

  /** Gets a snapshot's id and its bytes, and may change the bytes. */
  public volatile BiConsumer<String, byte[]> forger = (snapshotId, bytes) -> {};

  public final AtomicInteger requests = new AtomicInteger();
  public final AtomicInteger received = new AtomicInteger();
  private final AtomicInteger announced = new AtomicInteger();
  public final TestAgents.ControlPort port;

  private final MemoryCoordinator coordinator;
  private final Map<String, byte[]> segments = new ConcurrentHashMap<>();
  private final Map<String, Expected> expected = new ConcurrentHashMap<>();
  private final HttpsServer server;
  private final HttpServer blockPort;
  private final ExecutorService threads = Executors.newFixedThreadPool(4);

  public FakeAgent(MemoryCoordinator coordinator) {
    this.coordinator = coordinator;
    try {
      TlsCertificate own = CertificateAuthority.create("agent", Instant.now(), Duration.ofDays(1));
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(own.keyManagers().getKeyManagers(), null, null);
      server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      server.setHttpsConfigurator(new HttpsConfigurator(context));
      blockPort = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      port =
          new TestAgents.ControlPort(
              new Endpoint("127.0.0.1", server.getAddress().getPort()),
              Hashes.sha256Hex(own.certificate().getEncoded()));
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException("cannot start the agent", e);
    }
    server.setExecutor(threads);
    server.createContext("/v1/", this::control);
    server.start();
    blockPort.setExecutor(threads);
    blockPort.createContext("/v1/", this::carry);
    blockPort.createContext(BlockReadRequest.PREFIX, this::read);
    blockPort.start();
    coordinator.agentsListenAt(port);
  }

  /** The whole disk as the agent has it. */
  byte[] disk(String snapshotId) {
    SnapshotGeometry geometry = geometry(snapshotId);
    byte[] disk = new byte[Math.toIntExact(geometry.sizeBytes())];
    for (int segment = 0; segment < geometry.segmentCount(); segment++) {
      byte[] bytes = segments.getOrDefault(place(snapshotId, segment), new byte[0]);
      System.arraycopy(bytes, 0, disk, (int) geometry.segmentOffset(segment), bytes.length);
    }
    return disk;
  }

  /** Accepts an announcement, or returns the list of segments. */
  private void control(HttpExchange exchange) throws IOException {
    String[] steps = exchange.getRequestURI().getPath().split("/", -1);
    Optional<TransferTicket.OfUser> ticket =
        ticket(exchange).filter(signed -> signed.snapshotId().value().equals(steps[3]));
    boolean permitted = ticket.isPresent();
    if (!exchange.getRequestMethod().equals("POST") || !permitted) {
      try (exchange) {
        if (permitted) {
          list(exchange, steps[3]);
        } else {
          refuse(exchange, 401);
        }
      }
      return;
    }
    try (exchange) {
      SegmentTransferHandshake.Start start =
          StrictJson.mapper()
              .readValue(exchange.getRequestBody(), SegmentTransferHandshake.Start.class);

      String id = "transfer-" + announced.incrementAndGet();
      expected.put(
          "Sealift-Transfer " + id,
          new Expected(ticket.get(), start.key(), start.transfer().orElse(TransferMode.FULL)));
      Endpoint blocks = new Endpoint("127.0.0.1", blockPort.getAddress().getPort());
      json(
          exchange,
          StrictJson.mapper().writeValueAsString(new SegmentTransferHandshake.Ready(blocks, id)));
    }
  }

  private Optional<TransferTicket.OfUser> ticket(HttpExchange exchange) {
    TicketVerifier verifier = new TicketVerifier(SystemRuntime.INSTANCE.monotonic());
    verifier.trust(coordinator.ticketKey(), Duration.ZERO);
    String text = exchange.getRequestHeaders().getFirst("Authorization");
    try {
      return Optional.of(
          (TransferTicket.OfUser) verifier.verify(text.replace("Sealift-Ticket ", "")));
    } catch (TicketRefusedException e) {
      return Optional.empty();
    }
  }

  /** A transfer or a read session that was announced. */
  private record Expected(TransferTicket.OfUser ticket, String base64Key, TransferMode transfer) {
    byte[] key() {
      return Base64.getDecoder().decode(base64Key);
    }
  }

  private void read(HttpExchange exchange) throws IOException {
    BlockReadRequest request =
        BlockReadRequest.parse(
                exchange.getRequestURI().getPath(),
                exchange.getRequestHeaders().getFirst(BlockBitmap.HEADER))
            .orElseThrow();
    Expected session =
        Objects.requireNonNull(expected.get("Sealift-Transfer " + request.sessionId()));
    TransferCipher cipher = TransferCipher.ofAgent(request.responseKey(session.key()));
    try (exchange;
        SealedChannel channel =
            new SealedChannel(
                SystemRuntime.INSTANCE, new ExchangeWire(exchange), cipher, StopSignal.NONE)) {
      exchange.sendResponseHeaders(200, 0);
      String snapshotId = session.ticket().snapshotId().value();
      if (lie == Lie.REFUSAL && isForged(snapshotId, request.segment())) {
        channel.refuse(422, ALTERED);
        return;
      }
      try {
        request.respond(served(snapshotId), channel, session.transfer(), bytes -> {});
      } catch (FailureException e) {
        // The forged disk lacks a block.
        channel.refuse(422, coded(FailureCode.DIGEST_MISMATCH, "no such block"));
      }
    } catch (FailureException e) {
      throw new IOException(e);
    }
  }

  private boolean isForged(String snapshotId, int segment) {
    byte[] forged = disk(snapshotId);
    forger.accept(snapshotId, forged);
    int at = Arrays.mismatch(forged, disk(snapshotId));
    return at >= 0 && at / geometry(snapshotId).segmentSizeBytes() == segment;
  }

  private Disk served(String snapshotId) {
    return new ForgedDisk(open(snapshotId, Lie.HASHES), open(snapshotId, Lie.BLOCKS));
  }

  /** Runs an announced transfer at the block port. */
  private void carry(HttpExchange exchange) throws IOException {
    String[] steps = exchange.getRequestURI().getPath().split("/", -1);
    Expected announcement =
        Objects.requireNonNull(
            expected.remove(exchange.getRequestHeaders().getFirst("Authorization")));
    try (exchange;
        SealedChannel channel =
            new SealedChannel(
                SystemRuntime.INSTANCE,
                new ExchangeWire(exchange),
                TransferCipher.ofAgent(announcement.key()),
                StopSignal.NONE)) {
      if (steps[2].equals("links")
          && announcement.ticket() instanceof TransferTicket.Upload ticket) {
        // Like an agent that must check the older version first, it links nothing in advance.
        exchange.sendResponseHeaders(200, 0);
        SegmentOffer offer = new SegmentOffer(channel);
        var _ = offer.receive(ticket.geometry());
        offer.answer(new BitSet());
        return;
      }
      int status = fault.applyAsInt(requests.incrementAndGet());
      if (status < 0) {
        return;
      }
      exchange.sendResponseHeaders(200, 0);
      int segment = Integer.parseInt(steps[4]);
      if (status > 0) {
        channel.refuse(status, refusal);
      } else if (announcement.ticket() instanceof TransferTicket.Upload ticket) {
        try {
          ChannelSegmentSource source =
              new ChannelSegmentSource(channel, ticket.geometry(), segment, received::addAndGet);
          if (atStart.goesOn(channel)) {
            upload(source, announcement.transfer(), ticket, segment);
          } else {
            exchange.getResponseBody().close();
          }
        } catch (FailureException e) {
          channel.refuse(422, coded(e.code(), String.valueOf(e.getMessage())));
          exchange.getRequestBody().readAllBytes();
        }
      } else {
        Disk disk = served(steps[3]);
        if (lie == Lie.REFUSAL && isForged(steps[3], segment)) {
          channel.refuse(422, ALTERED);
          return;
        }
        var _ =
            new SegmentSender(disk, disk.hashes(segment), Optional.empty())
                .serve(channel, announcement.transfer(), bytes -> {});
      }
    } catch (FailureException e) {
      throw new IOException(e);
    }
  }

  private Disk open(String snapshotId, Lie step) {
    byte[] bytes = disk(snapshotId);
    if (step.compareTo(lie) >= 0) {
      forger.accept(snapshotId, bytes);
    }
    return open(snapshotId, bytes);
  }

  private Disk open(String snapshotId, byte[] bytes) {
    return new FileDisk(
        new FileDisk.SparseFile() {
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

  private void upload(
      ChannelSegmentSource source, TransferMode transfer, TransferTicket.Upload ticket, int segment)
      throws FailureException {
    String snapshotId = ticket.snapshotId().value();
    String older = ticket.base().map(SnapshotId::value).orElse("");
    SnapshotGeometry geometry = ticket.geometry();

    byte[] plain = new byte[Math.toIntExact(geometry.segmentLength(segment))];
    SegmentWriter writer =
        block ->
            System.arraycopy(
                block.plain(),
                0,
                plain,
                block.number() * geometry.blockSizeBytes(),
                block.length());
    try (DeltaBase base =
            older.isEmpty() || transfer == TransferMode.FULL
                ? DeltaBase.none()
                : DeltaBase.open(SystemRuntime.INSTANCE, () -> open(older, disk(older)), geometry);
        VerifiedBlockBuffer buffer = new VerifiedBlockBuffer(geometry.blockSizeBytes())) {
      SegmentReceiver receiver =
          new SegmentReceiver(
              SystemRuntime.INSTANCE, source.hashes(), writer, buffer, StopSignal.NONE);
      receiver.reuseLocalBlocks(base);
      // It measures nothing, because a busy machine must not look like a slow link.
      if ((transfer == TransferMode.COMPACT || alwaysWantsWindows)
          && !receiver.missing().isEmpty()) {
        source.receivePatch(
            receiver,
            base,
            PageHasher.of(ticket.snapshotId()),
            new PatchBuffers()::lend,
            StopSignal.NONE);
      }
      receiver.fetch(receiver.missing(), source);
    }
    AttemptId attempt = new AttemptId("a-" + requests.get());
    segments.putIfAbsent(place(snapshotId, segment), plain);
    try (Disk disk = open(snapshotId, disk(snapshotId))) {
      long bytes = disk.dataBlocks(segment).bytes();
      SegmentReceipt receipt =
          new SegmentReceipt(segment, attempt, 1, bytes, bytes, "ab".repeat(32));
      coordinator
          .engine()
          .report(
              new ReportMessage.SegmentSealed(
                  ticket.head(), attempt, new AgentId("agent"), ticket.snapshotId(), receipt));
    }
    source.sendDone(attempt.value().getBytes(StandardCharsets.US_ASCII));
  }

  private static void json(HttpExchange exchange, String text) throws IOException {
    exchange.sendResponseHeaders(200, text.length());
    exchange.getResponseBody().write(text.getBytes(StandardCharsets.US_ASCII));
  }

  private void list(HttpExchange exchange, String snapshotId) throws IOException {
    try (Disk disk = open(snapshotId, Lie.LIST)) {
      List<DiskHashes.Segment> all = new ArrayList<>();
      for (int segment = 0; segment < disk.geometry().segmentCount(); segment++) {
        all.add(DiskHashes.Segment.of(disk.hashes(segment)));
      }
      String list =
          Base64.getEncoder().encodeToString(new DiskHashes(disk.geometry(), all).encode());
      json(
          exchange,
          StrictJson.mapper().writeValueAsString(new SegmentTransferHandshake.SegmentList(list)));
    } catch (FailureException e) {
      throw new IOException(e);
    }
  }

  /** The digest is the key, so that this agent also has the copies of a snapshot. */
  private String place(String snapshotId, int segment) {
    return coordinator.engine().snapshot(new SnapshotId(snapshotId)).digest() + "/" + segment;
  }

  private SnapshotGeometry geometry(String snapshotId) {
    return coordinator.engine().snapshot(new SnapshotId(snapshotId)).geometry();
  }

  @Override
  public void close() {
    server.stop(0);
    blockPort.stop(0);
    threads.shutdownNow();
  }

  /** The body of a refusal with a failure code, as a real agent writes it. */
  private static String coded(FailureCode code, String message) {
    return StrictJson.text(Map.of("code", code, "message", message));
  }
}
