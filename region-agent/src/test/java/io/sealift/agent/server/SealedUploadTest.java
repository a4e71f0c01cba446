package io.sealift.agent.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.FakeCoordinator;
import io.sealift.agent.TestDisk;
import io.sealift.agent.UserCalls;
import io.sealift.agent.UserCalls.Answer;
import io.sealift.agent.UserCalls.Message;
import io.sealift.model.KeyReference;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.Hashes;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.TransferMode;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The sealed messages of an upload at the block port, which everybody may reach and listen to. */
@Tag("gate")
class SealedUploadTest {
  private static final SnapshotGeometry GEOMETRY = new SnapshotGeometry(40_000, 4096, 16_384);
  private static final SnapshotId SNAPSHOT = new SnapshotId("s-import");
  private static final byte[] KEY = UserCalls.key(7);
  private static final String ALTERED_LINE = "a message was altered on its way";

  private static final byte[] BYTES = TestDisk.words(4096, 3);

  @TempDir Path directory;

  private FakeCoordinator cluster;
  private PreparedSnapshot prepared;

  @BeforeEach
  void start() throws Exception {

    cluster = new FakeCoordinator(directory);
    prepared =
        cluster.prepare(
            cluster.north,
            KeyReference.DEFAULT,
            new TestDisk(GEOMETRY, new byte[40_000]).plan(SNAPSHOT),
            List.of());
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private String ticket() {
    return cluster.uploadTicket(cluster.north, GEOMETRY, prepared);
  }

  private UserCalls calls() {
    return new UserCalls(cluster.north);
  }

  /** Says that each of these blocks has the {@link #BYTES}. */
  private static Message list(String bitmap) {
    int blocks = Integer.bitCount(HexFormat.fromHexDigits(bitmap));
    return new Message(
        UserCalls.BLOCK_LIST,
        0,
        HexFormat.of().parseHex(bitmap + Hashes.sha256Hex(BYTES).repeat(blocks)));
  }

  private static void refused(Answer answer, int status, String line) {
    assertThat(answer.statusCode()).isEqualTo(status);
    assertThat(answer.text()).isEqualTo(line + "\n");
  }

  @Test
  void aSegmentBehindTheDiskIsRefused() throws Exception {
    refused(put(3, List.of(list("80"))), 404, "no such segment");
  }

  @Test
  void aBitmapThatNamesNoBlockOrTooManyIsRefused() throws Exception {
    for (String bitmap : List.of("00", "08")) {
      Answer answer = put(0, List.of(list(bitmap), Message.block(0, BYTES)));

      assertThat(answer.statusCode()).isEqualTo(422);
      assertThat(answer.text()).contains("the bitmap of blocks must name blocks of the segment");
    }
    leftNothing();
  }

  @Test
  void aBodyThatDoesNotFitItsBitmapIsRefusedAndLeavesNothing() throws Exception {
    refused(put(0, List.of(list("80"), Message.block(0, new byte[4097]))), 409, ALTERED_LINE);
    refused(put(0, List.of(list("80"), Message.block(1, BYTES))), 409, ALTERED_LINE);
    refused(
        put(0, List.of(list("c0"), Message.block(0, BYTES))),
        409,
        "the request has ended too early");
    leftNothing();
  }

  @Test
  void aBlockThatDoesNotMatchItsHashIsRefusedAndLeavesNothing() throws Exception {
    for (byte[] other : List.of(TestDisk.words(4096, 4), Arrays.copyOf(BYTES, 4095))) {
      Answer answer = put(0, List.of(list("80"), Message.block(0, other)));

      assertThat(answer.statusCode()).isEqualTo(422);
      assertThat(answer.text()).contains("block 0 of segment 0 does not match the digest");
    }
    leftNothing();
  }

  private void leftNothing() throws Exception {
    assertThat(cluster.north.segmentFiles(SNAPSHOT.value())).isEmpty();
  }

  private Answer put(int segment, List<Message> messages) throws Exception {
    return put("/v1/uploads/s-import/" + segment, UserCalls.seal(KEY, messages));
  }

  private Answer put(String path, byte[] body) throws Exception {
    return calls().transfer(path, ticket(), KEY, body);
  }

  /** What a listener or an attacker on the way can do to the messages of an upload. */
  enum Attack {
    ALTERED {
      @Override
      byte[] on(byte[] body) {
        body[5000] ^= 1;
        return body;
      }
    },
    SWAPPED {
      @Override
      byte[] on(byte[] body) {
        byte[] first = Arrays.copyOfRange(body, LIST, LIST + BLOCK);
        System.arraycopy(body, LIST + BLOCK, body, LIST, BLOCK);
        System.arraycopy(first, 0, body, LIST + BLOCK, BLOCK);
        return body;
      }
    },
    REPEATED {
      @Override
      byte[] on(byte[] body) {
        System.arraycopy(body, LIST, body, LIST + BLOCK, BLOCK);
        return body;
      }
    },
    OF_ANOTHER_TRANSFER {
      @Override
      byte[] on(byte[] body) throws Exception {
        return UserCalls.seal(
            UserCalls.key(99),
            List.of(list("c0"), Message.block(0, BYTES), Message.block(1, BYTES)));
      }
    };

    private static final int LIST = 1 + 2 * 32 + UserCalls.OVERHEAD;
    private static final int BLOCK = 4096 + UserCalls.OVERHEAD;

    abstract byte[] on(byte[] body) throws Exception;
  }

  @ParameterizedTest
  @EnumSource
  void anUploadWhoseMessagesWereChangedOnTheirWayIsRefusedAndLeavesNothing(Attack attack)
      throws Exception {
    byte[] body =
        UserCalls.seal(KEY, List.of(list("c0"), Message.block(0, BYTES), Message.block(1, BYTES)));

    refused(put("/v1/uploads/s-import/0", attack.on(body.clone())), 409, ALTERED_LINE);

    leftNothing();
    // Only a block that has arrived intact before the attack is kept for the next upload.
    byte[] rest =
        attack == Attack.ALTERED || attack == Attack.REPEATED
            ? UserCalls.seal(KEY, List.of(list("c0"), Message.block(1, BYTES)))
            : body;
    assertThat(put("/v1/uploads/s-import/0", rest).statusCode()).isEqualTo(200);
  }

  @Test
  void anAnnouncedTransferStartsOnceAndOnlyAsAnnounced() throws Exception {
    String line = "the transfer is not announced, or has started";
    byte[] body = UserCalls.seal(KEY, List.of(list("80"), Message.block(0, BYTES)));
    HttpResponse<byte[]> first =
        calls().announce("/v1/uploads/s-import/0", ticket(), KEY, TransferMode.FULL);
    HttpResponse<byte[]> second =
        calls().announce("/v1/uploads/s-import/0", ticket(), KEY, TransferMode.FULL);

    assertThat(start(first, "/v1/uploads/s-import/0", body).statusCode()).isEqualTo(200);
    refused(start(first, "/v1/uploads/s-import/0", body), 401, line);
    refused(start(second, "/v1/uploads/s-import/1", body), 401, line);
  }

  private static Answer start(HttpResponse<byte[]> announcement, String path, byte[] body)
      throws Exception {
    return UserCalls.run(announcement, path, KEY, body);
  }

  @Test
  void aKeyOfAnotherLengthIsRefused() throws Exception {
    refused(
        calls().transfer("/v1/uploads/s-import/0", ticket(), new byte[16], new byte[0]),
        400,
        "key must have 32 bytes");
  }

  @Test
  void aLargeBodyThatIsRefusedStillGetsItsAnswer() throws Exception {
    refused(put("/v1/uploads/s-import/0", new byte[8 << 20]), 409, ALTERED_LINE);
  }
}
