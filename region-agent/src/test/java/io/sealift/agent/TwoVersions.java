package io.sealift.agent;

import static io.sealift.agent.FakeCoordinator.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.transfer.FaultProxy;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.ReportMessage.SegmentSealed;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SnapshotPlan;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TransferMode;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** The north has two versions of a disk, each under its own key. The south has the older one. */
final class TwoVersions implements AutoCloseable {
  static final int BLOCK = 64 << 10;

  /** Three segments of eight blocks. */
  static final SnapshotGeometry SMALL = new SnapshotGeometry(24 * BLOCK, BLOCK, 8 * BLOCK);

  /** The older version at a site. */
  static final SnapshotId OLD = new SnapshotId("s-old");

  /** The older version in the north. */
  static final SnapshotId KEPT = new SnapshotId("s-kept");

  static final SnapshotId NEW = new SnapshotId("s-new");

  final FakeCoordinator cluster;
  final byte[] older;
  final byte[] newer;
  final SourceSnapshot source;
  private final TestRegion north;
  private final SnapshotGeometry geometry;
  private int copies;

  /**
   * Prepares an older and a newer version.
   *
   * @param change makes the newer version from a copy of the older one, which is random
   */
  TwoVersions(Path directory, SnapshotGeometry geometry, UnaryOperator<byte[]> change)
      throws Exception {
    this.cluster = new FakeCoordinator(directory);
    this.north = cluster.north;
    this.geometry = geometry;
    this.older = random((int) geometry.sizeBytes(), 1);
    this.newer = change.apply(older.clone());
    importedUnderOwnKey(KEPT, older);
    this.source = importedUnderOwnKey(NEW, newer);
    cluster.importKey = KeyReference.DEFAULT;
    cluster.imported(cluster.south, OLD.value(), geometry, older);
    // The import stands for a copy, which leaves no fingerprints.
    cluster.south.services.store().cache().deleteFilesOf(OLD);
    cluster.base = Optional.of(OLD);
    cluster.baseAtSource = Optional.of(KEPT);
    cluster.transfer = TransferMode.COMPACT;
  }

  static byte[] random(int length, long seed) {
    byte[] bytes = new byte[length];
    new SplittableRandom(seed).nextBytes(bytes);
    return bytes;
  }

  /** Changes one byte of each page. */
  static byte[] touched(byte[] disk) {
    for (int at = 2000; at < disk.length; at += 4096) {
      disk[at] ^= 1;
    }
    return disk;
  }

  /** Moves all bytes towards the start. Those of the start come last. */
  static byte[] moved(byte[] disk, int bytes) {
    return ByteBuffer.allocate(disk.length)
        .put(disk, bytes, disk.length - bytes)
        .put(disk, 0, bytes)
        .array();
  }

  private SourceSnapshot importedUnderOwnKey(SnapshotId id, byte[] disk) throws Exception {
    changeKeyOf(id, TaskMessage.KeyAction.CREATE);
    cluster.importKey = KeyReference.of(keyOf(id));
    return cluster.imported(north, id.value(), geometry, disk);
  }

  static KeyId keyOf(SnapshotId id) {
    return new KeyId(KeyId.PREFIX + id.value().substring(2));
  }

  void changeKeyOf(SnapshotId id, TaskMessage.KeyAction action) throws Exception {
    Optional<Integer> days =
        Optional.of(7).filter(any -> action == TaskMessage.KeyAction.SCHEDULE_DELETION);
    expect(
        north.run(
            new TaskMessage.ChangeKey(
                cluster.head(north),
                action,
                keyOf(id),
                FakeCoordinator.ACCOUNT,
                "",
                days,
                Optional.empty())),
        ReportMessage.KeyChanged.class);
  }

  /** Starts a third region, which has these bytes as its older version. */
  TestRegion west(byte[] disk) throws Exception {
    TestRegion west = cluster.add("west");
    cluster.imported(west, OLD.value(), geometry, disk);
    return west;
  }

