package io.sealift.cli.disk;

import io.sealift.cli.client.Pauses;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.protocol.Transfer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Uploads the disks of an image to an agent of its region. Segments that the image already has are
 * not sent again. Their digests are compared with the disk instead, so that an image never mixes
 * two files or two states of a file.
 */
public final class ImageUpload {
  private static final long FIRST_RECEIPT_PAUSE_MILLIS = 20;
  private static final long LAST_RECEIPT_PAUSE_MILLIS = 300;
  private static final String NO_DATA = "";

  private final List<DiskFile> disks;
  private final int connections;
  private final Duration patience;
  private final AgentLink link;
  private final AtomicLong sent = new AtomicLong();

  /** The data of the segments in {@link #known}, and of the whole image, in bytes. */
  private final AtomicLong bytesKnown = new AtomicLong();

  private final AtomicLong bytesTotal = new AtomicLong();

  /** For each segment that is being sent, the number of its bytes that are on their way. */
  private final Map<SegmentTransfers.Piece, AtomicLong> moving = new ConcurrentHashMap<>();

  /** For each segment, the attempt that stored the bytes of the file, or {@link #NO_DATA}. */
  private final Map<SegmentTransfers.Piece, String> known = new ConcurrentHashMap<>();

  /**
   * Creates an upload of these disks, in the order of the import request.
   *
   * @param transfer how blocks are sent
   */
  public ImageUpload(List<DiskFile> disks, int connections, Duration patience, Transfer transfer) {
    this.disks = List.copyOf(disks);
    this.connections = connections;
    this.patience = patience;
    this.link = new AgentLink(transfer, System::nanoTime);
  }

