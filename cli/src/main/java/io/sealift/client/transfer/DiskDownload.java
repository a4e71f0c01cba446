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
import io.sealift.client.disk.Qcow2ClusterReader;
import io.sealift.client.format.ImageFormat;
import io.sealift.client.layout.ExportFileLayout;
import io.sealift.client.layout.Qcow2Layout;
import io.sealift.client.layout.SparseQcow2Layout;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.message.TransferMode;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * A single-use download of one disk to a file, a block device or a stream. Not thread-safe;
 * progress is reported on the calling thread.
 */
public final class DiskDownload {
  private final int diskIndex;

  private final SnapshotGeometry geometry;
  private final DownloadSettings settings;
  private final SegmentTransferRunner runner;

  private final AtomicLong bytesDone = new AtomicLong();
  private final AtomicLong bytesReceived = new AtomicLong();

  private volatile Optional<DiskHashes> diskHashes = Optional.empty();

  private Supplier<DeltaBase> baseSupplier = DeltaBase::none;

  /** Whether the base is the output itself, so that its matching blocks need no write. */
  private boolean isInPlace;

  private boolean isResumed;
  private boolean isErasing;
  private volatile boolean foundDamage;

  /**
   * The tickets and transfer settings that the downloads of one image's disks share.
   *
   * @param initialPermit the permit to start with
   * @param permitSource supplies a new permit when a segment is retried
   * @param timeout a download fails if no block arrives for this long
   */
  public record DownloadSettings(
      AgentTransferPermit initialPermit,
      AgentTransferPermit.Source permitSource,
      int connections,
      Duration timeout,
      TransferMode transfer) {}

  public DiskDownload(DownloadSettings settings, int diskIndex) {
    this.settings = settings;
    this.diskIndex = diskIndex;
    this.geometry = settings.initialPermit().disks().get(diskIndex).geometry();
    this.runner =
        new SegmentTransferRunner(
            settings.initialPermit(),
            settings.permitSource(),
            settings.connections(),
            settings.timeout());
  }

  public int diskIndex() {
    return diskIndex;
  }

  public long sizeBytes() {
    return geometry.sizeBytes();
  }

  /**
   * Returns the disk's segment hashes, verified against its digest. They are the only trusted
   * record of which parts of the disk are empty.
   */
  public DiskHashes hashes(TransferProgress progress) throws IOException, InterruptedException {
    if (diskHashes.isEmpty()) {
      runner.run(
          List.of(new SegmentTransferRunner.SegmentRef(diskIndex, 0, 0)),
          (agent, offeredDisk, segmentRef) ->
              diskHashes = Optional.of(requireSameGeometry(agent.hashes(offeredDisk))),
          bytesDone::get,
          progress::retrying);
    }
    return diskHashes.orElseThrow();
  }

