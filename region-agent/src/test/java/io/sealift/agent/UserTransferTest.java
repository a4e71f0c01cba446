package io.sealift.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.UserCalls.Answer;
import io.sealift.agent.UserCalls.Message;
import io.sealift.agent.envelope.SegmentEncryptor;
import io.sealift.model.AccessRight;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.model.KeyReference;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import io.sealift.net.http.BlockConnection;
import io.sealift.protocol.message.DirectiveMessage.JobDirectives;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.ReportMessage.SegmentSealed;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SnapshotPlan;
import io.sealift.protocol.message.TargetDirective;
import io.sealift.protocol.message.TransferMode;
import io.sealift.protocol.ticket.TicketVerifier;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Refusals of uploads, of downloads and of the management port, over real sockets. */
@Tag("gate")
class UserTransferTest {
  private static final SnapshotGeometry GEOMETRY = new SnapshotGeometry(40_000, 4096, 16_384);
  private static final SnapshotId SNAPSHOT = new SnapshotId("s-import");
  private static final SnapshotId EXPORTED = new SnapshotId("s-export");
  private static final byte[] KEY = UserCalls.key(7);
  @TempDir Path directory;
  private final byte[] disk = new byte[40_000];
  private SnapshotPlan plan;
  private FakeCoordinator cluster;
  private PreparedSnapshot prepared;

