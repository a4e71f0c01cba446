package io.sealift.agent.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.FakeCoordinator;
import io.sealift.agent.TestDisk;
import io.sealift.agent.UserCalls;
import io.sealift.model.AccountId;
import io.sealift.model.KeyReference;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import io.sealift.net.http.BlockConnection;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.SnapshotPlan;
import io.sealift.protocol.message.TransferMode;
import io.sealift.protocol.ticket.TransferTicket;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An import of many disks, with more transfers than an agent runs at once. */
@Tag("gate")
class GreedyAccountTest {
  private static final SnapshotGeometry GEOMETRY = new SnapshotGeometry(40_000, 4096, 16_384);
  private static final SnapshotId OTHERS = new SnapshotId("s-other");
  private static final int DISKS = 12;
  private static final int TRANSFERS_OF_DISK = 16;

  private static final byte[] KEY = UserCalls.key(7);

  @TempDir Path directory;
  private final List<BlockConnection> stalled = new ArrayList<>();
  private final List<PreparedSnapshot> prepared = new ArrayList<>();
  private FakeCoordinator cluster;

  @BeforeEach
  void start() throws Exception {
    cluster = new FakeCoordinator(directory);
    byte[] disk = new byte[40_000];
    Arrays.fill(disk, (byte) 1);
    cluster.imported(cluster.north, OTHERS.value(), GEOMETRY, disk);
    for (int i = 0; i < DISKS; i++) {
      SnapshotPlan plan = new TestDisk(GEOMETRY, disk).plan(new SnapshotId("s-" + i));
      prepared.add(cluster.prepare(cluster.north, KeyReference.DEFAULT, plan, List.of()));
    }
  }

  @AfterEach
  void stop() {
    stalled.forEach(BlockConnection::close);
    cluster.close();
  }

  private String ticket(int disk) {
    return cluster.signer.sign(
        new TransferTicket.Upload(
            new AccountId("greedy"),
            cluster.head(cluster.north),
            GEOMETRY,
            true,
            prepared.get(disk),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Set.of(),
            Instant.now().plusSeconds(300)));
  }

  /** Starts an upload, and never sends its body. */
  private void stall(int disk) throws Exception {
    String path = "/v1/uploads/s-%d/0".formatted(disk);
    HttpResponse<byte[]> announcement =
        new UserCalls(cluster.north).announce(path, ticket(disk), KEY, TransferMode.FULL);
    stalled.add(UserCalls.begin(announcement, path, new byte[0]));
  }

  @Test
  void slowUploadsOfManyDisksLeaveRoomForOtherAccounts() throws Exception {
    for (int i = 0; i < DISKS * TRANSFERS_OF_DISK; i++) {
      stall(i / TRANSFERS_OF_DISK);
    }
    BlockConnection last = stalled.getLast();
    assertThat(last.readHead(StopSignal.NONE).status()).isEqualTo(200);
    assertThat(UserCalls.open(KEY, UserCalls.untilRefusal(last)).statusCode()).isEqualTo(429);
    assertThat(cluster.download(cluster.north, OTHERS, 0).statusCode()).isEqualTo(200);
  }
}
