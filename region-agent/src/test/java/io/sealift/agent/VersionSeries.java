package io.sealift.agent;

import static io.sealift.agent.FakeCoordinator.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.envelope.ManifestCodec;
import io.sealift.agent.envelope.Salts;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.Disk;
import io.sealift.blocks.disk.FileDisk;
import io.sealift.blocks.transfer.SealedChannel;
import io.sealift.blocks.transfer.SegmentOffer;
import io.sealift.blocks.transfer.SegmentSender;
import io.sealift.model.FailureException;
import io.sealift.model.KeyReference;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import io.sealift.model.digest.Hashes;
import io.sealift.net.http.BlockConnection;
import io.sealift.protocol.message.FileSharing;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.ReportMessage.SegmentSealed;
import io.sealift.protocol.message.ReportMessage.SegmentsLinked;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SnapshotPlan;
import io.sealift.protocol.message.SnapshotVerificationRange;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TransferMode;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.security.cipher.TransferCipher;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Versions of one disk, which the north imports and the south copies, each on the one before. */
final class VersionSeries implements AutoCloseable {
  static final int BLOCK = 4096;
  static final int BLOCKS = 16;
  static final int SEGMENT = BLOCKS * BLOCK;

  final FakeCoordinator cluster;
  FileSharing sharing = FileSharing.AT_ONCE;

  VersionSeries(Path directory) throws Exception {
    this.cluster = new FakeCoordinator(directory);
  }

  static SnapshotId id(int version) {
    return new SnapshotId("s-v" + version);
  }

  static SnapshotGeometry geometry(byte[] disk) {
    return new SnapshotGeometry(disk.length, BLOCK, SEGMENT);
  }

  static byte[] changed(byte[] disk, int... blocks) {
    byte[] newer = disk.clone();
    Arrays.stream(blocks).forEach(block -> newer[block * BLOCK]++);
    return newer;
  }

  private void buildOn(int version) {
    cluster.base = version == 0 ? Optional.empty() : Optional.of(id(version));
    cluster.baseAtSource = cluster.base;
    cluster.sharing = Optional.of(sharing);
  }

  /** Imports a version. {@code older} is 0 for none. */
  SourceSnapshot imported(int version, int older, byte[] disk) throws Exception {
    buildOn(older);
    TestRegion north = cluster.north;
    TestDisk bytes = new TestDisk(geometry(disk), disk);
    SnapshotPlan plan =
        new SnapshotPlan(
            id(version), geometry(disk), bytes.hashes().digest(), true, Optional.empty());
    PreparedSnapshot prepared = cluster.prepare(north, KeyReference.DEFAULT, plan, List.of());
    String ticket = cluster.uploadTicket(north, geometry(disk), prepared);
    BitSet linked = new BitSet();
    transfer(
        "/v1/links/%s/0".formatted(id(version)),
        ticket,
        channel -> linked.or(new SegmentOffer(channel).send(bytes.hashes())));
    List<SegmentReceipt> receipts = new ArrayList<>();
    north.reporter.published(SegmentsLinked.class).stream()
        .filter(report -> report.snapshotId().equals(id(version)))
        .forEach(report -> receipts.addAll(report.receipts()));
    for (BlockSet blocks : bytes.hashes().dataBlocks()) {
      if (!linked.get(blocks.segment())) {
        SegmentSender sender =
            new SegmentSender(file(disk), bytes.hashes(blocks.segment()), Optional.empty());
        transfer(
            "/v1/uploads/%s/%d".formatted(id(version), blocks.segment()),
            ticket,
            channel -> sender.serve(channel, TransferMode.PLAIN, _ -> {}));
        receipts.add(expect(north.reporter.last(), SegmentSealed.class).receipt());
      }
    }
    receipts.sort(Comparator.comparingInt(SegmentReceipt::segment));
    cluster.commit(north, plan, prepared, receipts);
    return new SourceSnapshot(north.region, id(version), prepared.sealId());
  }

  private static Disk file(byte[] disk) {
    return new FileDisk(
        new FileDisk.SparseFile() {
          @Override
          public long sizeBytes() {
            return disk.length;
          }

          @Override
          public void read(long position, byte[] target, int offset, int length) {
            System.arraycopy(disk, (int) position, target, offset, length);
          }
        },
        geometry(disk));
  }

  private interface Exchange {
    void run(SealedChannel channel) throws FailureException;
  }

  private void transfer(String path, String ticket, Exchange exchange) throws Exception {
    byte[] key = Salts.generate();
    try (BlockConnection connection =
            UserCalls.begin(
                new UserCalls(cluster.north).announce(path, ticket, key, TransferMode.PLAIN),
                path,
                new byte[0]);
        SealedChannel channel =
            new SealedChannel(
                SystemRuntime.INSTANCE,
                new Wire(connection),
                TransferCipher.ofClient(key),
                StopSignal.NONE)) {
      exchange.run(channel);
    }
  }

  private static final class Wire implements SealedChannel.ByteTransport {
    private final BlockConnection connection;
    private boolean hasHead;

    Wire(BlockConnection connection) {
      this.connection = connection;
    }

