package io.sealift.client.transfer;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.Disk;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.blocks.disk.FileDisk;
import io.sealift.blocks.disk.SegmentWriter;
import io.sealift.blocks.disk.VerifiedBlockBuffer;
import io.sealift.blocks.patch.DeltaBase;
import io.sealift.blocks.transfer.ChannelSegmentSource;
import io.sealift.blocks.transfer.SegmentReceiver;
import io.sealift.client.disk.BlockDeviceWriter;
import io.sealift.client.disk.DiskFile;
import io.sealift.client.disk.LocalFileException;
import io.sealift.client.format.ImageFormat;
import io.sealift.client.layout.ExportFileLayout;
import io.sealift.client.layout.Qcow2Layout;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.message.TransferMode;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A single-use download of one disk to a file, a block device or a stream. Not thread-safe;
 * progress is reported on the calling thread.
 */
public final class DiskDownload {
  private final int number;

  private final SnapshotGeometry geometry;
  private final DownloadSettings route;
  private final SegmentTransferRunner transfers;

  private final AtomicLong done = new AtomicLong();
  private final AtomicLong received = new AtomicLong();

  private volatile Optional<DiskHashes> list = Optional.empty();

  private Supplier<DeltaBase> older = DeltaBase::none;
  private boolean continues;
  private boolean isErasing;
  private volatile boolean damaged;

  /**
   * The tickets and transfer settings that the downloads of one image's disks share.
   *
   * @param first the permit to start with
   * @param offers supplies a new permit when a segment is retried
   * @param timeout a download fails if no block arrives for this long
   */
  public record DownloadSettings(
      AgentTransferPermit first,
      AgentTransferPermit.Source offers,
      int connections,
      Duration timeout,
      TransferMode transfer) {}

  public DiskDownload(DownloadSettings route, int number) {
    this.route = route;
    this.number = number;
    this.geometry = route.first().disks().get(number).geometry();
    this.transfers =
        new SegmentTransferRunner(
            route.first(), route.offers(), route.connections(), route.timeout());
  }

  public int number() {
    return number;
  }

  public long sizeBytes() {
    return geometry.sizeBytes();
  }

  /**
   * Returns the disk's segment hashes, verified against its digest. They are the only trusted
   * record of which parts of the disk are empty.
   */
  public DiskHashes hashes(TransferProgress progress) throws IOException, InterruptedException {
    if (list.isEmpty()) {
      transfers.run(
          List.of(new SegmentTransferRunner.SegmentRef(number, 0)),
          (agent, offered, piece) -> list = Optional.of(withSameGeometry(agent.hashes(offered))),
          done::get,
          progress::retrying);
    }
    return list.orElseThrow();
  }

  /**
   * Checks that the disk geometry announced by the cluster matches the geometry in the verified
   * hashes.
   */
  private DiskHashes withSameGeometry(DiskHashes checked) throws TransferRefusedException {
    if (!checked.geometry().equals(geometry)) {
      throw new TransferRefusedException(
          "the cluster has stated another size than the disk's digest has; tell your administrator,"
              + " because it may be compromised");
    }
    return checked;
  }

  /** Returns the layout of a raw or qcow2 file. */
  public ExportFileLayout layout(ImageFormat format, TransferProgress progress)
      throws IOException, InterruptedException {
    return format == ImageFormat.RAW
        ? new ExportFileLayout.Raw(geometry.sizeBytes())
        : new Qcow2Layout(geometry.sizeBytes(), hashes(progress).dataBlocks());
  }