  /** A copy of the newer version that is prepared. */
  record Copy(SnapshotPlan plan, PreparedSnapshot prepared) {
    SourceSnapshot in(TestRegion site) {
      return new SourceSnapshot(site.region, plan.snapshotId(), prepared.sealId());
    }
  }

  Copy prepare(TestRegion site, SourceSnapshot from) throws Exception {
    copies++;
    SnapshotPlan plan = cluster.copyPlan(new SnapshotId("s-copy" + copies), from);
    return new Copy(
        plan,
        cluster.prepare(
            site, KeyReference.DEFAULT, plan, List.of(cluster.grantTicket(from, site))));
  }

  /** The receipts of a snapshot's segments, in their order. */
  static List<SegmentReceipt> receipts(TestRegion region, SnapshotId id) {
    return region.reporter.published(SegmentSealed.class).stream()
        .filter(report -> report.snapshotId().equals(id))
        .map(SegmentSealed::receipt)
        .sorted(Comparator.comparingInt(SegmentReceipt::segment))
        .toList();
  }

  static Path file(TestRegion region, SnapshotId id, int segment) {
    return FakeCoordinator.file(region, id, segment, receipts(region, id).get(segment).attempt());
  }

  TaskMessage.CopySegment task(TestRegion site, Copy copy, int segment) throws IOException {
    return cluster.copyTask(site, copy.plan(), copy.prepared(), receipts(north, NEW).get(segment));
  }

  /** Copies the newer version from the north. See {@link #finish}. */
  long copyTo(TestRegion site) throws Exception {
    return finish(site, prepare(site, source));
  }

  /**
   * Copies all segments, and checks each byte of the result. Returns the traffic that the site has
   * reported.
   */
  long finish(TestRegion site, Copy copy) throws Exception {
    long bytes = 0;
    for (int segment = 0; segment < geometry.segmentCount(); segment++) {
      bytes += expect(site.run(task(site, copy, segment)), SegmentSealed.class).transferredBytes();
    }
    commit(site, copy);
    return bytes;
  }

  /** Commits the reported segments, and checks each byte of the result. */
  void commit(TestRegion site, Copy copy) throws Exception {
    SnapshotId id = copy.plan().snapshotId();
    cluster.commit(site, copy.plan(), copy.prepared(), receipts(site, id));
    assertThat(Arrays.mismatch(cluster.exported(site, id, geometry), newer))
        .as("the first wrong byte")
        .isEqualTo(-1);
  }

  /**
   * Copies to the south. The listener sees each request for the block port before the north gets
   * it.
   */
  long watchedCopy(Consumer<String> requests) throws Exception {
    try (FaultProxy proxy = cluster.throughProxy(FaultProxy.Fault.CUT, 0, 0)) {
      proxy.rewriting(
          request -> {
            requests.accept(request);
            return request;
          },
          answer -> answer);
      return copyTo(cluster.south);
    } finally {
      cluster.south.meet(north.registration());
    }
  }

  /**
   * Copies to the south. Returns what it has asked for, such as {@code patches}, without repeats.
   */
  List<String> requestsOfCopy() throws Exception {
    List<String> requests = new CopyOnWriteArrayList<>();
    watchedCopy(requests::add);
    return requests.stream()
        .filter(request -> request.startsWith("GET /v1/"))
        .map(request -> request.split("/", -1)[2])
        .distinct()
        .toList();
  }

  static CommittedSnapshots snapshots(TestRegion region) {
    return new CommittedSnapshots(
        SystemRuntime.INSTANCE,
        region.region,
        region.services.store(),
        region.kms,
        (snapshot, segment) -> {});
  }

  /** The north's patch of a segment between its own two versions. */
  Path sharedPatch(int segment) {
    return north.services.store().cache().patchPath(NEW, segment, KEPT.value());
  }

  @Override
  public void close() {
    cluster.close();
  }
}
