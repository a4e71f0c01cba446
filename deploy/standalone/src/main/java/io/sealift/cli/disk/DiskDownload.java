package io.sealift.cli.disk;

import io.sealift.copy.SnapshotGeometry;
import io.sealift.delta.Pages;
import io.sealift.protocol.Transfer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Downloads the missing segments of a partial disk over several connections at once. Bytes of an
 * earlier export stay only if the agent reports an equal digest for their segment.
 */
public final class DiskDownload {
  private final PartialDisk part;
  private final boolean continues;
  private final Optional<DiskFile> older;
  private final Optional<OlderFile> olderPages;
  private final AgentLink link;
  private final int connections;
  private final Duration patience;
  private final AtomicLong done = new AtomicLong();
  private final AtomicLong received = new AtomicLong();
  private volatile boolean damaged;

  /**
   * Creates a download into this file.
   *
   * @param older an older version of the disk, from which equal blocks and pages are taken
   * @param nanoTime the clock that measures the link
   */
  public DiskDownload(
      PartialDisk part,
      Optional<DiskFile> older,
      int connections,
      Duration patience,
      Transfer transfer,
      LongSupplier nanoTime) {
    this.part = part;
    this.continues = !part.isEmpty();
    this.link = new AgentLink(transfer, nanoTime);
    this.older = link.comparesBlocks() ? older : Optional.empty();
    this.olderPages =
        this.older.map(file -> new OlderFile(file, new Pages(part.disk().snapshotId())));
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
      throws IOException, InterruptedException {
    SnapshotGeometry geometry = disk.geometry();
    BitSet blocks = earlier.dataBlocks(geometry, segment);
    if (part.contains(segment) && disk.dataSegments().contains(segment)) {
      if (earlier.digest(geometry, segment, blocks).equals(agent.digest(disk, segment))) {
        done.addAndGet(
            blocks.stream().mapToLong(block -> geometry.blockLength(segment, block)).sum());
        return true;
      }
      damaged = true;
    }
    for (int block : blocks.stream().toArray()) {
      part.write(
          ByteBuffer.allocate(geometry.blockLength(segment, block)),
          DiskFile.positionOf(geometry, segment, block));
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
      throws IOException, InterruptedException {
    SnapshotGeometry geometry = disk.geometry();
    AtomicLong shown = new AtomicLong();
    SegmentDownload.Sink sink =
        new SegmentDownload.Sink() {
          @Override
          public void write(int block, byte[] bytes, int length) throws IOException {
            part.write(
                ByteBuffer.wrap(bytes, 0, length), DiskFile.positionOf(geometry, segment, block));
            shown.addAndGet(length);
            done.addAndGet(length);
          }

          @Override
          public void received(int bytes) {
            received.addAndGet(bytes);
          }

          @Override
          public boolean wantsPages() {
            return link.isIndexWorthwhile(disk.dataBytes(), received.get());
          }
        };
    boolean complete = false;
    try {
      new SegmentDownload(agent, disk, held(geometry, segment), olderPages, sink).run(link);
      part.add(segment, shown.get());
      complete = true;
    } finally {
      if (!complete) {
        done.addAndGet(-shown.get());
      }
    }
  }

  private HeldBlocks held(SnapshotGeometry geometry, int segment) {
    return new HeldBlocks(
        geometry,
        segment,
        older.map(file -> file.olderBlocks(geometry, segment)).orElseGet(BitSet::new),
        (block, target) -> {
          try {
            return older.orElseThrow().read(geometry, segment, block, target);
          } catch (LocalFileException e) {
            return 0; // Equal to no block, so it is received.
          }
        });
  }
}
