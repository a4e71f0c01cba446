package io.sealift.agent;

import static io.sealift.agent.FakeCoordinator.expect;
import static io.sealift.agent.TwoVersions.NEW;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.UserCalls.Answer;
import io.sealift.agent.UserCalls.Message;
import io.sealift.model.KeyReference;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.StopSignal;
import io.sealift.net.http.BlockConnection;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.ReportMessage.SegmentSealed;
import io.sealift.protocol.message.TransferMode;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uploads of four blocks that end in the middle. */
@Tag("gate")
class InterruptedUploadTest {
  private static final int BYTES = 512 << 10;
  private static final SnapshotGeometry GEOMETRY =
      new SnapshotGeometry(4 * BYTES, BYTES, 4 * BYTES);
  private static final String PATH = "/v1/uploads/s-new/0";

  @TempDir Path directory;
  private final byte[] bytes = TwoVersions.random(4 * BYTES, 1);
  private final TestDisk disk = new TestDisk(GEOMETRY, bytes);
  private FakeCoordinator cluster;
  private PreparedSnapshot prepared;
  private String ticket;
  private int keys;

  @BeforeEach
  void start() throws Exception {
    cluster = new FakeCoordinator(directory);
    prepared = cluster.prepare(cluster.south, KeyReference.DEFAULT, disk.plan(NEW), List.of());
    ticket = cluster.uploadTicket(cluster.south, GEOMETRY, prepared);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private byte[] body(byte[] key, int... blocks) throws Exception {
    List<Message> messages = new ArrayList<>(List.of(Message.list(disk.hashes(0))));
    IntStream.of(blocks).forEach(block -> messages.add(Message.block(block, disk.block(0, block))));
    return UserCalls.seal(key, messages);
  }

  /** Sends the list and these blocks, and ends the request. */
  private Answer upload(int... blocks) throws Exception {
    byte[] key = UserCalls.key(keys++);
    return new UserCalls(cluster.south).transfer(PATH, ticket, key, body(key, blocks));
  }

  private static Stream<Message> messages(Answer answer, int kind) {
    return answer.messages().stream().filter(message -> message.kind() == kind);
  }

  private static String wanted(Answer answer) {
    return messages(answer, UserCalls.WANT_BLOCKS)
        .map(Message::text)
        .collect(Collectors.joining(" "));
  }

  /** Checks the imported bytes, and returns the reported traffic. */
  private long commit() throws Exception {
    SegmentSealed sealed = expect(cluster.south.reporter.last(), SegmentSealed.class);
    assertThat(cluster.south.spareFiles("part.")).isEmpty();
    cluster.plans.put(NEW, disk.plan(NEW));
    cluster.commit(cluster.south, disk.plan(NEW), prepared, List.of(sealed.receipt()));
    assertThat(cluster.exported(cluster.south, NEW, GEOMETRY)).isEqualTo(bytes);
    return sealed.transferredBytes();
  }

  @Test
  void eachUploadSendsOnlyTheRestAlsoAfterARestartOfTheAgent() throws Exception {
    assertThat(wanted(upload(0))).isEqualTo("f0");
    assertThat(wanted(upload(1, 2))).isEqualTo("70");
    cluster.restartSouth();

    Answer last = upload(3);

    assertThat(wanted(last)).isEqualTo("10");
    assertThat(
            messages(last, UserCalls.STORED)
                .map(stored -> ByteBuffer.wrap(stored.bytes()).getLong() / BYTES))
        .as("progress begins with the kept blocks, and is reported at most every 100 ms")
        .startsWith(1L)
        .isSorted()
        .isSubsetOf(1L, 2L, 3L, 4L);
    assertThat(commit()).isEqualTo(bytes.length);
  }

  @Test
  void aKeptBlockIsNotUsedIfTheNextUploadHasOtherBytes() throws Exception {
    assertThat(upload(0, 1).statusCode()).isNotEqualTo(200);
    bytes[0] ^= 1;

    assertThat(wanted(upload(0, 2, 3))).isEqualTo("b0");
    assertThat(commit()).isEqualTo(5 * BYTES);
  }

  /** The coordinator counts the attempts with the same task id once. */
  @Test
  void aRunningUploadReportsItsProgressUnderTheIdOfItsSegment() throws Exception {
    TestRegion south = cluster.south;
    byte[] key = UserCalls.key(-1);
    ReportMessage.RunningAttempt running;
    try (BlockConnection open =
        UserCalls.begin(
            new UserCalls(south).announce(PATH, ticket, key, TransferMode.FULL),
            PATH,
            new byte[0])) {
      open.sendChunk(ByteBuffer.wrap(body(key, 0, 1)), StopSignal.NONE);
      south.awaitDone(2 * BYTES);
      running =
          south
              .services
              .runner()
              .running()
              .progressMessage(south.registration().agentId(), south.region)
              .orElseThrow()
              .attempts()
              .get(0);
    }

    assertThat(upload(2, 3).statusCode()).isEqualTo(200);
    assertThat(expect(south.reporter.last(), SegmentSealed.class).head()).isEqualTo(running.head());
  }
}