  @BeforeEach
  void start() throws Exception {
    new Random(3).nextBytes(disk);
    // The digest is that of a disk with only its first block.
    plan = new TestDisk(GEOMETRY, Arrays.copyOf(Arrays.copyOf(disk, 4096), 40_000)).plan(SNAPSHOT);
    cluster = new FakeCoordinator(directory);
    prepared = cluster.prepare(cluster.north, KeyReference.DEFAULT, plan, List.of());
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private String ticket() {
    return cluster.uploadTicket(cluster.north, GEOMETRY, prepared);
  }

  private Answer upload(String ticket, int segment, BitSet blocks) throws Exception {
    return cluster.upload(cluster.north, ticket, plan, segment, blocks, disk);
  }

  private static BitSet blocks(int... indexes) {
    BitSet blocks = new BitSet();
    for (int index : indexes) {
      blocks.set(index);
    }
    return blocks;
  }

  private static void refused(Answer answer, int status, String line) {
    assertThat(answer.statusCode()).isEqualTo(status);
    assertThat(answer.text()).isEqualTo(line + "\n");
  }

  @Test
  void anUploadThatIsRepeatedKeepsTheFirstFile() throws Exception {
    for (int i = 0; i < 5; i++) {
      assertThat(upload(ticket(), 0, blocks(0, 2)).statusCode()).isEqualTo(200);
    }
    List<SegmentSealed> sealed = cluster.north.reporter.published(SegmentSealed.class);
    assertThat(sealed.stream().map(SegmentSealed::receipt).distinct()).hasSize(1);
    assertThat(segmentFiles()).hasSize(1);
  }

  @Test
  void aRepeatedUploadStoresNoFurtherFile() throws Exception {
    assertThat(upload(ticket(), 0, blocks(0)).statusCode()).isEqualTo(200);
    refused(
        upload(ticket(), 0, blocks(1)),
        409,
        "segment 0 was uploaded before with other bytes; cancel the import and start it again");
  }

  /** A backup can be older than an import's data key. The restored import then gets another one. */
  @Test
  void anUploadReplacesAFileWithALostDataKey() throws Exception {
    assertThat(upload(ticket(), 0, blocks(0)).statusCode()).isEqualTo(200);
    prepared = cluster.prepare(cluster.north, KeyReference.DEFAULT, plan, List.of());

    assertThatOneNewFileCompletesTheImport();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100, 1 << 20})
  void anUploadReplacesAFileOfTheWrongLength(int length) throws Exception {
    assertThat(upload(ticket(), 0, blocks(0)).statusCode()).isEqualTo(200);
    Path file = segmentFiles().get(0);
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), length));

    assertThatOneNewFileCompletesTheImport();
  }

  private void assertThatOneNewFileCompletesTheImport() throws Exception {
    Path unreadable = segmentFiles().get(0);
    for (int i = 0; i < 3; i++) {
      Answer answer = upload(ticket(), 0, blocks(0));
      assertThat(answer.statusCode()).as(answer::text).isEqualTo(200);
    }
    assertThat(segmentFiles()).hasSize(2);

    SegmentReceipt receipt = ((SegmentSealed) cluster.north.reporter.last()).receipt();
    cluster.commit(cluster.north, plan, prepared, List.of(receipt));
    assertThat(unreadable).doesNotExist();
  }

  private List<Path> segmentFiles() throws IOException {
    try (Stream<Path> files =
        Files.list(cluster.north.directory.resolve("store/snapshots/s-import"))) {
      return files.toList();
    }
  }

  @Test
  void aCompleteImageTakesNoMoreUploads() throws Exception {
    upload(ticket(), 0, blocks(0));
    SegmentReceipt receipt = cluster.north.reporter.published(SegmentSealed.class).get(0).receipt();
    cluster.commit(cluster.north, plan, prepared, List.of(receipt));
    refused(upload(ticket(), 1, blocks(0)), 409, "the image is complete and takes no more uploads");
  }

  @Test
  void theListOfSegmentsIsThatOfTheImportedDisk() throws Exception {
    cluster.imported(cluster.north, EXPORTED.value(), GEOMETRY, disk);
    String ticket = cluster.downloadTicket(cluster.north, EXPORTED);
    byte[] expected = new TestDisk(GEOMETRY, disk).hashes().encode();

    HttpResponse<byte[]> answer =
        FakeCoordinator.call(
            cluster.north,
            FakeCoordinator.request(cluster.north, "/v1/downloads/s-export/hashes", ticket)
                .GET()
                .build());

    assertThat(new String(answer.body(), StandardCharsets.UTF_8))
        .isEqualTo("{\"hashes\":\"%s\"}".formatted(Base64.getEncoder().encodeToString(expected)));
  }

  @Test
  void aDownloadOfManySegmentsReadsTheManifestOnce() throws Exception {
    cluster.imported(cluster.north, EXPORTED.value(), GEOMETRY, disk);
    assertThat(cluster.download(cluster.north, EXPORTED, 0).statusCode()).isEqualTo(200);

    // Of a full disk of 2 TiB it has 7 MB: read for each segment, it would be read 32,768 times.
    Files.delete(
        cluster.north.directory.resolve("store/snapshots/%s/manifest.json".formatted(EXPORTED)));

    assertThat(cluster.download(cluster.north, EXPORTED, 1).statusCode()).isEqualTo(200);
  }

  @Test
  void anUploadForACancelledTargetIsRefused() throws Exception {
    cluster
        .north
        .services
        .directives()
        .apply(
            new JobDirectives(
                new CopyJobId("j-1"),
                Map.of(
                    cluster.north.region,
                    new TargetDirective(TargetDirective.State.CANCELLED, Optional.empty()))));
    refused(upload(ticket(), 0, blocks(0)), 409, "the target was cancelled");
    assertThat(cluster.north.reporter.published(SegmentSealed.class)).isEmpty();
  }

  @Test
  void aRunningUploadEndsWhenTheAccessKeyOfItsTicketIsDisabled() throws Exception {
    String path = "/v1/uploads/s-import/0";
    byte[] start =
        UserCalls.seal(
            KEY, List.of(list(0, blocks(0, 1, 2, 3)), Message.block(0, Arrays.copyOf(disk, 4096))));
    try (BlockConnection running = started(path, ticket(), start)) {
      while (!management("/metrics").contains("{path=\"uploaded\"} 4096.0")) {
        assertThat(cluster.north.reporter.published(SegmentSealed.class)).isEmpty();
      }

      cluster.north.services.tickets().withdraw(AccessRight.accessKey("ak-1"));

      assertThat(UserCalls.open(KEY, UserCalls.untilRefusal(running)).statusCode()).isEqualTo(401);
    }
    assertThat(cluster.north.reporter.published(SegmentSealed.class)).isEmpty();
  }

  /** An upload waits, while another one sends its segment, or completes the image. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void anUploadThatWasOvertakenLeavesNoFile(int segment) throws Exception {
    Message list = list(segment, blocks(0));
    byte[] all =
        UserCalls.seal(
            KEY, List.of(list, Message.block(0, new TestDisk(GEOMETRY, disk).block(segment, 0))));
    int first = list.bytes().length + UserCalls.OVERHEAD;
    try (BlockConnection slow =
        started("/v1/uploads/s-import/" + segment, ticket(), Arrays.copyOf(all, first))) {
      assertThat(upload(ticket(), 0, blocks(0)).statusCode()).isEqualTo(200);
      if (segment == 1) {
        SegmentReceipt receipt =
            cluster.north.reporter.published(SegmentSealed.class).get(0).receipt();
        cluster.commit(cluster.north, plan, prepared, List.of(receipt));
      }

      slow.sendChunk(ByteBuffer.wrap(all, first, all.length - first), StopSignal.NONE);

      assertThat(UserCalls.open(KEY, UserCalls.untilRefusal(slow)).statusCode()).isEqualTo(409);
    }
    assertThat(cluster.north.services.store().files(SNAPSHOT, segment)).hasSize(1 - segment);
  }

  private Message list(int segment, BitSet blocks) {
    return Message.list(new TestDisk(GEOMETRY, disk).hashes(segment, blocks));
  }

  /** Starts a transfer, and waits for the agent's first message. */
  private BlockConnection started(String path, String ticket, byte[] start) throws Exception {
    BlockConnection running =
        UserCalls.begin(
            new UserCalls(cluster.north).announce(path, ticket, KEY, TransferMode.FULL),
            path,
            start);
    assertThat(running.readHead(StopSignal.NONE).status()).isEqualTo(200);
    return running;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRunningDownloadEndsWhenItsTicketIsWithdrawn(boolean withItsSigner) throws Exception {
    int length = 48 << 20;
    SnapshotGeometry large = new SnapshotGeometry(length, 512 << 10, length);
    byte[] content = new byte[length];
    new Random(5).nextBytes(content);
    cluster.imported(cluster.north, EXPORTED.value(), large, content);
    TicketVerifier tickets = cluster.north.services.tickets();

    byte[] all = UserCalls.seal(KEY, List.of(Message.of(UserCalls.WANT_BLOCKS, "f".repeat(24))));
    String ticket = cluster.downloadTicket(cluster.north, EXPORTED);
    try (BlockConnection slow = started("/v1/downloads/s-export/0", ticket, all)) {
      while (cluster.north.bytes("downloaded") == 0) {
        Thread.onSpinWait();
      }
      if (withItsSigner) {
        tickets.removeCoordinator("k1");
      } else {
        tickets.withdraw(AccessRight.accessKey("ak-1"));
      }
      // More than sockets and buffers hold is never sent.
      Answer answer =
          UserCalls.open(KEY, UserCalls.untilRefusal(slow), IntStream.range(0, 96).toArray());
      assertThat(answer.statusCode()).isEqualTo(401);
      assertThat(answer.messages()).hasSizeBetween(2, 90);
    }
    assertThat(cluster.download(cluster.north, EXPORTED, 0).statusCode()).isEqualTo(401);
  }

  @Test
  void aTicketOfAnotherKindIsRefused() throws Exception {
    String download = cluster.downloadTicket(cluster.north, SNAPSHOT);
    refused(upload(download, 0, blocks(0)), 401, "ticket is for something else");
  }

  @Test
  void aTicketOfAnotherRegionIsRefused() throws Exception {
    String ticket = cluster.uploadTicket(cluster.south, GEOMETRY, prepared);
    refused(upload(ticket, 0, blocks(0)), 401, "ticket is for something else");
  }

  @Test
  void aDownloadEndsBeforeABadBlockAndNamesIt() throws Exception {
    Path segment = importedSegment();
    flip(segment, 2);

    Answer refusal = cluster.download(cluster.north, EXPORTED, 0);
    assertThat(refusal.statusCode()).isEqualTo(422);
    assertThat(refusal.text())
        .contains("\"code\":\"SOURCE_CORRUPT\"")
        .contains("block 2 of segment 0 of snapshot s-export does not open: it was altered");
    flip(segment, 2);
    assertThat(cluster.download(cluster.north, EXPORTED, 0).statusCode()).isEqualTo(200);
  }

  @Test
  void aDownloadWhoseFirstBlockIsBadIsRefusedAtOnce() throws Exception {
    flip(importedSegment(), 0);

    assertThat(cluster.download(cluster.north, EXPORTED, 0).statusCode()).isEqualTo(422);
  }

  @Test
  void aDownloadWhoseSegmentIsMissingIsRefusedByItsName() throws Exception {
    Files.delete(importedSegment());

    Answer refusal = cluster.download(cluster.north, EXPORTED, 0);
    assertThat(refusal.statusCode()).isEqualTo(422);
    assertThat(refusal.text())
        .contains("\"code\":\"SOURCE_CORRUPT\"")
        .contains("segment 0 of snapshot s-export is missing from the region's store");
  }

  private Path importedSegment() throws Exception {
    cluster.imported(cluster.north, EXPORTED.value(), GEOMETRY, disk);
    AttemptId attempt =
        cluster.north.reporter.published(SegmentSealed.class).get(0).receipt().attempt();
    return FakeCoordinator.file(cluster.north, EXPORTED, 0, attempt);
  }

  /** Alters a byte of the block. */
  private static void flip(Path segment, int block) throws IOException {
    byte[] bytes = Files.readAllBytes(segment);
    bytes[SegmentEncryptor.headLength(GEOMETRY, 0) + block * 4096 + 100] ^= 1;
    Files.write(segment, bytes);
  }

  @Test
  void theManagementPortTellsMetricsAndHealth() throws Exception {
    assertThat(upload(ticket(), 0, blocks(0)).statusCode()).isEqualTo(200);
    assertThat(management("/health/live")).isEqualTo("live\n");
    assertThat(management("/health/ready")).isEqualTo("ready\n");
    assertThat(management("/metrics"))
        .contains("sealift_bytes_total{path=\"sealed\"} 4096.0")
        .contains("sealift_bytes_total{path=\"sendfile\"} 0.0")
        .contains("sealift_segments_total{outcome=\"sealed\"} 1.0")
        .contains("sealift_store_free")
        .contains("sealift_seal_speed_bytes_per_second");
  }

  private String management(String path) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create("http://" + cluster.north.services.managementEndpoint() + path))
            .timeout(Duration.ofSeconds(10))
            .build();
    return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString()).body();
  }
}
