package io.sealift.agent.transfer;

import static io.sealift.agent.transfer.TransferFixture.NORTH;
import static io.sealift.agent.transfer.TransferFixture.SNAPSHOT;
import static io.sealift.agent.transfer.TransferFixture.SOUTH;
import static io.sealift.agent.transfer.TransferFixture.pull;
import static io.sealift.agent.transfer.TransferFixture.wanted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.model.AgentId;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import io.sealift.net.dial.AgentDialers;
import io.sealift.net.http.BlockConnection;
import io.sealift.net.http.ByteRange;
import io.sealift.protocol.ticket.TicketSigner;
import io.sealift.protocol.ticket.TicketVerifier;
import io.sealift.protocol.ticket.TransferTicket;
import io.sealift.runtime.schedule.SystemRuntime;
import io.vertx.core.Future;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What a receiver of blocks may rely on, whichever kind of memory it reads them into: the two paths
 * through the kernel differ.
 */
abstract class BlockReceiverContract {
  @TempDir Path directory;
  private TransferFixture fixture;

  /** Memory of the receiver's kind. */
  abstract ByteBuffer memory(int length);

  @BeforeEach
  void start() throws Exception {
    fixture = new TransferFixture(directory);
  }

  @AfterEach
  void stop() {
    fixture.close();
  }

  @Test
  void aSegmentArrivesByteForByteAndLeavesBySendfile() throws Exception {
    assertThat(pullAll(0, StopSignal.NONE)).isEqualTo(fixture.content);
    SentBytes.await(fixture.meters, fixture.content.length);
    assertThat(fixture.bytes("user-copy")).isGreaterThanOrEqualTo(fixture.content.length);
  }

  @Test
  void aPullMayStartAtAnyByte() throws Exception {
    byte[] tail = Arrays.copyOfRange(fixture.content, 1_000_001, fixture.content.length);
    assertThat(pullAll(1_000_001, StopSignal.NONE)).isEqualTo(tail);
  }

  @Test
  void severalPartsArriveOneAfterTheOtherOnOneConnection() throws Exception {
    List<ByteRange> parts =
        List.of(new ByteRange(10, 20), new ByteRange(20, 21), new ByteRange(500_000, 1_500_000));
    try (FaultProxy proxy = new FaultProxy(fixture.endpoint, FaultProxy.Fault.CUT, 0, 0)) {
      for (int i = 0; i < 2; i++) {
        BlockClient.RangeRequest pull =
            new BlockClient.RangeRequest(TransferFixture.PATH, parts, fixture.ticket());
        try (SegmentResponseBody body =
            fixture.client.pull(fixture.sourceAt(proxy.endpoint()), pull, StopSignal.NONE)) {
          for (ByteRange part : parts) {
            assertThat(body.isAt(part.first())).isTrue();
            ByteBuffer received = memory((int) part.length());
            body.readFully(received);
            assertThat(received.flip())
                .isEqualTo(
                    ByteBuffer.wrap(fixture.content, (int) part.first(), (int) part.length()));
          }
        }
      }
      assertThat(proxy.connections()).isEqualTo(1);
    }
  }

  @Test
  void aPartThatEndsAfterTheFileIsRefused() {
    ByteRange tooLong = new ByteRange(0, fixture.content.length + 1);
    assertThatThrownBy(() ->
            fixture.client.pull(
                fixture.source,
                new BlockClient.RangeRequest(
                    TransferFixture.PATH, List.of(tooLong), fixture.ticket()),
                StopSignal.NONE))
        .hasMessageContaining("range ends after the segment's end");
  }

  @Test
  void aConnectionServesSeveralPulls() throws Exception {
    try (FaultProxy proxy = new FaultProxy(fixture.endpoint, FaultProxy.Fault.CUT, 0, 0)) {
      for (int i = 0; i < 3; i++) {
        try (SegmentResponseBody body =
            fixture.client.pull(
                fixture.sourceAt(proxy.endpoint()), wanted(0, fixture.ticket()), StopSignal.NONE)) {
          body.readFully(memory(fixture.content.length));
        }
      }
      assertThat(proxy.connections()).isEqualTo(1);
    }
  }

  @Test
  void anExpiredTicketIsRefused() {
    refused(
        pullWith(fixture.signer.sign(pull(NORTH, SOUTH, SNAPSHOT, Instant.now().minusSeconds(1)))),
        "ticket has expired");
  }

  @Test
  void aForgedTicketIsRefused() {
    TransferTicket wanted = pull(NORTH, SOUTH, SNAPSHOT, Instant.now().plusSeconds(60));
    String trustedKey = fixture.signer.sign(wanted).split("\\.", -1)[0];
    String ofAnotherKey = new TicketSigner("k1", SystemRuntime.INSTANCE.monotonic()).sign(wanted);
    refused(pullWith(ofAnotherKey), "ticket is signed by an unknown key");
    refused(
        pullWith(trustedKey + ofAnotherKey.substring(ofAnotherKey.indexOf('.'))),
        "ticket's signature does not match");
  }