  /**
   * Checks that the disk geometry announced by the cluster matches the geometry in the verified
   * hashes.
   */
  private DiskHashes requireSameGeometry(DiskHashes verifiedHashes)
      throws TransferRefusedException {
    if (!verifiedHashes.geometry().equals(geometry)) {
      throw new TransferRefusedException(
          "the cluster has stated another size than the disk's digest has; tell your administrator,"
              + " because it may be compromised");
    }
    return verifiedHashes;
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
  public void toFile(PartialExportFile partialFile, Path replaced, TransferProgress progress)
      throws IOException, InterruptedException {
    isResumed = !partialFile.isEmpty();
    partialFile.writeMetadataAndPadding();
    // Open the partial file for reading only when resuming, because opening makes a native call,
    // which is slow.
    try (DiskFile resumedFile =
            isResumed ? DiskFile.open(partialFile.file(), Files.size(partialFile.file())) : null;
        DiskFile baseFile =
            Files.isReadable(replaced) ? DiskFile.open(replaced, Files.size(replaced)) : null) {
      if (baseFile != null) {
        setBase(partialFile.diskIn(baseFile));
      }
      Disk resumedDisk =
          resumedFile == null ? null : new FileDisk(partialFile.diskIn(resumedFile), geometry);
      // A resumed export checks all segments, because the file may also be damaged where the
      // image is empty.
      run(
          isResumed ? allSegments() : dataSegments(progress),
          progress,
          (agent, offeredDisk, segmentRef) -> {
            int segment = segmentRef.segment();
            boolean isIntact =
                resumedDisk != null && keepOrErase(partialFile, resumedDisk, segment);
            if (!isIntact && !dataBlocks(segment).isEmpty()) {
              partialFile.commitSegment(
                  segment, fetch(agent, offeredDisk, segment, partialFile::write));
            }
          });
    } finally {
      // Stop reusing blocks of the old output file, because it is closed now.
      baseSupplier = DeltaBase::none;
    }
    partialFile.sync();
  }

  /**
   * Overwrites a device with the raw disk and then zeros, durably. Blocks that the device already
   * holds are reused instead of downloaded. The device cannot boot until the end.
   *
   * @throws LocalFileException if the device cannot be written
   * @throws CorruptDataException if no reachable copy matches the digest
   */
  public void toDevice(BlockDeviceWriter device, TransferProgress progress)
      throws IOException, InterruptedException {
    // Change nothing before the agent has answered.
    List<Integer> segments = dataSegments(progress);
    try (DiskFile content = DiskFile.open(device.path(), geometry.sizeBytes())) {
      DeviceOverwrite overwrite = new DeviceOverwrite(device, content);
      isInPlace = true;
      setBase(overwrite);
      run(
          segments,
          progress,
          (agent, offeredDisk, segmentRef) ->
              fetch(agent, offeredDisk, segmentRef.segment(), overwrite::update));

      isErasing = true;
      bytesDone.set(0);
      run(
          allSegments(),
          progress,
          (agent, offeredDisk, segmentRef) -> eraseGaps(overwrite, segmentRef.segment()));
      overwrite.finish(progress);
    }
  }

  /** Downloads only the disk's first block, which shows the kind of its content. */
  public ByteBuffer firstBlock(TransferProgress progress) throws IOException, InterruptedException {
    ByteBuffer first = ByteBuffer.allocate(geometry.blockSizeBytes());
    if (hashes(progress).dataBlocks(0).contains(0)) {
      run(
          List.of(0),
          progress,
          (agent, offeredDisk, segmentRef) ->
              fetch(
                  agent,
                  offeredDisk,
                  0,
                  missing -> missing.first(1),
                  (block, position) -> first.clear().put(block)));
      bytesDone.set(0);
    }
    return first.clear();
  }

  /**
   * Brings a file in the {@link SparseQcow2Layout} to this disk, and writes only what differs. Each
   * block is checked against its hash, also one that the file has already. So the file may have any
   * content before, and needs no sync.
   *
   * @param file is created if it is missing; no other program may use it meanwhile
   * @param olderFile a qcow2 file of any layout, from which blocks are reused if it exists
   * @throws LocalFileException if the file cannot be written
   * @throws CorruptDataException if no reachable copy matches the digest
   */
  public void toSparseQcow2(Path file, Path olderFile, TransferProgress progress)
      throws IOException, InterruptedException {
    var layout = new SparseQcow2Layout(geometry.sizeBytes(), hashes(progress).dataBlocks());
    if (Files.notExists(file)) {
      Files.createFile(file, PosixFilePermissions.asFileAttribute(AtomicFile.PRIVATE));
    }
    Path basePath = Files.exists(olderFile) ? olderFile : file;
    try (BlockDeviceWriter writer = openSparse(file, layout);
        DiskFile baseFile = DiskFile.open(basePath, Files.size(basePath))) {
      // Free the space first. If that is impossible, the old bytes stay, but no table maps them.
      layout.forEachUnusedRange((start, end) -> {
        var _ = writer.discard(start, end);
      });
      isInPlace = basePath.equals(file);
      setBase(
          isInPlace
              ? new ShiftedFile(baseFile, SparseQcow2Layout.DATA_OFFSET, geometry.sizeBytes())
              : Qcow2ClusterReader.of(baseFile));
      run(
          dataSegments(progress),
          progress,
          (agent, offeredDisk, segmentRef) ->
              fetch(
                  agent,
                  offeredDisk,
                  segmentRef.segment(),
                  (block, position) ->
                      writer.update(block, SparseQcow2Layout.DATA_OFFSET + position)));
      layout.writeMetadata(writer::update);
    } catch (FailureException e) {
      throw LocalFileException.of(e);
    } finally {
      baseSupplier = DeltaBase::none;
    }
  }

  /**
   * Locks the file, and gives it the layout's length. Erases its header, so that it counts as
   * unfinished until its new tables are written.
   */
  private static BlockDeviceWriter openSparse(Path file, SparseQcow2Layout layout)
      throws IOException {
    BlockDeviceWriter writer = BlockDeviceWriter.open(file);
    try (RandomAccessFile content = new RandomAccessFile(file.toFile(), "rw")) {
      content.writeInt(0);
      content.setLength(layout.sizeBytes());
      return writer;
    } catch (IOException e) {
      writer.close();
      throw e;
    }
  }

  /** The part of a file that starts at {@code shift}. */
  private record ShiftedFile(DiskFile file, long shift, long sizeBytes)
      implements FileDisk.SparseFile {
    @Override
    public void read(long position, byte[] target, int offset, int length) throws FailureException {
      file.read(shift + position, target, offset, length);
    }

    @Override
    public long nextData(long position) {
      return file.nextData(shift + position) - shift;
    }

    @Override
    public long endOfData(long position) {
      return file.endOfData(shift + position) - shift;
    }
  }

  private void eraseGaps(DeviceOverwrite device, int segment) throws LocalFileException {
    BitSet dataBlocks = dataBlocks(segment).toBitSet();
    int count = geometry.blocksIn(segment);
    dataBlocks.set(count);
    for (int block = dataBlocks.nextClearBit(0); block < count; ) {
      int next = dataBlocks.nextSetBit(block);
      long start = geometry.blockOffset(segment, block);
      long end = Math.min(geometry.sizeBytes(), geometry.blockOffset(segment, next));
      device.erase(start, end);
      bytesDone.addAndGet(end - start);
      block = dataBlocks.nextClearBit(next);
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
    if (settings.connections() != 1) {
      throw new IllegalStateException("a stream needs its segments in order");
    }
    SequentialDiskWriter output = new SequentialDiskWriter(stream, layout(format, progress));
    run(
        dataSegments(progress),
        progress,
        (agent, offeredDisk, segmentRef) -> {
          output.expect(dataBlocks(segmentRef.segment()));
          fetch(agent, offeredDisk, segmentRef.segment(), output::write);
        });
    output.finish();
  }

  private BlockSet dataBlocks(int segment) {
    return diskHashes.orElseThrow().dataBlocks(segment);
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
      SegmentTransferRunner.TransferAction action)
      throws IOException, InterruptedException {
    long dataBytes = hashes(progress).dataBytes();
    long total = isErasing ? geometry.sizeBytes() - dataBytes : dataBytes;
    runner.run(
        segments.stream()
            .map(segment ->
                new SegmentTransferRunner.SegmentRef(
                    diskIndex, segment, dataBlocks(segment).bytes()))
            .toList(),
        action,
        () -> {
          progress.report(bytesDone.get(), total);
          return bytesDone.get();
        },
        progress::retrying);
  }

  /**
   * Verifies a segment of the partial file. Returns true if it is intact; otherwise zeroes the
   * segment and returns false.
   */
  private boolean keepOrErase(PartialExportFile partialFile, Disk resumedDisk, int segment)
      throws IOException, FailureException {
    if (partialFile.contains(segment)) {
      if (diskHashes.orElseThrow().contains(resumedDisk.hashes(segment))) {
        bytesDone.addAndGet(dataBlocks(segment).bytes());
        return true;
      }
      foundDamage = true;
    }
    BlockSet blocks = resumedDisk.dataBlocks(segment);
    for (int block : blocks.numbers()) {
      partialFile.write(
          ByteBuffer.allocate(blocks.length(block)), geometry.blockOffset(segment, block));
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
    return isResumed && bytesReceived.get() == 0 ? "checking" : "receiving";
  }

  /**
   * Whether a resumed export found a damaged segment in its partial file, and downloaded it again.
   */
  public boolean foundDamage() {
    return foundDamage;
  }

  public long receivedBytes() {
    return bytesReceived.get();
  }

  /**
   * Downloads one segment, and passes each block with its disk offset to the sink. Returns the
   * total size of the blocks.
   */
  private long fetch(
      AgentClient agent,
      AgentTransferPermit.OfferedDisk offeredDisk,
      int segment,
      ExportFileLayout.Sink<LocalFileException> sink)
      throws IOException, InterruptedException, FailureException {
    return fetch(agent, offeredDisk, segment, missing -> missing, sink);
  }

  private long fetch(
      AgentClient agent,
      AgentTransferPermit.OfferedDisk offeredDisk,
      int segment,
      UnaryOperator<BlockSet> selection,
      ExportFileLayout.Sink<LocalFileException> sink)
      throws IOException, InterruptedException, FailureException {
    AtomicLong segmentBytes = new AtomicLong();
    SegmentWriter counter =
        block -> {
          segmentBytes.addAndGet(block.length());
          bytesDone.addAndGet(block.length());
        };
    SegmentWriter writer =
        block -> {
          try {
            sink.write(
                ByteBuffer.wrap(block.plain(), 0, block.length()),
                geometry.blockOffset(segment, block.number()));
          } catch (LocalFileException e) {
            throw e.asFailure();
          }
          counter.write(block);
        };
    TransferMode transfer =
        settings.permitSource().allowedMode(offeredDisk.snapshotId(), settings.transfer());
    boolean complete = false;
    try (DeltaBase base = baseSupplier.get()) {

      agent.download(
          offeredDisk,
          segment,
          transfer,
          channel -> {
            ChannelSegmentSource source =
                new ChannelSegmentSource(channel, geometry, segment, bytesReceived::addAndGet);
            diskHashes.orElseThrow().require(source.hashes());
            try (VerifiedBlockBuffer buffer = new VerifiedBlockBuffer(geometry.blockSizeBytes())) {
              Function<SegmentWriter, SegmentReceiver> receiverFor =
                  target ->
                      new SegmentReceiver(
                          SystemRuntime.INSTANCE,
                          source.hashes(),
                          target,
                          buffer,
                          channel.keepAliveSignal());
              SegmentReceiver local = receiverFor.apply(isInPlace ? counter : writer);
              local.reuseLocalBlocks(base);
              receiverFor.apply(writer).fetch(selection.apply(local.missing()), source);
            }
            source.sendDone(new byte[0]);
          });
      complete = true;
      return segmentBytes.get();
    } finally {
      if (!complete) {
        bytesDone.addAndGet(-segmentBytes.get());
      }
    }
  }

  /**
   * Sets an older local disk, of any size, from which equal blocks are reused instead of
   * downloaded.
   */
  private void setBase(FileDisk.SparseFile baseFile) {
    if (settings.transfer() == TransferMode.FULL || baseFile.sizeBytes() == 0) {
      return;
    }
    Disk baseDisk =
        new FileDisk(
            baseFile,
            new SnapshotGeometry(
                Math.min(baseFile.sizeBytes(), SnapshotGeometry.MAX_SIZE_BYTES),
                geometry.blockSizeBytes(),
                geometry.segmentSizeBytes()));

    baseSupplier = () -> DeltaBase.of(baseDisk);
  }
}
