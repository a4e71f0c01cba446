package io.sealift.client.transfer;

import io.sealift.client.disk.LocalDisk;
import io.sealift.client.disk.LocalFileException;
import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.StopSignal;
import io.sealift.disk.Blocks;
import io.sealift.disk.Disk;
import io.sealift.disk.FileDisk;
import io.sealift.protocol.Transfer;
import io.sealift.schedule.Backoff;
import io.sealift.schedule.Retries;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Uploads the disks of an image to an agent of its region. Segments that the image already has are
 * not sent again. Their digests are compared with the disk instead, so that an image never mixes
 * two files or two states of a file.
 */
public final class ImageUpload {

  private final List<LocalDisk> disks;
  private final int connections;
  private final Duration timeout;
  private final Transfer transfer;
  private final AtomicLong sent = new AtomicLong();

  /** The data of the segments in {@link #known}, and of the whole image, in bytes. */
  private final AtomicLong bytesKnown = new AtomicLong();

  private final AtomicLong bytesTotal = new AtomicLong();

  /** For each segment that is being sent, the number of its bytes that are on their way. */
  private final Map<SegmentTransfers.Piece, AtomicLong> moving = new ConcurrentHashMap<>();

  /**
   * For each segment, the attempt that stored its bytes. Empty only if the file has no data there.
   */
  private final Map<SegmentTransfers.Piece, Optional<String>> known = new ConcurrentHashMap<>();

  /**
   * Creates an upload of these disks, in the order of the import request.
   *
   * @param transfer how blocks are sent
   */
  public ImageUpload(List<LocalDisk> disks, int connections, Duration timeout, Transfer transfer) {
    this.disks = List.copyOf(disks);
    this.connections = connections;
    this.timeout = timeout;
    this.transfer = transfer;
  }

  /**
   * Uploads the disks. Returns when the image has every segment that holds data, with the bytes of
   * the files.
   *
   * @return for each disk, the segments that hold data
   */
  public List<BitSet> run(
      TransferOffer first, TransferOffer.Source offers, TransferProgress progress)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    Retries retries = new Retries(Backoff.POLL);
    for (TransferOffer offer = first; ; offer = offers.fetch()) {
      requireFits(offer);
      List<SegmentTransfers.Piece> open = pieces(offer);
      if (!open.isEmpty()) {
        expect(offer, open);
        new SegmentTransfers(offer, offers, connections, timeout)
            .run(open, this::settle, () -> report(progress), progress::retrying);
        deadline = System.nanoTime() + timeout.toNanos();
      } else if (hasAll(offer)) {
        break;
      } else if (System.nanoTime() > deadline) {
        throw new IOException("the agent has not confirmed the last segments to the coordinator");
      } else {
        retries.pause();
      }
    }
    for (LocalDisk disk : disks) {
      disk.requireIntactAtEnd();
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
    new SegmentTransfers(offer, offers, connections, timeout)
        .run(all, this::compare, () -> report(progress), progress::retrying);
    for (LocalDisk disk : disks) {
      disk.requireIntactAtEnd();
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
      new SegmentTransfers(offer, offers, connections, timeout)
          .run(stored, this::settle, () -> report(progress), progress::retrying);
      return true;
    } catch (LocalFileException.Differs e) {
      return false;
    }
  }

  private void compare(
      AgentClient agent, TransferOffer.OfferedDisk offered, SegmentTransfers.Piece piece)
      throws IOException, InterruptedException, FailureException {
    LocalDisk file = disks.get(piece.disk());
    Disk disk = new FileDisk(file, offered.geometry());
    int segment = piece.segment();
    Blocks blocks = disk.dataBlocks(segment);
    boolean hasData = offered.dataSegments().contains(segment);
    if (hasData == blocks.isEmpty()
        || (hasData
            && !agent.digest(offered, segment).equals(disk.digest(blocks, StopSignal.NONE)))) {
      throw differs(file, segment);
    }
    count(piece, blocks);
  }

  private long report(TransferProgress progress) {
    long bytesMoving = moving.values().stream().mapToLong(AtomicLong::get).sum();
    long total = bytesTotal.get();
    progress.report(Math.min(total, bytesKnown.get() + bytesMoving), total);
    return bytesKnown.get() + bytesMoving;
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
  private void count(SegmentTransfers.Piece piece, Blocks blocks) {
    bytesTotal.addAndGet(blocks.bytes() - writtenBytes(blocks.geometry(), piece));
    bytesKnown.addAndGet(blocks.bytes());
  }

  private long writtenBytes(SnapshotGeometry geometry, SegmentTransfers.Piece piece) {
    return new FileDisk(disks.get(piece.disk()), geometry).writtenBlocks(piece.segment()).bytes();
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
        String stored = offered.uploads().get(segment);
        if (!known.containsKey(piece)
            || (stored != null && !Optional.of(stored).equals(known.get(piece)))) {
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
                entry.getValue().isEmpty()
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
        (piece, attempt) -> segments.get(piece.disk()).set(piece.segment(), attempt.isPresent()));
    return segments;
  }

  public long sentBytes() {
    return sent.get();
  }

  private void settle(
      AgentClient agent, TransferOffer.OfferedDisk offered, SegmentTransfers.Piece piece)
      throws IOException, InterruptedException, FailureException {
    LocalDisk file = disks.get(piece.disk());
    Disk disk = new FileDisk(file, offered.geometry());
    int segment = piece.segment();
    Blocks blocks = disk.dataBlocks(segment);
    Optional<String> attempt = Optional.ofNullable(offered.uploads().get(segment));
    if (attempt.isPresent()) {
      if (blocks.isEmpty()
          || !agent
              .uploadedDigest(offered, segment, attempt.get())
              .equals(disk.digest(blocks, StopSignal.NONE))) {
        throw differs(file, segment);
      }
    } else if (!blocks.isEmpty()) {
      file.requireIntact();
      attempt = Optional.of(send(agent, offered, piece, blocks));
    }
    if (known.put(piece, attempt) == null) {
      count(piece, blocks);
    }
  }

  private String send(
      AgentClient agent,
      TransferOffer.OfferedDisk offered,
      SegmentTransfers.Piece piece,
      Blocks blocks)
      throws IOException, InterruptedException, FailureException {
    LocalDisk file = disks.get(piece.disk());
    AtomicLong settled = new AtomicLong();
    AtomicLong transferred = new AtomicLong();
    moving.put(piece, settled);
    try {
      String attempt =
          agent.upload(
              offered,
              new FileDisk(file, offered.geometry()),
              blocks,
              transfer,
              (settledBytes, sentBytes) -> {
                settled.addAndGet(settledBytes);
                transferred.addAndGet(sentBytes);
              });
      sent.addAndGet(transferred.get());
      return attempt;
    } catch (IOException | FailureException e) {
      file.requireIntact();
      throw e;
    } finally {
      moving.remove(piece);
    }
  }

  /** Creates the error for a disk that differs from the data that was imported earlier. */
  private static LocalFileException differs(LocalDisk disk, int segment)
      throws IOException, InterruptedException {
    disk.requireIntact();
    return new LocalFileException.Differs(
        "%s is not the disk that this import started with: segment %d differs"
            .formatted(disk.shown(), segment));
  }
}
