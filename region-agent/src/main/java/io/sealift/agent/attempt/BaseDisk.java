package io.sealift.agent.attempt;

import io.sealift.agent.envelope.Manifest;
import io.sealift.agent.envelope.SegmentOpener;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.snapshot.OpenedSnapshot;
import io.sealift.agent.snapshot.StoredSegment;
import io.sealift.agent.store.StoreException;
import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.SnapshotId;
import io.sealift.copy.StopSignal;
import io.sealift.delta.PageIndex;
import io.sealift.delta.Pages;
import io.sealift.protocol.SegmentReceipt;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An older version of a disk, from this region's store. What did not change since then need not be
 * transferred. If the older version cannot be read, more is transferred, and the copy is the same.
 * Used by one thread at a time.
 */
public final class BaseDisk implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(BaseDisk.class);

  private final CommittedSnapshots snapshots;
  private final SnapshotGeometry geometry;
  private Optional<SnapshotId> unopened;
  private byte[] cipher = {};
  private byte[] plain = {};
  private @Nullable OpenedSnapshot opened;
  private @Nullable StoredSegment segment;
  private int segmentNumber = -1;
  private long openedBlock = -1;
  private int suspected = -1;

  private BaseDisk(
      CommittedSnapshots snapshots, Optional<SnapshotId> base, SnapshotGeometry geometry) {
    this.snapshots = snapshots;
    this.unopened = base;
    this.geometry = geometry;
  }

  /**
   * Opens the base at its first use, because each opening uses its key. The result holds nothing if
   * that is not possible.
   */
  public static BaseDisk open(
      CommittedSnapshots snapshots, Optional<SnapshotId> base, SnapshotGeometry geometry) {
    return new BaseDisk(snapshots, base, geometry);
  }

  private @Nullable OpenedSnapshot disk() {
    if (unopened.isPresent()) {
      SnapshotId base = unopened.get();
      unopened = Optional.empty();
      try {
        OpenedSnapshot found = snapshots.openAgain(base);
        if (found.manifest().geometry().hasSameBlocksAs(geometry)) {
          opened = found;
          cipher = new byte[geometry.blockSizeBytes()];
          plain = new byte[geometry.blockSizeBytes()];
        } else {
          found.close();
        }
      } catch (FailureException e) {
        skipped(base, 0, e);
      }
    }
    return opened;
  }

  private void skipped(SnapshotId base, int number, FailureException cause) {
    if (number != suspected) {
      suspected = number;
      snapshots.readFailed(base, number, cause);
    }
    LOGGER
        .atInfo()
        .addKeyValue("reason", cause.getMessage())
        .log("cannot read the older version, transferring more");
  }

  /** The open base's id. */
  public SnapshotId id() {
    return Objects.requireNonNull(disk()).manifest().snapshotId();
  }

  /** Whether anything may be found here. */
  public boolean isOpen() {
    return disk() != null;
  }

  /**
   * Whether the base contains the same plain bytes as the source's block, at the same place. If so,
   * the loan's buffers receive the plain bytes, and the ciphertext as the source has it.
   */
  public boolean holds(SegmentOpener source, int number, int block, BlockBuffers.Loan buffers) {
    int length = read(number, block);
    if (length == 0 || !source.holds(block, plain, length, buffers.cipher())) {
      return false;
    }
    System.arraycopy(plain, 0, buffers.plain(), 0, length);
    return true;
  }

  /**
   * Copies a block into the start of {@code target}. Returns its length, or 0 if the base has no
   * such block or cannot read it.
   */
  public int copyBlock(int number, int block, byte[] target) {
    int length = read(number, block);
    System.arraycopy(plain, 0, target, 0, length);
    return length;
  }

  /**
   * Finds pages by their fingerprints, anywhere in the base. Returns the number of an equal page
   * for each of them, or -1.
   */
  public long[] find(
      long[] fingerprints, PageIndexes indexes, PageIndexes.Use use, Pages pages, StopSignal stop)
      throws FailureException {
    long[] places = new long[fingerprints.length];
    Arrays.fill(places, -1);
    if (isOpen()) {
      PageIndex index = indexes.of(use, pages(), empty -> fill(empty, pages, stop), stop);
      for (int page = 0; page < places.length; page++) {
        if (fingerprints[page] != Pages.ZERO) {
          places[page] = index.find(fingerprints[page]);
        }
      }
      if (index.pages() < pages()) {
        findNeighbours(fingerprints, places, 1, pages, stop);
        findNeighbours(fingerprints, places, -1, pages, stop);
      }
    }
    return places;
  }

  /**
   * Finds pages that the index omits. Files keep the order of their pages, so they are next to
   * pages that were found.
   *
   * @param direction 1 for following pages, -1 for preceding ones
   */
  private void findNeighbours(
      long[] fingerprints, long[] places, int direction, Pages pages, StopSignal stop)
      throws FailureException {
    byte[] bytes = new byte[Pages.BYTES];
    for (int i = 1; i < places.length; i++) {
      int page = direction > 0 ? i : places.length - 1 - i;
      long found = places[page - direction];
      long next = found + direction;
      // The index compares only a part of a fingerprint, so an equal neighbour replaces its result.
      if (places[page] != next && fingerprints[page] != Pages.ZERO && found >= 0 && next >= 0) {
        stop.check();
        if (copy(next, bytes, 0)
            && pages.fingerprint(bytes, 0, bytes.length) == fingerprints[page]) {
          places[page] = next;
        }
      }
    }
    Arrays.fill(bytes, (byte) 0);
  }

  /**
   * Copies pages of the base to {@code target}, one for each place that is not negative. Returns
   * the pages that were copied. The others cannot be read any more.
   */
  public BitSet copyPages(long[] places, byte[] target, StopSignal stop) throws FailureException {
    // In the order of the base, so that each of its blocks is opened once.
    TreeMap<Long, List<Integer>> pages = new TreeMap<>();
    for (int page = 0; page < places.length; page++) {
      if (places[page] >= 0) {
        pages.computeIfAbsent(places[page], place -> new ArrayList<>()).add(page);
      }
    }
    BitSet copied = new BitSet();
    for (Map.Entry<Long, List<Integer>> place : pages.entrySet()) {
      // Each page may be in another block, and opening a thousand blocks takes seconds.
      stop.check();
      for (int page : place.getValue()) {
        copied.set(page, copy(place.getKey(), target, page * Pages.BYTES));
      }
    }
    return copied;
  }

  private boolean copy(long page, byte[] target, int offset) {
    long at = page * Pages.BYTES;
    int number = (int) (at / geometry.segmentSizeBytes());
    long inSegment = at % geometry.segmentSizeBytes();
    int length = read(number, (int) (inSegment / geometry.blockSizeBytes()));
    int from = (int) (inSegment % geometry.blockSizeBytes());
    int bytes = Math.min(Pages.BYTES, Math.min(length - from, target.length - offset));
    if (bytes > 0) {
      System.arraycopy(plain, from, target, offset, bytes);
    }
    return bytes > 0;
  }

  /** The number of pages that may hold data. */
  private long pages() {
    return Objects.requireNonNull(disk()).manifest().plainBytes() / Pages.BYTES + 1;
  }

  /**
   * Adds the fingerprints of all pages to an index, or of every n-th page if the index is too
   * small. Leaves out pages that cannot be read.
   */
  private void fill(PageIndex index, Pages pages, StopSignal stop) throws FailureException {
    Manifest manifest = Objects.requireNonNull(disk()).manifest();
    long step = (pages() - 1) / Math.max(1, index.pages()) + 1;
    long seen = 0;
    for (SegmentReceipt receipt : manifest.segments()) {
      int number = receipt.segment();
      for (int block = 0; block < manifest.geometry().blocksIn(number); block++) {
        if (index.isFull()) {
          return;
        }
        stop.check();
        int length = read(number, block);
        long first =
            (manifest.geometry().segmentOffset(number)
                    + (long) block * manifest.geometry().blockSizeBytes())
                / Pages.BYTES;
        for (int at = 0; at < length; at += Pages.BYTES) {
          if (seen % step == 0) {
            index.add(pages.fingerprint(plain, at, length), first + at / Pages.BYTES);
          }
          seen++;
        }
      }
    }
  }

  /**
   * Opens a block into {@code plain}, unless it is there. Returns its length, or 0 if the base has
   * no such block or cannot read it.
   */
  private int read(int number, int block) {
    OpenedSnapshot base = disk();
    if (base == null || number >= base.manifest().geometry().segmentCount()) {
      return 0;
    }
    try {
      StoredSegment stored = segment(base, number);
      if (stored == null || block >= stored.head().blockCount() || !stored.head().isSealed(block)) {
        return 0;
      }
      long wanted = base.manifest().geometry().firstBlock(number) + block;
      if (wanted != openedBlock) {
        openedBlock = -1;
        stored.openBlock(block, cipher, plain);
        openedBlock = wanted;
      }
      return stored.head().storedLength(block);
    } catch (StoreException e) {
      skipped(base.manifest().snapshotId(), number, e);
      return 0;
    }
  }

  /** Returns a segment, or null if it holds no data. One that cannot be opened is tried once. */
  private @Nullable StoredSegment segment(OpenedSnapshot base, int number) throws StoreException {
    if (number != segmentNumber) {
      closeSegment();
      segmentNumber = number;
      Optional<SegmentReceipt> receipt = base.manifest().segment(number);
      segment = receipt.isPresent() ? snapshots.segment(base, receipt.get()) : null;
    }
    return segment;
  }

  private void closeSegment() {
    if (segment != null) {
      segment.close();
      segment = null;
    }
    segmentNumber = -1;
  }

  @Override
  public void close() {
    closeSegment();
    unopened = Optional.empty();
    if (opened != null) {
      opened.close();
      opened = null;
    }
    openedBlock = -1;
    Arrays.fill(plain, (byte) 0);
  }
}
