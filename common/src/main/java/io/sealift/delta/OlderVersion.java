package io.sealift.delta;

import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.StopSignal;
import io.sealift.disk.BlockHashes;
import io.sealift.disk.Blocks;
import io.sealift.disk.Disk;
import io.sealift.protocol.Transfer;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An older version of a disk, at the receiver. Unchanged data need not be sent. Only here does
 * damage mean "not there": more is sent, and the result is the same. Used by one thread at a time.
 */
public final class OlderVersion implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(OlderVersion.class);
  private static final long NOWHERE = -1;

  /** An index holds only what can be read in this time. */
  private static final Duration MAX_INDEX_TIME = Duration.ofMinutes(5);

  /** After this time, the disk is opened again, because its key may have been disabled. */
  private static final long ALLOWED_NANOS = TimeUnit.SECONDS.toNanos(2);

  private record Opened(Disk disk, Opener opener, String name, PageIndexes indexes) {}

  private final Optional<Opened> opened;
  private final Runnable onClose;
  private long allowedAtNanos = System.nanoTime();
  private boolean isWithdrawn;
  private Transfer transfer = Transfer.AUTO;
  private int skippedSegment = -1;

  // The block that pages were last taken from, counted over the whole disk.
  private long heldBlock = NOWHERE;
  private byte[] held = {};
  private int heldLength;
  private long[] heldFingerprints = {};

  /**
   * Opens the disk of an older version. Any thread may call it again, also to see whether that is
   * still allowed.
   */
  @FunctionalInterface
  public interface Opener {
    Disk open() throws FailureException;
  }

  private OlderVersion(Optional<Opened> opened, Runnable onClose) {
    this.onClose = onClose;
    this.opened = opened;
  }

  /** For a transfer without an older version. */
  public static OlderVersion none() {
    return new OlderVersion(Optional.empty(), () -> {});
  }

  /**
   * Opens an older version. It holds nothing if that fails, or if its blocks have other sizes.
   *
   * @param name tells this disk from all others that use the indexes
   * @param newer the geometry of the disk that is received
   */
  public static OlderVersion open(
      String name, Opener opener, SnapshotGeometry newer, PageIndexes indexes)
      throws FailureException {
    try {
      Disk disk = opener.open();
      if (disk.geometry().hasSameBlocksAs(newer)) {
        return of(new Opened(disk, opener, name, indexes));
      }
      disk.close();
    } catch (FailureException e) {
      requireNoOutage(e);
      log(e);
    }
    return none();
  }

  /** An open disk with the blocks of the newer one, as the only user of the indexes. */
  public static OlderVersion of(Disk disk, PageIndexes indexes) {
    return of(new Opened(disk, () -> disk, "disk", indexes));
  }

  private static OlderVersion of(Opened opened) {
    opened.indexes().opened(opened.name());
    return new OlderVersion(Optional.of(opened), () -> opened.indexes().closed(opened.name()));
  }

  /** Sets the mode that decides how long a search waits for the index. */
  public void useFor(Transfer mode) {
    transfer = mode;
  }

  /** False if a search would certainly find nothing. */
  public boolean isPresent() {
    if (opened.isPresent() && !isWithdrawn && System.nanoTime() - allowedAtNanos > ALLOWED_NANOS) {
      try {
        opened.get().opener().open().close();
        allowedAtNanos = System.nanoTime();
      } catch (FailureException e) {
        log(e);
        isWithdrawn = true;
      }
    }
    return opened.isPresent() && !isWithdrawn;
  }

  /** Returns the blocks of a segment that hold data, as far as it can be read. */
  private BitSet dataBlocks(int segment) throws FailureException {
    return ask(segment, () -> disk().dataBlocks(segment).toBitSet()).orElseGet(BitSet::new);
  }

  /** Returns the hashes of a segment's blocks. Empty if they cannot be read. */
  public Optional<BlockHashes> hashes(int segment) throws FailureException {
    return ask(segment, () -> disk().hashes(segment));
  }

  /** Returns those of the wanted blocks that it may have at the same place. */
  Blocks candidates(BlockHashes wanted) throws FailureException {
    return ask(wanted.blocks().segment(), () -> disk().candidates(wanted))
        .orElseGet(() -> wanted.blocks().and(new BitSet()));
  }

  /** Reads the frame of a candidate. Returns its length, or 0 if it cannot be read. */
  int readFrame(int segment, int block, byte[] into) throws FailureException {
    return ask(segment, () -> disk().readFrame(segment, block, into)).orElse(0);
  }

  /** Reads a block. Returns its length, or 0 if there is no such block or it cannot be read. */
  private int read(int segment, int block, byte[] into) throws FailureException {
    return ask(
            segment,
            () -> block < geometry().blocksIn(segment) ? disk().read(segment, block, into) : 0)
        .orElse(0);
  }

  private interface Question<T> {
    T answer() throws FailureException;
  }

  /** Empty if the disk has no such segment, or cannot answer. */
  private <T> Optional<T> ask(int segment, Question<T> question) throws FailureException {
    try {
      return has(segment) ? Optional.of(question.answer()) : Optional.empty();
    } catch (FailureException e) {
      skipped(segment, e);
      return Optional.empty();
    }
  }

  private boolean has(int segment) {
    return isPresent() && segment < geometry().segmentCount();
  }

  private Disk disk() {
    return opened.orElseThrow().disk();
  }

  private SnapshotGeometry geometry() {
    return disk().geometry();
  }

  /** Waiting for a store or a key is cheaper than sending everything over a slow link. */
  private static void requireNoOutage(FailureException cause) throws FailureException {
    if (cause.code().isServiceOutage()) {
      throw cause;
    }
  }

  private void skipped(int segment, FailureException cause) throws FailureException {
    requireNoOutage(cause);
    if (segment != skippedSegment) {
      skippedSegment = segment;
      log(cause);
    }
  }

  private static void log(FailureException cause) {
    LOGGER
        .atInfo()
        .addKeyValue("reason", cause.getMessage())
        .log("cannot read the older version, transferring more");
  }

  /**
   * Finds pages anywhere in the older version, and copies them to their places in {@code into}. The
   * first search starts to index it. Returns the pages that were found.
   */
  BitSet findPages(Pages pages, long[] fingerprints, byte[] into, StopSignal stop)
      throws FailureException {
    if (!isPresent()) {
      return new BitSet();
    }
    Opened own = opened.orElseThrow();
    PageIndex index =
        own.indexes()
            .of(
                new PageIndexes.Use(own.name(), pages),
                this::dataPages,
                (empty, filler) -> index(own, empty, pages, filler),
                stop,
                transfer);
    Search search = new Search(pages, fingerprints, into, stop);
    search.lookUp(index);
    if (index.omitsPages()) {
      search.followNeighbours(1);
      search.followNeighbours(-1);
    }
    return search.found();
  }

  /** Opens the disk again, because this runs on the index's thread. */
  private static void index(Opened other, PageIndex index, Pages pages, StopSignal stop)
      throws FailureException {
    Opened again = new Opened(other.opener().open(), other.opener(), other.name(), other.indexes());
    try (OlderVersion reader = new OlderVersion(Optional.of(again), () -> {})) {
      reader.fill(index, pages, stop);
      if (reader.isWithdrawn) {
        // The index lacks pages that a later transfer may be allowed to find.
        throw new FailureException(FailureCode.RIGHT_WITHDRAWN, "it can no longer be opened");
      }
    }
  }

  private long dataPages() {
    return disk().maxDataBytes() / Pages.BYTES + 1;
  }

  /** Adds the fingerprints of all pages, or of every n-th page if the index is too small. */
  private void fill(PageIndex index, Pages pages, StopSignal stop) throws FailureException {
    long step = (dataPages() - 1) / Math.max(1, index.pages()) + 1;
    if (step > 1) {
      index.omitPages();
    }
    long seen = 0;
    long end = System.nanoTime() + MAX_INDEX_TIME.toNanos();
    for (int segment = 0; segment < geometry().segmentCount() && !index.isFull(); segment++) {
      stop.check();
      if (System.nanoTime() - end > 0) {
        index.omitPages();
        return;
      }
      for (int block : dataBlocks(segment).stream().toArray()) {
        stop.check();
        long first = geometry().blockOffset(segment, block) / Pages.BYTES;
        hold(first, pages);
        for (int page = 0; page < heldFingerprints.length; page++, seen++) {
          if (seen % step == 0) {
            index.add(heldFingerprints[page], first + page);
          }
        }
      }
    }
  }

  /** Reads the block with this page of the disk, and returns the page's number in the block. */
  private int hold(long page, Pages pages) throws FailureException {
    SnapshotGeometry geometry = geometry();
    long at = page * Pages.BYTES;
    if (at / geometry.blockSizeBytes() != heldBlock) {
      heldBlock = at / geometry.blockSizeBytes();
      held = held.length == 0 ? new byte[geometry.blockSizeBytes()] : held;
      int block = (int) (at % geometry.segmentSizeBytes() / geometry.blockSizeBytes());
      heldLength = read((int) (at / geometry.segmentSizeBytes()), block, held);
      heldFingerprints = pages.fingerprints(held, heldLength);
    }
    return (int) (at % geometry.blockSizeBytes() / Pages.BYTES);
  }

  /** One search for some pages. A page is taken only if its whole fingerprint is equal. */
  private final class Search {
    private final Pages pages;
    private final long[] wanted;
    private final byte[] into;
    private final StopSignal stop;

    /** For each wanted page, the number of the page of the disk that was taken for it. */
    private final long[] taken;

    Search(Pages pages, long[] wanted, byte[] into, StopSignal stop) {
      this.pages = pages;
      this.wanted = wanted;
      this.into = into;
      this.stop = stop;
      this.taken = new long[wanted.length];
      Arrays.fill(taken, NOWHERE);
    }

    void lookUp(PageIndex index) throws FailureException {
      long[] candidates = Arrays.stream(wanted).map(index::find).toArray();
      // In the order of the disk, so that each of its blocks is read once.
      List<Integer> order =
          IntStream.range(0, wanted.length)
              .boxed()
              .sorted(Comparator.comparingLong(page -> candidates[page]))
              .toList();
      for (int page : order) {
        take(page, candidates[page]);
      }
    }

    /**
     * Finds pages that the index omits. Files keep the order of their pages, so they are next to
     * pages that were found.
     *
     * @param direction 1 for following pages, -1 for preceding ones
     */
    void followNeighbours(int direction) throws FailureException {
      for (int i = 1; i < taken.length; i++) {
        int page = direction > 0 ? i : taken.length - 1 - i;
        if (taken[page] == NOWHERE && taken[page - direction] != NOWHERE) {
          take(page, taken[page - direction] + direction);
        }
      }
    }

    private void take(int page, long candidate) throws FailureException {
      if (candidate < 0 || wanted[page] == Pages.ZERO) {
        return;
      }
      // Each page may be in another block, and reading a thousand blocks takes seconds.
      stop.check();
      int inBlock = hold(candidate, pages);
      if (inBlock < heldFingerprints.length && heldFingerprints[inBlock] == wanted[page]) {
        int from = inBlock * Pages.BYTES;
        int room = Math.min(Pages.BYTES, into.length - page * Pages.BYTES);
        System.arraycopy(held, from, into, page * Pages.BYTES, Math.min(room, heldLength - from));
        taken[page] = candidate;
      }
    }

    BitSet found() {
      BitSet found = new BitSet();
      for (int page = 0; page < taken.length; page++) {
        found.set(page, taken[page] != NOWHERE);
      }
      return found;
    }
  }

  @Override
  public void close() {
    onClose.run();
    opened.map(Opened::disk).ifPresent(Disk::close);
    Arrays.fill(held, (byte) 0);
  }
}