  /**
   * Downloads the disk's missing segments into a partial export file, and syncs the file. When it
   * resumes an interrupted export, it keeps only the segments that match the digest.
   *
   * @param replaced the file that the export will replace; if it exists, its matching blocks are
   *     reused
   * @throws LocalFileException if the file cannot be written
   * @throws CorruptDataException if no reachable copy matches the digest
   */
  public void toFile(PartialExportFile part, Path replaced, TransferProgress progress)
      throws IOException, InterruptedException {
    continues = !part.isEmpty();
    part.writeFrame();
    // Open the partial file for reading only when resuming, because opening loads a native library,
    // which is slow.
    try (DiskFile earlier = continues ? DiskFile.open(part.file(), Files.size(part.file())) : null;
        DiskFile old =
            Files.isReadable(replaced) ? DiskFile.open(replaced, Files.size(replaced)) : null) {
      if (old != null) {
        compareWith(part.diskIn(old));
      }
      Disk present = earlier == null ? null : new FileDisk(part.diskIn(earlier), geometry);
      // A resumed export checks all segments, because the file may also be damaged where the
      // image is empty.
      run(
          continues ? allSegments() : dataSegments(progress),
          progress,
          (agent, offered, piece) -> {
            int segment = piece.segment();
            boolean kept = present != null && keepOrErase(part, present, segment);
            if (!kept && !dataBlocks(segment).isEmpty()) {
              part.add(segment, fetch(agent, offered, segment, part::write));
            }
          });
    } finally {
      // Stop reusing blocks of the old output file, because it is closed now.
      older = DeltaBase::none;
    }
    part.sync();
  }

  /**
   * Overwrites the start of a device with the raw disk, durably. Blocks that the device already
   * holds are reused instead of downloaded.
   *
   * @throws LocalFileException if the device cannot be written
   * @throws CorruptDataException if no reachable copy matches the digest
   */
  public void toDevice(BlockDeviceWriter device, TransferProgress progress)
      throws IOException, InterruptedException {
    try (DiskFile old = DiskFile.open(device.path(), geometry.sizeBytes())) {
      compareWith(old);
      run(
          dataSegments(progress),
          progress,
          (agent, offered, piece) -> fetch(agent, offered, piece.segment(), device::update));
    }

    isErasing = true;
    done.set(0);
    run(allSegments(), progress, (agent, offered, piece) -> eraseGaps(device, piece.segment()));
    device.sync();
  }

  private void eraseGaps(BlockDeviceWriter device, int segment) throws LocalFileException {
    BitSet data = dataBlocks(segment).toBitSet();
    int count = geometry.blocksIn(segment);
    data.set(count);
    for (int block = data.nextClearBit(0); block < count; ) {
      int next = data.nextSetBit(block);
      long start = geometry.blockOffset(segment, block);
      long end = Math.min(geometry.sizeBytes(), geometry.blockOffset(segment, next));
      device.erase(start, end);
      done.addAndGet(end - start);
      block = data.nextClearBit(next);
    }
  }

  /**
   * Writes a raw or qcow2 file from its first byte to its last. The download must be configured
   * with a single connection.
   *
   * @throws LocalFileException if the stream cannot be written
   * @throws CorruptDataException if no reachable copy matches the digest
   */
  public void toStream(WritableByteChannel stream, ImageFormat format, TransferProgress progress)
      throws IOException, InterruptedException {
    if (route.connections() != 1) {
      throw new IllegalStateException("a stream needs its segments in order");
    }
    SequentialDiskWriter output = new SequentialDiskWriter(stream, layout(format, progress));
    run(
        dataSegments(progress),
        progress,
        (agent, offered, piece) -> {
          output.expect(dataBlocks(piece.segment()));
          fetch(agent, offered, piece.segment(), output::write);
        });
    output.finish();
  }

  private BlockSet dataBlocks(int segment) {
    return list.orElseThrow().dataBlocks(segment);
  }

  private List<Integer> dataSegments(TransferProgress progress)
      throws IOException, InterruptedException {
    return hashes(progress).dataBlocks().stream().map(BlockSet::segment).toList();
  }

  private List<Integer> allSegments() {
    return IntStream.range(0, geometry.segmentCount()).boxed().toList();
  }

