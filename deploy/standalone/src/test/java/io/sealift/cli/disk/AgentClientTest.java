package io.sealift.cli.disk;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.SnapshotId;
import io.sealift.protocol.Endpoint;
import io.sealift.protocol.Transfer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Another program has an agent's port. It accepts connections and sends nothing. */
class AgentClientTest {
  private static final Duration SHORT = Duration.ofMillis(100);

  private static final AgentClient.Meter METER =
      new AgentClient.Meter() {
        @Override
        public void transferred(long bytes) {}

        @Override
        public void skipped(long bytes) {}
      };

  private ServerSocket silent;
  private AgentClient client;
  private TransferOffer.OfferedDisk disk;

  @BeforeEach
  void listen() throws IOException {
    silent = new ServerSocket(0, 4, InetAddress.getLoopbackAddress());
    disk =
        new TransferOffer.OfferedDisk(
            new SnapshotId("s-1"),
            SnapshotGeometry.ofSize(1 << 20),
            "ticket",
            new TreeSet<>(),
            0,
            Map.of(),
            false);
    Endpoint endpoint = new Endpoint("127.0.0.1", silent.getLocalPort());
    client = new AgentClient(new TransferOffer(endpoint, "00".repeat(32), List.of(disk)), SHORT);
  }

  @AfterEach
  void close() throws IOException {
    silent.close();
  }

  /** A file with these blocks. */
  private HeldBlocks file(int... blocks) {
    BitSet held = new BitSet();
    Arrays.stream(blocks).forEach(held::set);
    return new HeldBlocks(disk.geometry(), 0, held, (block, target) -> target.length);
  }

  @Test
  void anUploadThatNobodyTakesIsGivenUp() {
    AgentLink link = new AgentLink(Transfer.AUTO, () -> 0);

    assertThatThrownBy(() -> client.upload(disk, file(0), link, METER))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("nothing has moved for 100 ms");
  }

  @Test
  void aDownloadThatNobodyAnswersIsGivenUp() {
    assertThatThrownBy(() -> client.download(disk, false, file(), Optional.empty()))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("nothing has moved for 100 ms");
  }

  @Test
  void aBlockPortThatNeitherTakesNorAnswersIsGivenUp() throws IOException {
    Endpoint endpoint = new Endpoint("127.0.0.1", silent.getLocalPort());
    byte[] block = new byte[1 << 20];
    for (boolean sends : List.of(true, false)) {
      try (SealedConnection connection =
          SealedConnection.open(
              endpoint, new byte[32], new BitSet(), Duration.ofSeconds(10), SHORT)) {
        connection.request("PUT", "/v1/uploads/s-1/0", "t-1");
        assertThatThrownBy(
                () -> {
                  while (sends) {
                    connection.send(block, block.length);
                  }
                  connection.status();
                })
            .isInstanceOf(IOException.class)
            .hasMessageContaining("nothing has moved for 100 ms");
      }
    }
  }
}
