package io.sealift.agent.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.StopSignal;
import io.sealift.net.http.ByteRange;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests for patches and checks, from agents that are slow or hostile. */
class PatchRequestTest {
  private static final String PATCH = "/v1/patches/s-1/2";

  @TempDir Path directory;
  private TransferFixture fixture;

  @BeforeEach
  void start() throws Exception {
    fixture = new TransferFixture(directory);
  }

  @AfterEach
  void stop() {
    fixture.close();
  }

  /** The patch is larger than the memory that the port has for answers. */
  @Test
  void aPatchLeavesBySendfileSoSlowReadersTakeNoMemory() throws Exception {
    ByteRange all = new ByteRange(0, fixture.content.length);
    BlockClient.RangeRequest pull =
        new BlockClient.RangeRequest(PATCH, List.of(all), fixture.ticket());
    try (SegmentResponseBody slow = fixture.client.pull(fixture.source, pull, StopSignal.NONE);
        SegmentResponseBody fast = fixture.client.pull(fixture.source, pull, StopSignal.NONE)) {
      for (SegmentResponseBody body : List.of(fast, slow)) {
        ByteBuffer received = ByteBuffer.allocate(fixture.content.length);
        body.readFully(received);
        assertThat(received.array()).isEqualTo(fixture.content);
      }
    }

    SentBytes.await(fixture.meters, 2 * all.length());
  }

  /** An attacker repeats a request, and asks for work that the agent has not ordered. */
  @ParameterizedTest
  @ValueSource(strings = {PATCH, "/v1/surveyed-patches/s-1/2", "/v1/checks/s-1/2/0"})
  void anAgentSignsTheFileThatItAsksFor(String path) throws Exception {
    assertThat(answer(path, path)).isEqualTo("HTTP/1.1 206");
    assertThat(answer(path, TransferFixture.PATH)).isEqualTo("HTTP/1.1 401");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/v1/patches/s-2/2",
        "/v1/patches/s-1/3",
        "/v1/surveyed-patches/s-1/1",
        "/v1/checks/s-1/3/0"
      })
  void aTicketServesOnlyItsSegments(String path) throws Exception {
    assertThat(answer(path, path)).isEqualTo("HTTP/1.1 401");
  }

  private String answer(String path, String signedPath) throws Exception {
    String ticket = fixture.ticket();
    String signature = fixture.puller.header(new SignedRequestFields("GET", signedPath, ticket));
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), fixture.endpoint.port())) {
      socket.setSoTimeout(10_000);
      String request =
          "GET %s HTTP/1.1\r\nHost: x\r\nAuthorization: Sealift-Ticket %s\r\nSealift-Agent: %s\r\nRange: bytes=0-0\r\n\r\n"
              .formatted(path, ticket, signature);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
    }
  }
}
