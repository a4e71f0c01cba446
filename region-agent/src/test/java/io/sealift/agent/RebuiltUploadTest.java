package io.sealift.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.snapshot.PackedBlock;
import io.sealift.cipher.TransferCipher;
import io.sealift.copy.KeyReference;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.SnapshotId;
import io.sealift.delta.Pages;
import io.sealift.protocol.CopyMode;
import io.sealift.protocol.PreparedSnapshot;
import io.sealift.protocol.SegmentReceipt;
import io.sealift.protocol.SegmentTransfer;
import io.sealift.protocol.SnapshotPlan;
import io.sealift.protocol.StrictJson;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uploads of a rebuilt disk over a slow link: the older version has its pages at other places. */
class RebuiltUploadTest {
  private static final int BLOCK = 64 << 10;
  private static final int SHIFT = 3 * Pages.BYTES;
  private static final SnapshotGeometry GEOMETRY = new SnapshotGeometry(BLOCK, BLOCK, 4 * BLOCK);
  private static final SnapshotId OLDER = new SnapshotId("s-older");
  private static final SnapshotId NEWER = new SnapshotId("s-newer");
  private static final SnapshotPlan PLAN = new SnapshotPlan(NEWER, GEOMETRY, Optional.empty());
  private static final String UPLOAD = "/v1/uploads/s-newer/0";
  private static final byte[] KEY = UserCalls.key(7);
  @TempDir Path directory;
  private final byte[] older = new byte[BLOCK];
  private final byte[] newer = new byte[BLOCK];
  private TestCluster cluster;
  private PreparedSnapshot prepared;

  @BeforeEach
  void start() throws Exception {
    new Random(3).nextBytes(older);
    new Random(4).nextBytes(newer);
    System.arraycopy(older, 0, newer, SHIFT, BLOCK - SHIFT);
    cluster = new TestCluster(directory);
    cluster.imported(cluster.north, OLDER.value(), GEOMETRY, older);
    prepared =
        cluster.prepare(cluster.north, CopyMode.IMPORTED, KeyReference.STORAGE, PLAN, List.of());
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private String ticket() {
    return cluster.uploadTicket(cluster.north, GEOMETRY, prepared);
  }

  private HttpResponse<byte[]> post(String path, Object body) throws Exception {
    HttpResponse<byte[]> answer =
        TestCluster.call(
            cluster.north,
            TestCluster.request(cluster.north, path, ticket())
                .POST(
                    HttpRequest.BodyPublishers.ofByteArray(
                        StrictJson.mapper().writeValueAsBytes(body)))
                .build());
    assertThat(answer.statusCode()).isEqualTo(200);
    return answer;
  }

  /** Asks the agent for the pages of the newer disk. */
  private long[] search() throws Exception {
    long[] fingerprints = new Pages(NEWER).fingerprints(newer, BLOCK);
    ByteBuffer wanted = ByteBuffer.allocate(fingerprints.length * Long.BYTES);
    wanted.asLongBuffer().put(fingerprints);
    byte[] found =
        StrictJson.mapper()
            .readTree(
                post(
                        "/v1/uploads/s-newer/pages",
                        new SegmentTransfer.PageSearch(
                            Base64.getEncoder().encodeToString(wanted.array())))
                    .body())
            .path("pages")
            .binaryValue();
    long[] places = new long[fingerprints.length];
    for (int page = 0; page < places.length; page++) {
      places[page] = PackedBlock.placeOf(ByteBuffer.wrap(found).getInt(page * Integer.BYTES));
    }
    return places;
  }

  private byte[] packed(long[] places) {
    ByteBuffer tag = ByteBuffer.allocate(TransferCipher.OVERHEAD);
    try (TransferCipher cipher = new TransferCipher(KEY)) {
      cipher.fingerprint(0, newer, BLOCK, new byte[BLOCK], tag);
    }
    return new PackedBlock(tag.array(), places).pack(newer, BLOCK);
  }

  /** Uploads the only block in this form. */
  private HttpResponse<byte[]> put(byte[] message) throws Exception {
    HttpResponse<byte[]> announcement =
        post(
            UPLOAD,
            new SegmentTransfer.Start(
                Optional.of(Base64.getEncoder().encodeToString(KEY)),
                Optional.empty(),
                Optional.empty(),
                Optional.of(true),
                Optional.empty()));
    byte[] bitmap = "80".getBytes(StandardCharsets.US_ASCII);
    byte[] sealed = UserCalls.seal(KEY, List.of(bitmap, message));
    int first = bitmap.length + TransferCipher.OVERHEAD;
    byte[] body =
        ByteBuffer.allocate(sealed.length + Integer.BYTES)
            .put(sealed, 0, first)
            .putInt(message.length)
            .put(sealed, first, sealed.length - first)
            .array();
    return UserCalls.send(
        UserCalls.started(announcement, UPLOAD)
            .PUT(HttpRequest.BodyPublishers.ofByteArray(body))
            .build());
  }

  @Test
  void onlyPagesThatTheOlderVersionLacksAreSent() throws Exception {
    cluster.base = Optional.of(OLDER);
    byte[] message = packed(search());

    HttpResponse<byte[]> answer = put(message);

    assertThat(message).hasSizeLessThanOrEqualTo(SHIFT + Pages.BYTES);
    assertThat(answer.statusCode()).isEqualTo(200);
    SegmentReceipt receipt = StrictJson.mapper().readValue(answer.body(), SegmentReceipt.class);
    cluster.commit(cluster.north, CopyMode.IMPORTED, PLAN, prepared, List.of(receipt));
    cluster.north.services.store().delete(OLDER);
    assertThat(cluster.exported(cluster.north, NEWER, GEOMETRY)).isEqualTo(newer);
  }

  @Test
  void aTicketWithoutAnOlderVersionFindsNoPages() throws Exception {
    assertThat(search()).containsOnly(PackedBlock.NONE);
  }

  /** Different pages may have the same fingerprint. */
  @Test
  void aWrongPageIsNeverStored() throws Exception {
    cluster.base = Optional.of(OLDER);
    long[] places = search();
    places[5] = 0;

    assertThat(put(packed(places)).statusCode()).isEqualTo(SegmentTransfer.WRONG_PAGES);

    assertThat(cluster.north.services.store().files(NEWER, 0)).isEmpty();
  }

  @Test
  void aMalformedBlockIsRefused() throws Exception {
    assertThat(put(new byte[100]).statusCode()).isEqualTo(400);
    assertThat(put(Arrays.copyOf(newer, BLOCK + 1)).statusCode()).isEqualTo(400);
  }
}
