package io.sealift.client.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.client.ApiJson;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import io.sealift.net.dial.AgentDialers;
import io.sealift.net.dial.DialRoute;
import io.sealift.net.dial.Dialer;
import io.sealift.net.dial.ProxySettings;
import io.sealift.net.http.BlockConnection;
import io.sealift.net.http.BufferedResponse;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.SegmentTransferHandshake;
import io.sealift.protocol.message.TransferMode;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Another program has an agent's port. It accepts connections and sends nothing. */
class AgentClientTest {
  private static final Duration SHORT = Duration.ofMillis(100);

  private ServerSocket silent;
  private AgentClient client;
  private AgentTransferPermit.OfferedDisk disk;

  @BeforeEach
  void listen() throws IOException {
    silent = new ServerSocket(0, 4, InetAddress.getLoopbackAddress());
    disk =
        new AgentTransferPermit.OfferedDisk(
            new SnapshotId("s-1"),
            SnapshotGeometry.ofSize(1 << 20),
            "ticket",
            Optional.empty(),
            Set.of());
    Endpoint endpoint = new Endpoint("127.0.0.1", silent.getLocalPort());
    client =
        new AgentClient(
            new AgentTransferPermit(
                new AgentDialers(endpoint, Optional.empty()),
                ProxySettings.NONE,
                "00".repeat(32),
                List.of(disk)),
            SHORT);
  }

  @AfterEach
  void close() throws IOException {
    silent.close();
  }

  @Test
  void anAnnouncementThatNobodyAnswersIsGivenUp() {
    assertThatThrownBy(() -> client.download(disk, 0, TransferMode.FULL, channel -> {}))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("nothing has moved for 100 ms");
  }

  @Test
  void aBlockPortThatNeitherTakesNorAnswersIsGivenUp() throws Exception {
    var ready =
        new SegmentTransferHandshake.Ready(new Endpoint("127.0.0.1", silent.getLocalPort()), "t-1");
    var timeouts = new BlockConnection.Timeouts(Duration.ofSeconds(10), SHORT);
    try (AgentDataStream stream =
        AgentDataStream.open(
            new AgentClient.AnnouncedTransfer(Dialer.of(ready.endpoint()), ready.transferId()),
            "/v1/uploads/s-1/0",
            timeouts)) {
      assertThatThrownBy(() -> stream.read(new byte[1], 1, StopSignal.NONE))
          .hasMessageContaining("does not answer");
      assertThatThrownBy(
              () -> {
                while (true) {
                  stream.write(ByteBuffer.allocate(1 << 20).position(1 << 20));
                }
              })
          .hasMessageContaining("took no byte");
    }
  }

  @Test
  void anAgentChoosesNeitherTheHostNorOtherBytesOfARequest() throws IOException {
    ObjectNode answer =
        StrictJson.mapper()
            .createObjectNode()
            .put("endpoint", "victim:2375")
            .put("transferId", "t1");

    DialRoute proved = Dialer.of(new Endpoint("127.0.0.1", 1)).routes().get(0);
    assertThat(client.parseAnnouncement(received(answer), proved).endpoint())
        .isEqualTo(new Endpoint("127.0.0.1", 2375));
    assertThatThrownBy(() ->
            client.parseAnnouncement(received(answer.put("transferId", "x\r\n\r\nPOST /")), proved))
        .isInstanceOf(IOException.class)
        .hasMessage("the agent's answer is malformed");
  }

  private static BufferedResponse received(Object body) throws IOException {
    return new BufferedResponse(200, ApiJson.encode(body), "");
  }
}
