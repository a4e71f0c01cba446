package io.sealift.client.transfer;

import io.sealift.client.disk.DiskFile;
import io.sealift.client.disk.LocalFileException;
import io.sealift.client.disk.OutputDevice;
import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.StopSignal;
import io.sealift.delta.BlockMapPage;
import io.sealift.delta.ChannelSource;
import io.sealift.delta.LinkSpeed;
import io.sealift.delta.OlderVersion;
import io.sealift.delta.PageIndexes;
import io.sealift.delta.Pages;
import io.sealift.disk.Blocks;
import io.sealift.disk.Disk;
import io.sealift.disk.FileDisk;
import io.sealift.disk.SegmentWriter;
import io.sealift.disk.image.ImageFormat;
import io.sealift.disk.layout.DiskLayout;
import io.sealift.disk.layout.Qcow2Layout;
import io.sealift.protocol.Transfer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Downloads one disk of an image, once: to a file, a block device or a stream. One thread calls its
 * methods, and also gets the reports of progress.
 */
public final class DiskDownload {
  private final int number;
  private final TransferOffer.OfferedDisk disk;
  private final SnapshotGeometry geometry;
  private final Route route;
  private final SegmentTransfers transfers;
  private final LinkSpeed link = new LinkSpeed();
  private final AtomicLong done = new AtomicLong();
  private final AtomicLong received = new AtomicLong();

  /** The blocks of the segments with data, as far as they are known. */
  private final Map<Integer, Blocks> map = new ConcurrentHashMap<>();

  private Supplier<OlderVersion> older = OlderVersion::none;
  private boolean continues;
  private boolean isErasing;
  private volatile boolean damaged;

  /**
   * The way to an image's data.
   *
   * @param timeout a download fails if no block arrives for this long
   */
  public record Route(
      TransferOffer first,
      TransferOffer.Source offers,
      int connections,
      Duration timeout,
      Transfer transfer) {}

  public DiskDownload(Route route, int number) {
    this.route = route;
    this.number = number;
    this.disk = route.first().disks().get(number);
    this.geometry = disk.geometry();
    this.transfers =
        new SegmentTransfers(route.first(), route.offers(), route.connections(), route.timeout());
  }

  public int number() {
    return number;
  }

  public TransferOffer.OfferedDisk disk() {
    return disk;
  }

  /** Returns the layout of a raw or qcow2 file. For qcow2, it asks the agent for the block map. */
  public DiskLayout layout(ImageFormat format, TransferProgress progress)
      throws IOException, InterruptedException {
    if (format == ImageFormat.RAW) {
      return new DiskLayout.Raw(geometry.sizeBytes());
    }
    readMap(progress);
    return new Qcow2Layout(geometry.sizeBytes(), map.values());
  }

  private void readMap(TransferProgress progress) throws IOException, InterruptedException {
    run(
        BlockMapPage.containing(
            disk.dataSegments().stream().filter(segment -> !map.containsKey(segment)).toList()),
        progress,
        (agent, offered, piece) -> {
          for (Blocks blocks : agent.blockMap(offered, piece.segment())) {
            map.put(blocks.segment(), blocks);
          }
        });
    disk.requireFits(map.values());
  }

  /**
   * Completes a file, and makes it durable. Bytes of an earlier export stay only if the agent
   * reports an equal digest for their segment.
   *
   * @param replaced if this file exists, equal blocks and pages are taken from it
   */
  public void toFile(PartialDisk part, Path replaced, TransferProgress progress)
      throws IOException, InterruptedException {
    continues = !part.isEmpty();
    part.writeFrame();
    // Opened only for a continued export, because opening loads a native library, which is slow.
    try (DiskFile earlier = continues ? DiskFile.open(part.file(), Files.size(part.file())) : null;
        DiskFile old =
            Files.isReadable(replaced) ? DiskFile.open(replaced, Files.size(replaced)) : null) {
      if (old != null) {
        compareWith(part.diskIn(old));
      }
      Disk present = earlier == null ? null : new FileDisk(part.diskIn(earlier), geometry);
      // A continued export checks all segments, because the file may also be damaged where the
      // image is empty.
      run(
          continues ? allSegments() : disk.dataSegments(),
          progress,
          (agent, offered, piece) -> {
            int segment = piece.segment();
            boolean kept = present != null && keepOrErase(agent, offered, part, present, segment);
            if (!kept && disk.dataSegments().contains(segment)) {
              part.add(segment, fetch(agent, offered, segment, part::write));
            }
          });
    } finally {
      // Frees the index of the older version, because the next disk needs the memory.
      older = OlderVersion::none;
    }
    part.sync();
  }

  /**
   * Overwrites the start of a device with the raw disk, durably. Its content is the older version.
   */
  public void toDevice(OutputDevice device, TransferProgress progress)
      throws IOException, InterruptedException {
    try (DiskFile old = DiskFile.open(device.path(), geometry.sizeBytes())) {
      compareWith(old);
      run(
          disk.dataSegments(),
          progress,
          (agent, offered, piece) -> fetch(agent, offered, piece.segment(), device::update));
    }
    // Zeros come last, because pages of the older version may be in their places.
    isErasing = true;
    done.set(0);
    run(allSegments(), progress, (agent, offered, piece) -> eraseGaps(device, piece.segment()));
    device.sync();
  }