  @Test
  void aTicketOfAnotherRegionsStoreIsRefused() {
    refused(
        pullWith(fixture.signer.sign(pull(SOUTH, SOUTH, SNAPSHOT, Instant.now().plusSeconds(60)))),
        "ticket is for something else");
  }

  @Test
  void aTicketOfAnotherSnapshotIsRefused() {
    SnapshotId other = new SnapshotId("s-other");
    refused(
        pullWith(fixture.signer.sign(pull(NORTH, SOUTH, other, Instant.now().plusSeconds(60)))),
        "ticket is for something else");
  }

  @Test
  void aTicketForTheAgentsOfAnotherRegionIsRefused() {
    refused(
        pullWith(fixture.signer.sign(pull(NORTH, NORTH, SNAPSHOT, Instant.now().plusSeconds(60)))),
        "agent puller is not registered in region north");
  }

  @Test
  void anyAgentOfTheTicketsRegionIsServed() throws Exception {
    AgentSigner colleague = new AgentSigner(new AgentId("colleague"), fixture.verifier);
    fixture.register("colleague", SOUTH, colleague);

    fixture
        .client(colleague)
        .pull(fixture.source, wanted(0, fixture.ticket()), StopSignal.NONE)
        .close();
  }

  @Test
  void anAgentThatIsNotRegisteredIsRefused() {
    AgentId name = new AgentId("stranger");
    BlockClient stranger = fixture.client(new AgentSigner(name, fixture.verifier));
    refused(
        () -> stranger.pull(fixture.source, wanted(0, fixture.ticket()), StopSignal.NONE),
        "agent stranger is not registered in region south");
  }

  @Test
  void anAgentThatIsSilentForLongerThanAnyTicketIsRefusedUntilItIsHeardAgain() throws Exception {
    fixture.now = fixture.now.plus(TicketVerifier.MAX_VALIDITY);
    fixture.client.pull(fixture.source, wanted(0, fixture.ticket()), StopSignal.NONE).close();

    fixture.now = fixture.now.plusSeconds(1);
    refused(
        pullWith(fixture.ticket()),
        "agent puller of region south has not been heard for over 60 minutes");

    fixture.register("puller", SOUTH, fixture.puller);
    fixture.client.pull(fixture.source, wanted(0, fixture.ticket()), StopSignal.NONE).close();
  }

  @Test
  void anAgentCannotSignAsAnother() {
    BlockClient impostor = fixture.client(new AgentSigner(new AgentId("puller"), fixture.verifier));
    refused(
        () -> impostor.pull(fixture.source, wanted(0, fixture.ticket()), StopSignal.NONE),
        "agent signature does not match");
  }