  private void run(
      Collection<Integer> segments,
      TransferProgress progress,
      SegmentTransferRunner.TransferAction mover)
      throws IOException, InterruptedException {
    long dataBytes = hashes(progress).dataBytes();
    long total = isErasing ? geometry.sizeBytes() - dataBytes : dataBytes;
    transfers.run(
        segments.stream()
            .map(segment -> new SegmentTransferRunner.SegmentRef(number, segment))
            .toList(),
        mover,
        () -> {
          progress.report(done.get(), total);
          return done.get();
        },
        progress::retrying);
  }

  /**
   * Verifies a segment of the partial file. Returns true if it is intact; otherwise zeroes the
   * segment and returns false.
   */
  private boolean keepOrErase(PartialExportFile part, Disk present, int segment)
      throws IOException, FailureException {
    if (part.contains(segment)) {
      if (list.orElseThrow().contains(present.hashes(segment))) {
        done.addAndGet(dataBlocks(segment).bytes());
        return true;
      }
      damaged = true;
    }
    BlockSet blocks = present.dataBlocks(segment);
    for (int block : blocks.numbers()) {
      part.write(ByteBuffer.allocate(blocks.length(block)), geometry.blockOffset(segment, block));
    }
    return false;
  }

  /**
   * Names the current work for the progress display. A resumed export shows as "checking" until it
   * receives the first block.
   */
  public String state() {
    if (isErasing) {
      return "zeroing";
    }
    return continues && received.get() == 0 ? "checking" : "receiving";
  }

  /**
   * Whether a resumed export found a damaged segment in its partial file, and downloaded it again.
   */
  public boolean foundDamage() {
    return damaged;
  }

  public long receivedBytes() {
    return received.get();
  }

  /**
   * Downloads one segment, and passes each block with its disk offset to the sink. Returns the
   * total size of the blocks.
   */
  private long fetch(
      AgentClient agent,
      AgentTransferPermit.OfferedDisk offered,
      int segment,
      ExportFileLayout.Sink<LocalFileException> sink)
      throws IOException, InterruptedException, FailureException {
    AtomicLong shown = new AtomicLong();
    SegmentWriter writer =
        block -> {
          try {
            sink.write(
                ByteBuffer.wrap(block.plain(), 0, block.length()),
                geometry.blockOffset(segment, block.number()));
          } catch (LocalFileException e) {
            throw e.asFailure();
          }
          shown.addAndGet(block.length());
          done.addAndGet(block.length());
        };
    TransferMode transfer = route.offers().limit(offered.snapshotId(), route.transfer());
    boolean complete = false;
    try (DeltaBase version = older.get()) {

      agent.download(
          offered,
          segment,
          transfer,
          channel -> {
            ChannelSegmentSource source =
                new ChannelSegmentSource(channel, geometry, segment, received::addAndGet);
            list.orElseThrow().require(source.hashes());
            try (VerifiedBlockBuffer buffer = new VerifiedBlockBuffer(geometry.blockSizeBytes())) {
              SegmentReceiver receiver =
                  new SegmentReceiver(
                      SystemRuntime.INSTANCE,
                      source.hashes(),
                      writer,
                      buffer,
                      channel.whileWorking());
              receiver.take(version);
              receiver.fetch(receiver.missing(), source);
            }
            source.done(new byte[0]);
          });
      complete = true;
      return shown.get();
    } finally {
      if (!complete) {
        done.addAndGet(-shown.get());
      }
    }
  }

  /**
   * Sets an older local disk, of any size, from which equal blocks are reused instead of
   * downloaded.
   */
  private void compareWith(FileDisk.SparseFile bytes) {
    if (route.transfer() == TransferMode.FULL || bytes.sizeBytes() == 0) {
      return;
    }
    Disk old =
        new FileDisk(
            bytes,
            new SnapshotGeometry(
                Math.min(bytes.sizeBytes(), SnapshotGeometry.MAX_SIZE_BYTES),
                geometry.blockSizeBytes(),
                geometry.segmentSizeBytes()));

    older = () -> DeltaBase.of(old);
  }
}