    @Override
    public void write(ByteBuffer frame) throws FailureException {
      connection.sendChunk(frame.flip(), StopSignal.NONE);
    }

    @Override
    public void read(byte[] target, int length, StopSignal stop) throws FailureException {
      if (!hasHead) {
        assertThat(connection.readHead(stop).status()).isEqualTo(200);
        hasHead = true;
      }
      connection.readFully(ByteBuffer.wrap(target, 0, length), stop);
    }

    @Override
    public boolean hasInput() throws FailureException {
      return connection.hasInput();
    }
  }

  /** A copy to the south whose equal segments are linked. */
  record Copy(SnapshotPlan plan, PreparedSnapshot prepared, List<SegmentReceipt> linked) {}

  Copy linked(SourceSnapshot source, int older) throws Exception {
    buildOn(older);
    SnapshotPlan plan = cluster.copyPlan(source.snapshotId(), source);
    PreparedSnapshot prepared =
        cluster.prepare(
            cluster.south,
            KeyReference.DEFAULT,
            plan,
            List.of(cluster.grantTicket(source, cluster.south)));
    TaskMessage.CopySegment any =
        cluster.copyTask(
            cluster.south, plan, prepared, receipts(cluster.north, source.snapshotId()).getFirst());
    var disk =
        new TaskMessage.DiskToLink(
            plan,
            prepared,
            any.sourceDigest(),
            any.pullTicket(),
            any.grantTicket(),
            any.base(),
            any.sharing());
    expect(
        cluster.south.run(new TaskMessage.LinkSegments(any.head(), List.of(disk))),
        ReportMessage.LinkingEnded.class);
    return new Copy(
        plan,
        prepared,
        cluster.south.reporter.published(SegmentsLinked.class).stream()
            .filter(report -> report.head().equals(any.head()))
            .flatMap(report -> report.receipts().stream())
            .toList());
  }

  /** Copies the other segments and commits. Returns the reports of these segments. */
  List<SegmentSealed> finish(Copy copy) throws Exception {
    SortedMap<Integer, SegmentReceipt> receipts = new TreeMap<>();
    copy.linked().forEach(receipt -> receipts.put(receipt.segment(), receipt));
    List<SegmentSealed> reports = new ArrayList<>();
    for (SegmentReceipt wanted : receipts(cluster.north, copy.plan().snapshotId())) {
      if (!receipts.containsKey(wanted.segment())) {
        reports.add(
            expect(
                cluster.south.run(
                    cluster.copyTask(cluster.south, copy.plan(), copy.prepared(), wanted)),
                SegmentSealed.class));
        receipts.put(wanted.segment(), reports.getLast().receipt());
      }
    }
    cluster.commit(cluster.south, copy.plan(), copy.prepared(), List.copyOf(receipts.values()));
    return reports;
  }

  /** Imports a version, and copies it. */
  List<SegmentSealed> released(int version, int older, byte[] disk) throws Exception {
    return finish(linked(imported(version, older, disk), older));
  }

  void delete(TestRegion region, int version) throws Exception {
    expect(
        region.run(
            new TaskMessage.DeleteSnapshots(cluster.head(region), List.of(id(version)), List.of())),
        ReportMessage.SnapshotsDeleted.class);
  }

  void assertWhole(TestRegion region, int version, byte[] disk) throws Exception {
    assertThat(Arrays.mismatch(cluster.exported(region, id(version), geometry(disk)), disk))
        .as("the first wrong byte of version %d in %s", version, region.region)
        .isEqualTo(-1);
  }

  static List<SegmentReceipt> receipts(TestRegion region, SnapshotId id) throws Exception {
    return ManifestCodec.parse(Files.readAllBytes(FakeCoordinator.manifest(region, id)))
        .claims()
        .segments();
  }

  static Path path(TestRegion region, int version, SegmentReceipt.File file) {
    return FakeCoordinator.file(region, id(version), file.name().segment(), file.name().attempt());
  }

  /** The bytes of all segment files, each counted once. */
  static long usedBytes(TestRegion region) throws IOException {
    Map<Object, Long> sizes = new HashMap<>();
    try (Stream<Path> files = Files.walk(region.directory.resolve("store/snapshots"))) {
      for (Path file : files.filter(path -> path.toString().endsWith(".seg")).toList()) {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        sizes.put(attributes.fileKey(), attributes.size());
      }
    }
    return sizes.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Checks a version, and returns the report. */
  ReportMessage.SnapshotsVerified verify(TestRegion region, int... versions) throws Exception {
    List<SnapshotVerificationRange> ranges = new ArrayList<>();
    for (int version : versions) {
      byte[] manifest = Files.readAllBytes(FakeCoordinator.manifest(region, id(version)));
      ranges.add(
          new SnapshotVerificationRange(
              id(version),
              Hashes.sha256Hex(manifest),
              cluster.planOf(id(version)).digest(),
              0,
              100,
              ranges.isEmpty() ? Optional.empty() : Optional.of(ranges.getLast().snapshotId())));
    }
    return expect(
        region.run(new TaskMessage.VerifySnapshots(cluster.head(region), ranges, Optional.empty())),
        ReportMessage.SnapshotsVerified.class);
  }

  @Override
  public void close() {
    cluster.close();
  }
}
