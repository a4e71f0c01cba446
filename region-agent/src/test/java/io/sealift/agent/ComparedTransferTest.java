package io.sealift.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.copy.KeyReference;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.SnapshotId;
import io.sealift.protocol.CopyMode;
import io.sealift.protocol.PreparedSnapshot;
import io.sealift.protocol.SegmentReceipt;
import io.sealift.protocol.SnapshotPlan;
import io.sealift.protocol.StrictJson;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Transfers of a disk when the other side has an older version: only changes cross. */
class ComparedTransferTest {
  private static final int BLOCK = 4096;
  private static final SnapshotGeometry GEOMETRY = new SnapshotGeometry(2 * BLOCK, BLOCK, 16_384);
  private static final SnapshotId OLDER = new SnapshotId("s-older");
  private static final SnapshotId NEWER = new SnapshotId("s-newer");
  private static final String UPLOAD = "/v1/uploads/s-newer/0";
  private static final byte[] KEY = UserCalls.key(7);
  @TempDir Path directory;
  private final byte[] older = new byte[2 * BLOCK];
  private final byte[] newer = new byte[2 * BLOCK];
  private TestCluster cluster;

  @BeforeEach
  void start() throws Exception {
    new Random(3).nextBytes(older);
    System.arraycopy(older, 0, newer, 0, older.length);
    newer[BLOCK + 5] ^= 1;
    cluster = new TestCluster(directory);
    cluster.imported(cluster.north, OLDER.value(), GEOMETRY, older);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static Map<Integer, byte[]> blocks(byte[] disk) {
    return Map.of(0, Arrays.copyOf(disk, BLOCK), 1, Arrays.copyOfRange(disk, BLOCK, 2 * BLOCK));
  }

  private HttpResponse<byte[]> announce(String path, String ticket, byte[] held) throws Exception {
    HttpResponse<byte[]> answer =
        new UserCalls(cluster.north).announce(path, ticket, KEY, "c0", blocks(held));
    assertThat(answer.statusCode()).isEqualTo(200);
    return answer;
  }

  private static String equal(HttpResponse<byte[]> announcement) throws Exception {
    return StrictJson.mapper().readTree(announcement.body()).path("equal").asText();
  }

  private static HttpResponse<byte[]> put(
      HttpResponse<byte[]> announcement, List<byte[]> messages, int... equal) throws Exception {
    return UserCalls.send(
        UserCalls.started(announcement, UPLOAD)
            .PUT(HttpRequest.BodyPublishers.ofByteArray(UserCalls.seal(KEY, messages, equal)))
            .build());
  }

  private static List<byte[]> messages(byte[]... blocks) {
    List<byte[]> messages = new ArrayList<>(List.of(blocks));
    messages.add(0, "c0".getBytes(StandardCharsets.US_ASCII));
    return messages;
  }

  private static byte[] block(byte[] disk, int number) {
    return Objects.requireNonNull(blocks(disk).get(number));
  }

  private PreparedSnapshot prepare(SnapshotPlan plan) throws Exception {
    return cluster.prepare(cluster.north, CopyMode.IMPORTED, KeyReference.STORAGE, plan, List.of());
  }

  @Test
  void anUploadSendsOnlyTheBlocksThatTheOlderVersionLacks() throws Exception {
    SnapshotPlan plan = new SnapshotPlan(NEWER, GEOMETRY, Optional.empty());
    PreparedSnapshot prepared = prepare(plan);
    cluster.base = Optional.of(OLDER);
    HttpResponse<byte[]> announcement =
        announce(UPLOAD, cluster.uploadTicket(cluster.north, GEOMETRY, prepared), newer);

    HttpResponse<byte[]> answer = put(announcement, messages(block(newer, 1)), 0);

    assertThat(equal(announcement)).isEqualTo("80");
    assertThat(answer.statusCode()).isEqualTo(200);
    SegmentReceipt receipt = StrictJson.mapper().readValue(answer.body(), SegmentReceipt.class);
    cluster.commit(cluster.north, CopyMode.IMPORTED, plan, prepared, List.of(receipt));
    cluster.north.services.store().delete(OLDER);
    assertThat(cluster.exported(cluster.north, NEWER, GEOMETRY)).isEqualTo(newer);
  }

  @Test
  void anOlderVersionThatIsGoneCostsOnlyTime() throws Exception {
    PreparedSnapshot prepared = prepare(new SnapshotPlan(NEWER, GEOMETRY, Optional.empty()));
    cluster.base = Optional.of(OLDER);
    String ticket = cluster.uploadTicket(cluster.north, GEOMETRY, prepared);
    HttpResponse<byte[]> early = announce(UPLOAD, ticket, newer);
    cluster.north.services.store().delete(OLDER);

    assertThat(put(early, messages(block(newer, 1)), 0).statusCode()).isEqualTo(503);

    HttpResponse<byte[]> again = announce(UPLOAD, ticket, newer);
    assertThat(equal(again)).isEmpty();
    assertThat(put(again, messages(block(newer, 0), block(newer, 1))).statusCode()).isEqualTo(200);
  }

  @Test
  void withoutAnOlderVersionInTheTicketNothingIsCompared() throws Exception {
    PreparedSnapshot prepared = prepare(new SnapshotPlan(NEWER, GEOMETRY, Optional.empty()));

    String ticket = cluster.uploadTicket(cluster.north, GEOMETRY, prepared);

    assertThat(equal(announce(UPLOAD, ticket, older))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"c0, 80, 200", "e0, '', 400", "80, 40, 400", "'', 80, 400", "xy, '', 400"})
  void aPartNamesOnlyBlocksAndPagesThatExist(String blocks, String heldPages, int status)
      throws Exception {
    String path = "/v1/downloads/s-older/0";
    String body =
        """
        {"key":"%s","part":{"blocks":"%s","fingerprints":false,"heldPages":"%s"}}
        """
            .formatted(Base64.getEncoder().encodeToString(KEY), blocks, heldPages);
    HttpResponse<byte[]> announcement =
        TestCluster.call(
            cluster.north,
            TestCluster.request(cluster.north, path, cluster.downloadTicket(cluster.north, OLDER))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build());

    assertThat(UserCalls.send(UserCalls.started(announcement, path).GET().build()).statusCode())
        .isEqualTo(status);
  }

  @Test
  void aDownloadOmitsTheBlocksThatTheClientHas() throws Exception {
    String path = "/v1/downloads/s-older/0";
    HttpResponse<byte[]> announcement =
        announce(path, cluster.downloadTicket(cluster.north, OLDER), newer);

    byte[] answer = UserCalls.send(UserCalls.started(announcement, path).GET().build()).body();

    assertThat(equal(announcement)).isEqualTo("80");
    assertThat(answer).hasSize(2 + 16 + BLOCK + 16);
    assertThat(UserCalls.open(KEY, 1, answer, 2 + 16, BLOCK, 0)).isEqualTo(blocks(older).get(1));
  }

  @Test
  void aRelayCannotMoveBlocksByNamingOtherOnesAsEqual() throws Exception {
    PreparedSnapshot prepared = prepare(new SnapshotPlan(NEWER, GEOMETRY, Optional.empty()));
    cluster.base = Optional.of(OLDER);
    String ticket = cluster.uploadTicket(cluster.north, GEOMETRY, prepared);

    HttpResponse<byte[]> answer =
        put(announce(UPLOAD, ticket, newer), messages(block(newer, 0)), 1);

    assertThat(answer.statusCode()).isEqualTo(401);
  }
}
