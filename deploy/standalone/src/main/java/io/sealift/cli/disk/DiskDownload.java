package io.sealift.cli.disk;

import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.StopSignal;
import io.sealift.delta.ChannelSource;
import io.sealift.delta.LinkSpeed;
import io.sealift.delta.OlderVersion;
import io.sealift.delta.PageIndexes;
import io.sealift.delta.Pages;
import io.sealift.disk.Blocks;
import io.sealift.disk.Disk;
import io.sealift.disk.FileDisk;
import io.sealift.disk.SegmentWriter;
import io.sealift.protocol.Transfer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Downloads the missing segments of a partial disk over several connections at once. Bytes of an
 * earlier export stay only if the agent reports an equal digest for their segment.
 */
public final class DiskDownload {
  private final PartialDisk part;
  private final boolean continues;
  private final Optional<DiskFile> older;
  private final Optional<PageIndexes> indexes;
  private final LinkSpeed link = new LinkSpeed();
  private final Transfer transfer;
  private final int connections;
  private final Duration patience;
  private final AtomicLong done = new AtomicLong();
  private final AtomicLong received = new AtomicLong();
  private volatile boolean damaged;

  /**
   * Creates a download into this file.
   *
   * @param older an older version of the disk, from which equal blocks and pages are taken
   */
  public DiskDownload(
      PartialDisk part,
      Optional<DiskFile> older,
      int connections,
      Duration patience,
      Transfer transfer) {
    this.part = part;
    this.continues = !part.isEmpty();
    this.transfer = transfer;
    this.older = older.filter(file -> transfer != Transfer.FULL && file.sizeBytes() > 0);
    // The cache takes time to start, and a new file needs none.
    this.indexes =
        this.older.map(file -> PageIndexes.ofBytes(Runtime.getRuntime().maxMemory() / 2));
    this.connections = connections;
    this.patience = patience;
  }

  /**
   * Downloads the missing segments of the disk with this number.
   *
   * @param first the offer that the partial disk was opened with
   */
  public void run(
      int diskNumber, TransferOffer first, TransferOffer.Source offers, TransferProgress progress)
      throws IOException, InterruptedException {
    TransferOffer.OfferedDisk disk = part.disk();
    SnapshotGeometry geometry = disk.geometry();
    // Opening loads a native library, which would delay a new export.
    try (DiskFile earlier = continues ? DiskFile.open(part.file(), geometry.sizeBytes()) : null) {
      // Damage can also be in segments where the image is empty.
      List<SegmentTransfers.Piece> pieces =
          IntStream.range(0, geometry.segmentCount())
              .filter(segment -> continues || disk.dataSegments().contains(segment))
              .mapToObj(segment -> new SegmentTransfers.Piece(diskNumber, segment))
              .toList();
      new SegmentTransfers(first, offers, connections, patience)
          .run(
              pieces,
              (agent, offered, piece) -> {
                boolean kept =
                    earlier != null && keepOrErase(agent, offered, earlier, piece.segment());
                if (!kept && disk.dataSegments().contains(piece.segment())) {
                  fetch(agent, offered, piece.segment());
                }
              },
              () -> progress.report(done.get(), disk.dataBytes()),
              progress::retrying);
    }
  }

  /** Returns true if the file contains the correct segment. Otherwise, leaves only zeros there. */
  private boolean keepOrErase(
      AgentClient agent, TransferOffer.OfferedDisk disk, DiskFile earlier, int segment)
      throws IOException, InterruptedException, FailureException {
    SnapshotGeometry geometry = disk.geometry();
    Disk file = new FileDisk(earlier, geometry);
    Blocks blocks = file.dataBlocks(segment);
    if (part.contains(segment) && disk.dataSegments().contains(segment)) {
      if (file.digest(blocks, StopSignal.NONE).equals(agent.digest(disk, segment))) {
        done.addAndGet(blocks.bytes());
        return true;
      }
      damaged = true;
    }
    for (int block : blocks.numbers()) {
      part.write(
          ByteBuffer.allocate(geometry.blockLength(segment, block)),
          geometry.blockOffset(segment, block));
    }
    return false;
  }

  /** Whether the file of an earlier export is being checked, and nothing was received yet. */
  public boolean isChecking() {
    return continues && received.get() == 0;
  }

  /** Whether a finished segment of an earlier export had to be received again. */
  public boolean foundDamage() {
    return damaged;
  }

  /** Returns how many bytes were transferred. */
  public long receivedBytes() {
    return received.get();
  }

  private void fetch(AgentClient agent, TransferOffer.OfferedDisk disk, int segment)
      throws IOException, InterruptedException, FailureException {
    SnapshotGeometry geometry = disk.geometry();
    AtomicLong shown = new AtomicLong();
    SegmentWriter writer =
        (block, plain, length) -> {
          try {
            part.write(ByteBuffer.wrap(plain, 0, length), geometry.blockOffset(segment, block));
          } catch (LocalFileException e) {
            throw e.asFailure();
          }
          shown.addAndGet(length);
          done.addAndGet(length);
        };
    boolean complete = false;
    try (OlderVersion version = olderVersion(geometry)) {
      agent.download(
          disk,
          segment,
          channel -> {
            ChannelSource source =
                new ChannelSource(
                    channel, geometry, segment, Pages.of(disk.snapshotId()), received::addAndGet);
            source.receive(version, writer, link, link.way(transfer, Long.MAX_VALUE));
            source.done(new byte[0]);
          });
      part.add(segment, shown.get());
      complete = true;
    } finally {
      if (!complete) {
        done.addAndGet(-shown.get());
      }
    }
  }

  /** The older file may have had another size. */
  private OlderVersion olderVersion(SnapshotGeometry newer) {
    return older
        .map(
            file ->
                OlderVersion.open(
                    "file",
                    () ->
                        new FileDisk(
                            file,
                            new SnapshotGeometry(
                                Math.min(file.sizeBytes(), SnapshotGeometry.MAX_SIZE_BYTES),
                                newer.blockSizeBytes(),
                                newer.segmentSizeBytes())),
                    newer,
                    indexes.orElseThrow()))
        .orElseGet(OlderVersion::none);
  }
}