  @Test
  void aSegmentThatIsNotCommittedIsGone() {
    String ticket =
        fixture.signer.sign(
            pull(NORTH, SOUTH, new SnapshotId("s-2"), Instant.now().plusSeconds(60)));
    assertThatThrownBy(() ->
            fixture.client.pull(
                fixture.source,
                new BlockClient.RangeRequest(
                    "/v1/segments/s-2/2", List.of(new ByteRange(0, 1)), ticket),
                StopSignal.NONE))
        .isInstanceOfSatisfying(
            FailureException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.SOURCE_GONE));
  }

  @Test
  void aDrainingServerIsUnreachable() {
    fixture.server.drain(Duration.ofMinutes(1));
    assertThatThrownBy(() -> pullAll(0, StopSignal.NONE))
        .isInstanceOfSatisfying(
            FailureException.class,
            e -> assertThat(e.code()).isEqualTo(FailureCode.SOURCE_UNREACHABLE));
  }

  @Test
  void aDrainingServerSendsWhatItHasBegunToItsEnd() throws Exception {
    ByteBuffer received = memory(fixture.content.length);
    Future<Void> drained;
    try (SegmentResponseBody body =
        fixture.client.pull(fixture.source, wanted(0, fixture.ticket()), StopSignal.NONE)) {
      drained = fixture.server.drain(Duration.ofMinutes(1));
      body.readFully(received);
    }
    assertThat(received.flip()).isEqualTo(ByteBuffer.wrap(fixture.content));
    drained.await(10, TimeUnit.SECONDS);
  }

  @Test
  void aTruncatedAnswerIsUnreachable() throws Exception {
    try (FaultProxy proxy = new FaultProxy(fixture.endpoint, FaultProxy.Fault.CUT, 100_000, 1);
        SegmentResponseBody body =
            fixture.client.pull(
                fixture.sourceAt(proxy.endpoint()), wanted(0, fixture.ticket()), StopSignal.NONE)) {
      assertThatThrownBy(() -> body.readFully(memory(fixture.content.length)))
          .isInstanceOfSatisfying(
              FailureException.class,
              e -> assertThat(e.code()).isEqualTo(FailureCode.SOURCE_UNREACHABLE));
    }
  }

  @Test
  void aStalledSourceTimesOut() throws Exception {
    try (FaultProxy proxy = new FaultProxy(fixture.endpoint, FaultProxy.Fault.STALL, 100_000, 1);
        SegmentResponseBody body =
            fixture.client.pull(
                fixture.sourceAt(proxy.endpoint()), wanted(0, fixture.ticket()), StopSignal.NONE)) {
      assertThatThrownBy(() -> body.readFully(memory(fixture.content.length)))
          .hasMessageContaining("no byte came for 2 s");
    }
  }

  @Test
  void aStopEndsAReadWithinASecondWhileTheSourceStalls() throws Exception {
    AtomicBoolean cancelled = new AtomicBoolean();
    StopSignal stop =
        () -> {
          if (cancelled.get()) {
            throw new FailureException(FailureCode.CANCELLED, "cancelled");
          }
        };
    BlockClient patient =
        new BlockClient(
            BlockConnection::open,
            fixture.puller,
            BlockConnection.Timeouts.DEFAULT,
            fixture.meters,
            AgentDialers::of);
    try (FaultProxy proxy = new FaultProxy(fixture.endpoint, FaultProxy.Fault.STALL, 100_000, 1);
        SegmentResponseBody body =
            patient.pull(fixture.sourceAt(proxy.endpoint()), wanted(0, fixture.ticket()), stop)) {
      CompletableFuture<Long> stoppedAt =
          CompletableFuture.supplyAsync(
              () -> {
                assertThatThrownBy(() -> body.readFully(memory(fixture.content.length)))
                    .hasMessage("cancelled");
                return System.nanoTime();
              },
              task -> new Thread(task).start());
      assertThat(proxy.stalled().await(5, TimeUnit.SECONDS)).isTrue();
      long cancelledAt = System.nanoTime();
      cancelled.set(true);
      long waited = stoppedAt.get(5, TimeUnit.SECONDS) - cancelledAt;
      assertThat(Duration.ofNanos(waited)).isLessThan(Duration.ofSeconds(1));
    }
  }

  @Test
  void aSourceThatIsNotThereIsUnreachable() throws Exception {
    FaultProxy proxy = new FaultProxy(fixture.endpoint, FaultProxy.Fault.CUT, 0, 0);
    proxy.close();
    assertThatThrownBy(() ->
            fixture.client.pull(
                fixture.sourceAt(proxy.endpoint()), wanted(0, fixture.ticket()), StopSignal.NONE))
        .isInstanceOfSatisfying(
            FailureException.class,
            e -> assertThat(e.code()).isEqualTo(FailureCode.SOURCE_UNREACHABLE));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET /v1/segments/s-1/2/../3 HTTP/1.1\r\nHost: x\r\n\r\n",
        "GET /v1/segments/s-1%2f2/2 HTTP/1.1\r\nHost: x\r\n\r\n",
        "GET /v1/segments/../../etc/passwd HTTP/1.1\r\nHost: x\r\n\r\n",
        "POST /v1/segments/s-1/2 HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n\r\n",
        "GET /v1/segments/s-1/2 HTTP/1.1\r\nHost: x\r\nAuthorization: Basic eDp5\r\n\r\n",
      })
  void aRequestThatIsNoPullGetsNoBytes(String request) throws Exception {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), fixture.endpoint.port())) {
      socket.setSoTimeout(5000);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      byte[] start = socket.getInputStream().readNBytes(10);
      assertThat(new String(start, StandardCharsets.US_ASCII)).startsWith("HTTP/1.1 4");
    }
  }

  private ThrowingCallable pullWith(String ticket) {
    return () -> fixture.client.pull(fixture.source, wanted(0, ticket), StopSignal.NONE);
  }

  private static void refused(ThrowingCallable call, String reason) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            FailureException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.TICKET_REFUSED))
        .hasMessageEndingWith(reason);
  }

  private byte[] pullAll(long firstByte, StopSignal stop) throws FailureException {
    try (SegmentResponseBody body =
        fixture.client.pull(fixture.source, wanted(firstByte, fixture.ticket()), stop)) {
      ByteBuffer bytes = memory((int) (body.fileLength() - firstByte));
      body.readFully(bytes);
      byte[] received = new byte[bytes.flip().remaining()];
      bytes.get(received);
      return received;
    }
  }
}
