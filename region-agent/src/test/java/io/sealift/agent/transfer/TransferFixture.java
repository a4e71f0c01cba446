package io.sealift.agent.transfer;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.agent.rate.SendRateLimiter;
import io.sealift.agent.server.AgentHttpServer;
import io.sealift.agent.server.block.BlockPortContent;
import io.sealift.agent.server.block.BlockServer;
import io.sealift.agent.snapshot.SegmentPart;
import io.sealift.agent.store.SegmentStore;
import io.sealift.agent.store.StoreLayout;
import io.sealift.agent.store.file.FileStore;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.StoreId;
import io.sealift.model.release.ProgramRelease;
import io.sealift.net.dial.AgentDialers;
import io.sealift.net.http.BlockConnection;
import io.sealift.net.http.ByteRange;
import io.sealift.net.server.KnownClientAddresses;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.AgentRegistry;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.KeyProtection;
import io.sealift.protocol.message.SegmentFileName;
import io.sealift.protocol.message.StoreIdentity;
import io.sealift.protocol.message.StoreStatus;
import io.sealift.protocol.ticket.TicketSigner;
import io.sealift.protocol.ticket.TicketVerifier;
import io.sealift.protocol.ticket.TransferTicket;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.telemetry.MetricNames;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A block server of region north with one committed segment, and a puller in region south. */
final class TransferFixture implements AutoCloseable {
  static final RegionId NORTH = new RegionId("north");
  static final RegionId SOUTH = new RegionId("south");
  static final QualifiedAgentId PULLER = new QualifiedAgentId(SOUTH, new AgentId("puller"));
  static final SnapshotId SNAPSHOT = new SnapshotId("s-1");
  static final int SEGMENT = 2;
  static final String PATH = "/v1/segments/s-1/2";

  private static final int CONTENT_LENGTH = 3_000_000;
  final Clock clock = Clock.systemUTC();

  /** The steady time of the server. */
  volatile Instant now = clock.instant();

  final Vertx vertx = AgentHttpServer.newVertx(KnownClientAddresses.inMemory());
  final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  final TicketSigner signer = new TicketSigner("k1", SystemRuntime.INSTANCE.monotonic());
  final TicketVerifier verifier = new TicketVerifier(SystemRuntime.INSTANCE.monotonic());
  final AgentRegistry agents = new AgentRegistry();
  final AgentSigner puller = new AgentSigner(new AgentId("puller"), verifier);
  final AgentSigner sourceSigner = new AgentSigner(new AgentId("source"), verifier);
  final AgentRegistered source;
  final byte[] content = new byte[CONTENT_LENGTH];
  final BlockServer server;

  /** The time of the send limit. Each reading advances it by {@link #nanosPerReading}. */
  final AtomicLong limitNanos = new AtomicLong();

  volatile long nanosPerReading;
  final SendRateLimiter sendLimit =
      new SendRateLimiter(() -> limitNanos.addAndGet(nanosPerReading));
  final Endpoint endpoint;
  final BlockClient client;

  TransferFixture(Path temporary) throws Exception {
    new SplittableRandom(7).nextBytes(content);
    SegmentStore store = new FileStore(temporary, 0);
    SegmentFileName file = new SegmentFileName(SEGMENT, new AttemptId("a-1"));
    store.prepare(SNAPSHOT);
    Path path = temporary.resolve("snapshots/%s/%s".formatted(SNAPSHOT, StoreLayout.nameOf(file)));
    Files.write(path, content);
    verifier.trust(signer.announcement(), Duration.ZERO);
    register("puller", SOUTH, puller);
    BlockPortContent.CommittedSegments segments =
        (snapshot, segment, range) ->
            snapshot.equals(SNAPSHOT) && segment == SEGMENT
                ? Optional.of(new SegmentPart(store.open(snapshot, file), 0))
                : Optional.empty();
    server =
        new BlockServer(
            SystemRuntime.INSTANCE,
            vertx,
            new TicketAuthorizer(
                NORTH, verifier, new AgentAuthenticator(agents, verifier, () -> now), sourceSigner),
            new BlockPortContent(
                segments,
                (ticket, kind, segment) -> CompletableFuture.completedFuture(path),
                (ticket, segment, block) -> {},
                1 << 20,
                sendLimit),
            request -> false,
            meters);
    int port =
        server
            .listen("127.0.0.1", 0)
            .toCompletionStage()
            .toCompletableFuture()
            .get(10, TimeUnit.SECONDS);
    endpoint = new Endpoint("127.0.0.1", port);
    source = sourceAt(endpoint);
    client = client(puller);
  }

  void register(String agentId, RegionId region, AgentSigner agentSigner) {
    agents.recordRegistration(
        registration(agentId, region, agentSigner, new Endpoint("127.0.0.1", 1)), now);
  }

  /** The source, as reached through a proxy. */
  AgentRegistered sourceAt(Endpoint at) {
    return registration("source", NORTH, sourceSigner, at);
  }

  AgentRegistered registration(
      String agentId, RegionId region, AgentSigner agentSigner, Endpoint at) {
    return new AgentRegistered(
        new AgentId(agentId),
        region,
        new StoreIdentity(new StoreId("st-1"), Optional.empty()),
        ProgramRelease.CURRENT,
        at,
        at,
        Optional.empty(),
        "00",
        "",
        agentSigner.publicKey(),
        1,
        1,
        false,
        1,
        1,
        "",
        1,
        StoreStatus.directory("/store"),
        KeyProtection.DEFAULT,
        clock.instant(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  BlockClient client(AgentSigner agentSigner) {
    return new BlockClient(
        BlockConnection::open,
        agentSigner,
        new BlockConnection.Timeouts(Duration.ofSeconds(2), Duration.ofSeconds(2)),
        meters,
        AgentDialers::of);
  }

  String ticket() {
    return signer.sign(pull(NORTH, SOUTH, SNAPSHOT, clock.instant().plusSeconds(60)));
  }

  static TransferTicket.Pull pull(
      RegionId region, RegionId target, SnapshotId snapshot, Instant expires) {
    return new TransferTicket.Pull(
        new CopyJobId("j-1"),
        region,
        target,
        snapshot,
        SEGMENT,
        SEGMENT + 1,
        Optional.empty(),
        expires,
        false);
  }

  static BlockClient.RangeRequest wanted(long firstByte, String ticket) {
    return new BlockClient.RangeRequest(
        PATH, List.of(new ByteRange(firstByte, CONTENT_LENGTH)), ticket);
  }

  double bytes(String path) {
    return meters.counter(MetricNames.BYTES, "path", path).count();
  }

  @Override
  public void close() {
    client.close();
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }
}