  private void eraseGaps(OutputDevice device, int segment) throws LocalFileException {
    BitSet data = map.containsKey(segment) ? map.get(segment).toBitSet() : new BitSet();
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
   * Writes a raw or qcow2 file from its first byte to its last. The route must have one connection.
   */
  public void toStream(WritableByteChannel stream, ImageFormat format, TransferProgress progress)
      throws IOException, InterruptedException {
    if (route.connections() != 1) {
      throw new IllegalStateException("a stream needs its segments in order");
    }
    readMap(progress);
    OrderedOutput output = new OrderedOutput(stream, layout(format, progress));
    run(
        disk.dataSegments(),
        progress,
        (agent, offered, piece) -> {
          output.expect(Objects.requireNonNull(map.get(piece.segment())));
          fetch(agent, offered, piece.segment(), output::write);
        });
    output.finish();
  }

  private List<Integer> allSegments() {
    return IntStream.range(0, geometry.segmentCount()).boxed().toList();
  }

  private void run(
      Collection<Integer> segments, TransferProgress progress, SegmentTransfers.Mover mover)
      throws IOException, InterruptedException {
    long total = isErasing ? geometry.sizeBytes() - disk.dataBytes() : disk.dataBytes();
    transfers.run(
        segments.stream().map(segment -> new SegmentTransfers.Piece(number, segment)).toList(),
        mover,
        () -> {
          progress.report(done.get(), total);
          return done.get();
        },
        progress::retrying);
  }

  /** Returns true if the file contains the correct segment. Otherwise, leaves only zeros there. */
  private boolean keepOrErase(
      AgentClient agent,
      TransferOffer.OfferedDisk offered,
      PartialDisk part,
      Disk present,
      int segment)
      throws IOException, InterruptedException, FailureException {
    Blocks blocks = present.dataBlocks(segment);
    if (part.contains(segment) && disk.dataSegments().contains(segment)) {
      if (present.digest(blocks, StopSignal.NONE).equals(agent.digest(offered, segment))) {
        done.addAndGet(blocks.bytes());
        return true;
      }
      damaged = true;
    }
    for (int block : blocks.numbers()) {
      part.write(ByteBuffer.allocate(blocks.length(block)), geometry.blockOffset(segment, block));
    }
    return false;
  }

  /**
   * Names the current work for the progress display. A continued export shows as checking until it
   * receives the first block.
   */
  public String state() {
    if (isErasing) {
      return "zeroing";
    }
    return continues && received.get() == 0 ? "checking" : "receiving";
  }

  /** Whether a finished segment of an earlier export had to be received again. */
  public boolean foundDamage() {
    return damaged;
  }

  public long receivedBytes() {
    return received.get();
  }

  /**
   * Passes each block with its position on the disk to the sink. Returns the bytes of all blocks.
   */
  private long fetch(
      AgentClient agent,
      TransferOffer.OfferedDisk offered,
      int segment,
      DiskLayout.Sink<LocalFileException> sink)
      throws IOException, InterruptedException, FailureException {
    AtomicLong shown = new AtomicLong();
    SegmentWriter writer =
        (block, plain, length) -> {
          try {
            sink.write(ByteBuffer.wrap(plain, 0, length), geometry.blockOffset(segment, block));
          } catch (LocalFileException e) {
            throw e.asFailure();
          }
          shown.addAndGet(length);
          done.addAndGet(length);
        };
    boolean complete = false;
    try (OlderVersion version = older.get()) {
      version.useFor(route.transfer());
      agent.download(
          offered,
          segment,
          channel -> {
            ChannelSource source =
                new ChannelSource(
                    channel, geometry, segment, Pages.of(disk.snapshotId()), received::addAndGet);
            Blocks known = map.putIfAbsent(segment, source.blocks());
            if (known != null && !known.toBitSet().equals(source.blocks().toBitSet())) {
              throw new LocalFileException(TransferOffer.WRONG_MAP).asFailure();
            }
            source.receive(version, writer, link, link.way(route.transfer(), Long.MAX_VALUE));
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

  /** Uses these bytes as the older version. It may have another size. */
  private void compareWith(FileDisk.Bytes bytes) {
    if (route.transfer() == Transfer.FULL || bytes.sizeBytes() == 0) {
      return;
    }
    Disk old =
        new FileDisk(
            bytes,
            new SnapshotGeometry(
                Math.min(bytes.sizeBytes(), SnapshotGeometry.MAX_SIZE_BYTES),
                geometry.blockSizeBytes(),
                geometry.segmentSizeBytes()));
    PageIndexes indexes = PageIndexes.ofBytes(Runtime.getRuntime().maxMemory() / 2);
    older = () -> OlderVersion.of(old, indexes);
  }
}