  /**
   * Uploads the disks. Returns when the image has every segment that holds data, with the bytes of
   * the files.
   *
   * @return for each disk, the segments that hold data
   */
  public List<BitSet> run(TransferOffer.Source offers, TransferProgress progress)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + patience.toNanos();
    Pauses pauses = new Pauses(FIRST_RECEIPT_PAUSE_MILLIS, LAST_RECEIPT_PAUSE_MILLIS);
    while (true) {
      TransferOffer offer = offers.fetch();
      requireFits(offer);
      List<SegmentTransfers.Piece> open = pieces(offer);
      if (!open.isEmpty()) {
        expect(offer, open);
        new SegmentTransfers(offer, offers, connections, patience)
            .run(open, this::settle, () -> report(progress), progress::retrying);
        deadline = System.nanoTime() + patience.toNanos();
      } else if (hasAll(offer)) {
        break;
      } else if (System.nanoTime() > deadline) {
        throw new IOException("the agent has not confirmed the last segments to the coordinator");
      } else {
        pauses.sleep();
      }
    }
    for (DiskFile disk : disks) {
      disk.requireIntact();
    }
    return dataSegments();
  }

  /**
   * Compares the disks with an available image that an earlier run has completed.
   *
   * @param offers returns offers for downloading the image
   */
  public void compare(TransferOffer.Source offers, TransferProgress progress)
      throws IOException, InterruptedException {
    TransferOffer offer = offers.fetch();
    requireFits(offer);
    known.clear();
    bytesKnown.set(0);
    List<SegmentTransfers.Piece> all = pieces(offer);
    expect(offer, all);
    new SegmentTransfers(offer, offers, connections, patience)
        .run(all, this::compare, () -> report(progress), progress::retrying);
    for (DiskFile disk : disks) {
      disk.requireIntact();
    }
  }

  /** Whether the disks have the bytes of an available image. Stops at the first difference. */
  public boolean equalsImage(TransferOffer.Source offers, TransferProgress progress)
      throws IOException, InterruptedException {
    try {
      compare(offers, progress);
      return true;
    } catch (LocalFileException.Differs e) {
      return false;
    }
  }

  /**
   * Whether the disks have the bytes of all segments that an unfinished import has. Sends nothing.
   */
  public boolean continues(TransferOffer.Source offers, TransferProgress progress)
      throws IOException, InterruptedException {
    TransferOffer offer = offers.fetch();
    requireFits(offer);
    List<SegmentTransfers.Piece> stored =
        pieces(offer).stream()
            .filter(piece -> offer.disks().get(piece.disk()).uploads().containsKey(piece.segment()))
            .toList();
    expect(offer, stored);
    try {
      new SegmentTransfers(offer, offers, connections, patience)
          .run(stored, this::settle, () -> report(progress), progress::retrying);
      return true;
    } catch (LocalFileException.Differs e) {
      return false;
    }
  }

  private void compare(
      AgentClient agent, TransferOffer.OfferedDisk offered, SegmentTransfers.Piece piece)
      throws IOException, InterruptedException {
    DiskFile disk = disks.get(piece.disk());
    int segment = piece.segment();
    BitSet blocks = disk.dataBlocks(offered.geometry(), segment);
    boolean hasData = offered.dataSegments().contains(segment);
    if (hasData == blocks.isEmpty()
        || (hasData
            && !agent
                .digest(offered, segment)
                .equals(disk.digest(offered.geometry(), segment, blocks)))) {
      throw disk.differs(segment);
    }
    count(offered.geometry(), piece, blocks);
  }

  private void report(TransferProgress progress) {
    long bytesMoving = moving.values().stream().mapToLong(AtomicLong::get).sum();
    long total = bytesTotal.get();
    progress.report(Math.min(total, bytesKnown.get() + bytesMoving), total);
  }

  /** Expects data in all these segments, except in the holes of the files. */
  private void expect(TransferOffer offer, List<SegmentTransfers.Piece> open) {
    long bytes = 0;
    for (SegmentTransfers.Piece piece : open) {
      if (!known.containsKey(piece)) {
        bytes += writtenBytes(offer.disks().get(piece.disk()).geometry(), piece);
      }
    }
    bytesTotal.set(bytesKnown.get() + bytes);
  }

  /** Replaces the expected data of a segment by the data that it has. */
  private void count(SnapshotGeometry geometry, SegmentTransfers.Piece piece, BitSet blocks) {
    long bytes = lengthOf(geometry, piece.segment(), blocks);
    bytesTotal.addAndGet(bytes - writtenBytes(geometry, piece));
    bytesKnown.addAndGet(bytes);
  }

  private long writtenBytes(SnapshotGeometry geometry, SegmentTransfers.Piece piece) {
    BitSet written = disks.get(piece.disk()).writtenBlocks(geometry, piece.segment());
    return lengthOf(geometry, piece.segment(), written);
  }

  private static long lengthOf(SnapshotGeometry geometry, int segment, BitSet blocks) {
    return blocks.stream().mapToLong(block -> geometry.blockLength(segment, block)).sum();
  }

  private void requireFits(TransferOffer offer) throws IOException {
    if (offer.disks().size() != disks.size()) {
      throw new IOException("the coordinator expects another number of disks");
    }
    for (int disk = 0; disk < disks.size(); disk++) {
      if (offer.disks().get(disk).geometry().sizeBytes() != disks.get(disk).sizeBytes()) {
        throw new IOException("the coordinator expects a disk of another size");
      }
    }
  }

  /**
   * Returns the segments that must be sent or compared. A segment is compared if the image has it
   * from an attempt that this upload does not know.
   */
  private List<SegmentTransfers.Piece> pieces(TransferOffer offer) {
    List<SegmentTransfers.Piece> open = new ArrayList<>();
    for (int disk = 0; disk < disks.size(); disk++) {
      TransferOffer.OfferedDisk offered = offer.disks().get(disk);
      for (int segment = 0; segment < offered.geometry().segmentCount(); segment++) {
        SegmentTransfers.Piece piece = new SegmentTransfers.Piece(disk, segment);
        String attempt = known.get(piece);
        if (attempt == null || !offered.uploads().getOrDefault(segment, attempt).equals(attempt)) {
          open.add(piece);
        }
      }
    }
    return open;
  }

  private boolean hasAll(TransferOffer offer) {
    return known.entrySet().stream()
        .allMatch(
            entry ->
                entry.getValue().equals(NO_DATA)
                    || offer
                        .disks()
                        .get(entry.getKey().disk())
                        .uploads()
                        .containsKey(entry.getKey().segment()));
  }

  private List<BitSet> dataSegments() {
    List<BitSet> segments = new ArrayList<>();
    disks.forEach(disk -> segments.add(new BitSet()));
    known.forEach(
        (piece, attempt) ->
            segments.get(piece.disk()).set(piece.segment(), !attempt.equals(NO_DATA)));
    return segments;
  }

  /** Returns how many bytes were transferred. */
  public long sentBytes() {
    return sent.get();
  }

  private void settle(
      AgentClient agent, TransferOffer.OfferedDisk offered, SegmentTransfers.Piece piece)
      throws IOException, InterruptedException {
    DiskFile disk = disks.get(piece.disk());
    SnapshotGeometry geometry = offered.geometry();
    int segment = piece.segment();
    BitSet blocks = disk.dataBlocks(geometry, segment);
    String attempt = offered.uploads().get(segment);
    if (attempt != null) {
      if (blocks.isEmpty()
          || !agent
              .uploadedDigest(offered, segment, attempt)
              .equals(disk.digest(geometry, segment, blocks))) {
        throw disk.differs(segment);
      }
    } else if (blocks.isEmpty()) {
      attempt = NO_DATA;
    } else {
      disk.requireIntact();
      attempt = send(agent, offered, piece, blocks);
    }
    if (known.put(piece, attempt) == null) {
      count(geometry, piece, blocks);
    }
  }

  private String send(
      AgentClient agent,
      TransferOffer.OfferedDisk offered,
      SegmentTransfers.Piece piece,
      BitSet blocks)
      throws IOException, InterruptedException {
    DiskFile disk = disks.get(piece.disk());
    int segment = piece.segment();
    SnapshotGeometry geometry = offered.geometry();
    AtomicLong settled = new AtomicLong();
    AtomicLong transferred = new AtomicLong();
    moving.put(piece, settled);
    try {
      String attempt =
          agent.upload(
              offered,
              new HeldBlocks(
                  geometry,
                  segment,
                  blocks,
                  (block, target) -> disk.read(geometry, segment, block, target)),
              link,
              new AgentClient.Meter() {
                @Override
                public void transferred(long bytes) {
                  transferred.addAndGet(bytes);
                  settled.addAndGet(bytes);
                }

                @Override
                public void skipped(long bytes) {
                  settled.addAndGet(bytes);
                }
              });
      sent.addAndGet(transferred.get());
      return attempt;
    } catch (IOException e) {
      disk.requireIntact();
      throw e;
    } finally {
      moving.remove(piece);
    }
  }
}
