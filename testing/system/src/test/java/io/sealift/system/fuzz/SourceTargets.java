package io.sealift.system.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.envelope.EnvelopeException;
import io.sealift.agent.envelope.FuzzedEnvelopes;
import io.sealift.agent.envelope.TamperedBlockException;
import io.sealift.agent.grant.FuzzedSource;
import io.sealift.agent.transfer.AgentAuthenticator;
import io.sealift.agent.transfer.AgentSigner;
import io.sealift.agent.transfer.BlockPortUrlPath;
import io.sealift.agent.transfer.FingerprintReply;
import io.sealift.agent.transfer.SignedRequestFields;
import io.sealift.coordinator.TestAgents;
import io.sealift.model.AgentId;
import io.sealift.model.FailureException;
import io.sealift.model.RegionId;
import io.sealift.model.StopSignal;
import io.sealift.net.http.BlockConnection;
import io.sealift.net.http.ByteRange;
import io.sealift.net.http.ResponseHead;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.AgentRegistry;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.ticket.TicketRefusedException;
import io.sealift.protocol.ticket.TicketSigner;
import io.sealift.protocol.ticket.TicketVerifier;
import io.sealift.protocol.ticket.TransferTicket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The calls between agents, and the files of a source. */
final class SourceTargets {
  private static final RegionId NORTH = new RegionId("north");
  private static final InstantSource CLOCK = InstantSource.fixed(Instant.EPOCH);
  private static final TicketSigner COORDINATOR = new TicketSigner("c-1", CLOCK);
  private static final TransferTicket TICKET =
      new TransferTicket.TryKey(NORTH, "ab", Instant.EPOCH);
  private static final SignedRequestFields CALL =
      new SignedRequestFields("GET", "/v1/grants", COORDINATOR.sign(TICKET));
  private static final TicketVerifier TICKETS = new TicketVerifier(CLOCK);
  private static final AgentSigner CALLER = new AgentSigner(new AgentId("agent-1"), TICKETS);
  private static final AgentRegistry AGENTS = new AgentRegistry();

  static {
    TICKETS.trust(COORDINATOR.announcement(), Duration.ZERO);
    AGENTS.recordRegistration(
        TestAgents.agent("agent-1", NORTH, 1, 1, Instant.EPOCH)
            .withSigningPublicKey(CALLER.publicKey()),
        Instant.EPOCH);
  }

  private SourceTargets() {}

  static List<FuzzTarget> all() {
    return Stream.concat(calls().stream(), answers().stream()).toList();
  }

  private static List<FuzzTarget> calls() {
    return List.of(
        FuzzTarget.of(
            "ticket",
            Seeds.texts(CALL.ticket()),
            input -> assertThat(TICKETS.verify(Seeds.text(input))).isEqualTo(TICKET),
            TicketRefusedException.class),
        FuzzTarget.of(
            "signed-call",
            Seeds.texts(CALLER.header(CALL)),
            SourceTargets::caller,
            TicketRefusedException.class),
        FuzzTarget.of(
            "block-path",
            Seeds.texts("/v1/segments/s-1/0", "/v1/surveyed-patches/s-1/7", "/v1/checks/s-1/2/3"),
            input -> BlockPortUrlPath.parse(Seeds.text(input))),
        FuzzTarget.of("byte-range", Seeds.texts("bytes=0-99"), SourceTargets::range),
        FuzzTarget.of(
            "survey-reply",
            () -> List.of(new byte[70]),
            input -> assertThat(FingerprintReply.decode(input).encode()).isEqualTo(input),
            MessageFormatException.class));
  }

