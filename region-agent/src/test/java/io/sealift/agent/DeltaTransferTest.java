package io.sealift.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.UserCalls.Answer;
import io.sealift.agent.UserCalls.Message;
import io.sealift.model.KeyReference;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.TransferMode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Transfers of a disk when the other side has an older version: only changes cross. */
@Tag("gate")
class DeltaTransferTest {
  private static final int BLOCK = 4096;
  private static final SnapshotGeometry GEOMETRY = new SnapshotGeometry(2 * BLOCK, BLOCK, 16_384);
  private static final SnapshotId OLDER = new SnapshotId("s-older");
  private static final SnapshotId NEWER = new SnapshotId("s-newer");

  private static final String UPLOAD = "/v1/uploads/s-newer/0";
  private static final byte[] KEY = UserCalls.key(7);
  @TempDir Path directory;
  private final byte[] older = new byte[2 * BLOCK];
  private final byte[] newer = new byte[2 * BLOCK];
  private FakeCoordinator cluster;
  private PreparedSnapshot prepared;

  @BeforeEach
  void start() throws Exception {
    new Random(3).nextBytes(older);
    System.arraycopy(older, 0, newer, 0, older.length);
    newer[BLOCK + 5] ^= 1;
    cluster = new FakeCoordinator(directory);
    cluster.imported(cluster.north, OLDER.value(), GEOMETRY, older);
    prepared =
        cluster.prepare(
            cluster.north,
            KeyReference.DEFAULT,
            new TestDisk(GEOMETRY, newer).plan(NEWER),
            List.of());
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static byte[] block(byte[] disk, int number) {
    return Arrays.copyOfRange(disk, number * BLOCK, (number + 1) * BLOCK);
  }

  /** Sends the hashes of the newer disk, and then these blocks. */
  private Answer upload(Message... blocks) throws Exception {
    List<Message> messages = new ArrayList<>();
    messages.add(Message.list(new TestDisk(GEOMETRY, newer).hashes(0)));
    messages.addAll(List.of(blocks));
    String ticket = cluster.uploadTicket(cluster.north, GEOMETRY, prepared);
    return UserCalls.run(
        new UserCalls(cluster.north).announce(UPLOAD, ticket, KEY, TransferMode.PLAIN),
        UPLOAD,
        KEY,
        UserCalls.seal(KEY, messages));
  }

  private static String wanted(Answer answer) {
    return answer.messages().stream()
        .filter(message -> message.kind() == UserCalls.WANT_BLOCKS)
        .map(Message::text)
        .collect(Collectors.joining(" "));
  }

  @Test
  void anUploadSendsOnlyTheBlocksThatTheOlderVersionLacks() throws Exception {
    cluster.base = Optional.of(OLDER);

    Answer answer = upload(Message.block(1, block(newer, 1)));

    assertThat(wanted(answer)).isEqualTo("40");
    SegmentReceipt receipt =
        FakeCoordinator.expect(cluster.north.reporter.last(), ReportMessage.SegmentSealed.class)
            .receipt();
    assertThat(answer.text()).isEqualTo(receipt.attempt().value());
    cluster.commit(
        cluster.north, new TestDisk(GEOMETRY, newer).plan(NEWER), prepared, List.of(receipt));
    cluster.north.services.store().delete(OLDER);
    assertThat(cluster.exported(cluster.north, NEWER, GEOMETRY)).isEqualTo(newer);
  }

  @Test
  void anOlderVersionThatIsGoneCostsOnlyTime() throws Exception {
    cluster.base = Optional.of(OLDER);
    cluster.north.services.store().delete(OLDER);

    Answer answer = upload(Message.block(0, block(newer, 0)), Message.block(1, block(newer, 1)));

    assertThat(wanted(answer)).isEqualTo("c0");
    assertThat(answer.statusCode()).isEqualTo(200);
  }

  @Test
  void aBlockThatWasSentInAdvanceIsNeverTakenForAnotherOne() throws Exception {
    cluster.base = Optional.of(OLDER);

    assertThat(upload(Message.block(0, block(newer, 0))).statusCode()).isEqualTo(409);
    assertThat(cluster.north.services.store().files(NEWER, 0)).isEmpty();
  }

  @Test
  void withoutAnOlderVersionInTheTicketNothingIsCompared() throws Exception {
    assertThat(upload().messages()).singleElement().extracting(Message::text).isEqualTo("c0");
  }

  @ParameterizedTest
  @CsvSource({"c0, 200", "00, 400", "e0, 400", "'', 400", "xy, 400"})
  void aRequestNamesOnlyBlocksThatExist(String blocks, int status) throws Exception {
    List<Message> messages =
        List.of(Message.of(UserCalls.WANT_BLOCKS, blocks), Message.of(UserCalls.DONE, ""));

    assertThat(cluster.download(cluster.north, OLDER, 0, messages, 0, 1).statusCode())
        .isEqualTo(status);
  }

  @Test
  void aDownloadGetsNoPatch() throws Exception {
    String path = "/v1/downloads/s-older/0";
    String ticket = cluster.downloadTicket(cluster.north, OLDER);
    List<Message> messages =
        List.of(Message.of(UserCalls.WANT_UNITS, "c0"), Message.of(UserCalls.DONE, ""));

    Answer answer =
        UserCalls.run(
            new UserCalls(cluster.north).announce(path, ticket, KEY, TransferMode.COMPACT),
            path,
            KEY,
            UserCalls.seal(KEY, messages));

    assertThat(answer.statusCode()).isEqualTo(400);
  }

  @Test
  void aDownloadHasOnlyTheBlocksThatTheClientAsksFor() throws Exception {
    List<Message> messages =
        List.of(Message.of(UserCalls.WANT_BLOCKS, "40"), Message.of(UserCalls.DONE, ""));

    Answer answer = cluster.download(cluster.north, OLDER, 0, messages, 1);

    assertThat(answer.messages()).hasSize(2);
    assertThat(answer.messages().get(1).bytes()).isEqualTo(block(older, 1));
  }
}