  private static List<FuzzTarget> answers() {
    return List.of(
        FuzzTarget.of(
            "grant",
            () -> List.of(FuzzedSource.validGrant()),
            input -> FuzzedSource.grant(Seeds.text(input)),
            FailureException.class),
        FuzzTarget.of(
            "survey-question",
            Seeds.json("{'question':'AAAA'}"),
            input -> FuzzedSource.question(Seeds.text(input)),
            FailureException.class),
        FuzzTarget.of(
            "source-refusal",
            Seeds.json("{'code':'KEY_DISABLED','message':'no'}"),
            input -> FuzzedSource.refusal(Seeds.text(input))),
        FuzzTarget.of(
            "manifest",
            () ->
                List.of(
                    Seeds.bytes(Seeds.goldenFile("manifest.v2.json")),
                    Seeds.bytes(Seeds.goldenFile("manifest.v2-linked.json"))),
            FuzzedEnvelopes::manifest,
            EnvelopeException.class),
        FuzzTarget.of(
            "segment-file",
            () ->
                List.of(
                    goldenBytes("segment.v2.hex"),
                    goldenBytes("segment.v3.hex"),
                    goldenBytes("overlay.v3.hex", "segment.v3.hex")),
            FuzzedEnvelopes::segment,
            EnvelopeException.class,
            TamperedBlockException.class),
        FuzzTarget.of(
            "segment-table",
            () -> List.of(FuzzedEnvelopes.validSegmentTable()),
            FuzzedEnvelopes::segmentTable,
            EnvelopeException.class),
        FuzzTarget.of(
            "overlay-table",
            () -> List.of(FuzzedEnvelopes.validOverlayTable()),
            FuzzedEnvelopes::overlayTable,
            EnvelopeException.class),
        FuzzTarget.of(
            "patch-table",
            () -> List.of(FuzzedEnvelopes.validPatchTable()),
            FuzzedEnvelopes::patchTable,
            EnvelopeException.class),
        FuzzTarget.of(
            "http-response",
            Seeds.texts(
                lines("HTTP/1.1 206 Partial|Content-Length: 4|Content-Range: bytes 0-3/9||abcd"),
                lines("HTTP/1.1 200 OK|Transfer-Encoding: chunked||1|a|3|bcd|0||")),
            SourceTargets::response,
            FailureException.class));
  }

  private static AgentMessage caller(byte[] input) throws TicketRefusedException {
    return new AgentAuthenticator(AGENTS, TICKETS, CLOCK)
        .authenticate(Seeds.text(input), CALL, NORTH);
  }

  private static Optional<ByteRange> range(byte[] input) {
    Optional<ByteRange> range = ByteRange.parse(Seeds.text(input));
    range.ifPresent(parsed -> assertThat(ByteRange.parse(parsed.toString())).contains(parsed));
    return range;
  }

  private static String lines(String text) {
    return text.replace("|", "\r\n");
  }

  /** Reads a head and four bytes of the body from a real socket. */
  private static ResponseHead response(byte[] input) throws IOException, FailureException {
    try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        BlockConnection connection =
            BlockConnection.open(
                Endpoint.of(port.getInetAddress().getHostAddress(), port.getLocalPort()),
                BlockConnection.Timeouts.DEFAULT,
                StopSignal.NONE);
        Socket source = port.accept()) {
      // A reset leaves no socket in TIME_WAIT, so a long run does not use up the ports.
      source.setSoLinger(true, 0);
      source.getOutputStream().write(input);
      source.shutdownOutput();
      ResponseHead head = connection.readHead(StopSignal.NONE);
      connection.readFully(ByteBuffer.allocate(4), StopSignal.NONE);
      if (head.contentLength() == ResponseHead.CHUNKED) {
        connection.endChunks(StopSignal.NONE);
      } else {
        assertThat(head.contentLength()).isGreaterThanOrEqualTo(4);
      }
      return head;
    }
  }

  private static byte[] goldenBytes(String... hexFiles) throws IOException {
    StringBuilder hex = new StringBuilder();
    for (String name : hexFiles) {
      hex.append(Seeds.goldenFile(name).replaceAll("\\s", ""));
    }
    return HexFormat.of().parseHex(hex);
  }
}
