package io.sealift.blocks.patch;

import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.security.cipher.BlockHash;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * Fetches the page fingerprints of an older version that only the receiver has, like the signatures
 * of rsync. The sender asks once for the whole disk, and {@link FingerprintResponder} responds.
 * Requests do not depend on their connection, so a new connection can resume the exchange. The
 * formats call it a <em>survey</em>.
 *
 * <p>The sender first requests the <em>outline</em>, a checksum of each block, to find the changed
 * blocks. If only a small part of the disk has changed, it requests fingerprints only for those
 * blocks, because fingerprints take 0.3 % of the data's size. Used by one thread at a time.
 *
 * <pre>
 * question                               answer
 * "O" ‖ u32 first segment                u64 size of the disk, or 0 ‖ u32 next segment, or 0 ‖
 *                                        for each segment: u32 ‖ bitmap ‖ u32 checksum of each block
 * "P" ‖ for each segment: u32 ‖ bitmap   the fingerprints of these blocks
 * </pre>
 */
public final class FingerprintExchange implements AutoCloseable {
  /**
   * The maximum size of one response with page fingerprints, in bytes. The sender splits its
   * requests to stay within it.
   */
  public static final int MAX_ANSWER_BYTES = 1 << 20;

  /**
   * The maximum size of a request, and of a response that lists the older version's block
   * checksums, in bytes.
   */
  public static final int MAX_OUTLINE_BYTES = 64 << 10;

  static final byte OUTLINE = 'O';
  static final byte PRINTS = 'P';

  /**
   * The sender requests fingerprints for at most this many bytes of the older version per changed
   * byte. Fingerprints take 0.3 % of the data that they cover, so they add at most 5 % to the size
   * of the change.
   */
  private static final int OLD_BYTES_PER_CHANGED = 16;

  /** Supplies the block hashes of the disk that is being sent, one segment at a time. */
  @FunctionalInterface
  public interface NewerHashes {
    /**
     * Returns the block hashes of a segment of the newer disk.
     *
     * @throws FailureException if that disk cannot be read
     */
    BlockHashes of(int segment) throws FailureException;
  }

  private final DiskHashes newer;
  private final long newerBytes;
  private final int maxSegments;
  private final PageHasher pages;
  private final ReuseGranularity reuse;
  private final Path directory;
  private final int answerBytes;
  private final Deque<BlockSet> wanted = new ArrayDeque<>();

  /**
   * Maps each segment number to the blocks that have the same checksum in the older and the newer
   * disk.
   */
  private final Map<Integer, BlockSet> unchanged = new TreeMap<>();

  private long wantedBytes;
  private long unchangedBytes;
  private Optional<FingerprintTable> table = Optional.empty();
  private OptionalInt nextSegment = OptionalInt.of(0);
  private List<BlockSet> asked = List.of();

  /**
   * Prepares the sender's side of an exchange for the disk {@code newer}.
   *
   * @param directory where the {@link FingerprintTable} creates its temporary file
   * @param answerBytes the largest response that the connection can carry, between {@link
   *     #MAX_OUTLINE_BYTES} and {@link #MAX_ANSWER_BYTES}
   */
  public FingerprintExchange(
      DiskHashes newer, PageHasher pages, ReuseGranularity reuse, Path directory, int answerBytes) {
    this.newer = newer;
    this.newerBytes = newer.dataBytes();
    this.maxSegments = OLD_BYTES_PER_CHANGED * (newer.dataBlocks().size() + 1);
    this.pages = pages;
    this.reuse = reuse;
    this.directory = directory;
    this.answerBytes = answerBytes;
  }

  /**
   * Returns the next request, which stays the same until its response is accepted. Empty if the
   * exchange is complete.
   */
  public Optional<byte[]> nextRequest() {
    ByteBuffer out = ByteBuffer.allocate(MAX_OUTLINE_BYTES);
    if (nextSegment.isPresent()) {
      out.put(OUTLINE).putInt(nextSegment.getAsInt());
    } else if (!asked.isEmpty()) {
      out.put(PRINTS);
      asked.forEach(blocks -> out.putInt(blocks.segment()).put(blocks.encode()));
    }
    return out.position() == 0
        ? Optional.empty()
        : Optional.of(Arrays.copyOf(out.array(), out.position()));
  }

  /** The result of a complete exchange. Empty if the receiver has no older version. */
  public Optional<FingerprintTable> table() {
    return table;
  }

  /**
   * Returns the blocks of a segment that are identical in the newer disk and the receiver's older
   * version. Leave them out of the patch: the {@link #table} might lack their fingerprints, and the
   * encoder would then send them as new data. Thread-safe once the exchange is complete.
   */
  public BitSet unchangedIn(int segment) {
    return Optional.ofNullable(unchanged.get(segment))
        .map(BlockSet::toBitSet)
        .orElseGet(BitSet::new);
  }

  /**
   * Processes the response to {@link #nextRequest}. After a failure, the same request can be sent
   * again.
   *
   * @throws MessageFormatException if the response is malformed
   * @throws FailureException with {@code FILE_REFUSED} if the temporary file cannot be written
   */
  public void accept(byte[] answer, NewerHashes hashes)
      throws FailureException, MessageFormatException {
    try {
      if (nextSegment.isPresent()) {
        acceptOutline(ByteBuffer.wrap(answer), hashes);
      } else {
        acceptPrints(ByteBuffer.wrap(answer));
      }
    } catch (BufferUnderflowException e) {
      throw new MessageFormatException("the answer about the older version ends too early", e);
    }
    if (nextSegment.isEmpty()) {
      asked = nextBlocks();
    }
  }

  private void acceptOutline(ByteBuffer in, NewerHashes hashes)
      throws FailureException, MessageFormatException {
    long size = in.getLong();
    int next = in.getInt();
    require(size >= 0 && size <= SnapshotGeometry.MAX_SIZE_BYTES);
    require(size / newer.geometry().segmentSizeBytes() < Integer.MAX_VALUE);
    // The segment number must advance, or a receiver could keep the sender in an endless loop.
    require(next == 0 || next > nextSegment.orElseThrow());
    SnapshotGeometry own = newer.geometry();
    SnapshotGeometry older =
        table
            .map(FingerprintTable::geometry)
            .orElse(
                new SnapshotGeometry(
                    Math.max(1, size), own.blockSizeBytes(), own.segmentSizeBytes()));
    // Validate the whole response first, so that a refused response costs nothing and changes
    // nothing.
    List<SegmentChecksums> entries = readOutline(in, older);
    int last = entries.isEmpty() ? -1 : entries.get(entries.size() - 1).blocks().segment();
    require(next == 0 || (next > last && next < older.segmentCount()));
    require(size > 0 || (next == 0 && entries.isEmpty()));
    List<BitSet> equal = new ArrayList<>();
    for (SegmentChecksums entry : entries) {
      equal.add(equalBlocks(entry, hashes));
    }
    if (table.isEmpty() && size > 0) {
      table = Optional.of(new FingerprintTable(older, pages, reuse, directory));
    }
    for (int i = 0; i < entries.size(); i++) {
      note(
          entries.get(i).blocks().without(equal.get(i)), entries.get(i).blocks().and(equal.get(i)));
    }
    nextSegment = next == 0 ? OptionalInt.empty() : OptionalInt.of(next);
    if (next == 0) {
      choose();
    }
  }

  /**
   * The data blocks in one segment of the receiver's older version, with a 32-bit checksum of each
   * block.
   */
  private record SegmentChecksums(BlockSet blocks, IntBuffer marks) {}

  /**
   * Parses the receiver's list of block checksums. Segments must ascend, so a receiver cannot make
   * the sender read one segment repeatedly.
   */
  private List<SegmentChecksums> readOutline(ByteBuffer in, SnapshotGeometry older)
      throws MessageFormatException {
    List<SegmentChecksums> entries = new ArrayList<>();
    for (int least = nextSegment.orElseThrow(); in.hasRemaining(); ) {
      int segment = in.getInt();
      require(segment >= least && segment < older.segmentCount());
      BlockSet blocks = BlockSet.decode(older, segment, in);
      byte[] marks = new byte[blocks.count() * Integer.BYTES];
      in.get(marks);
      entries.add(new SegmentChecksums(blocks, ByteBuffer.wrap(marks).asIntBuffer()));
      least = segment + 1;
    }
    return entries;
  }

  private BitSet equalBlocks(SegmentChecksums older, NewerHashes hashes) throws FailureException {
    int segment = older.blocks().segment();
    BitSet equal = new BitSet();
    if (segment < newer.geometry().segmentCount() && !newer.dataBlocks(segment).isEmpty()) {
      BlockHashes own = hashes.of(segment);
      for (int block : older.blocks().numbers()) {
        int mark = older.marks().get();
        equal.set(block, own.blocks().contains(block) && mark == mark(pages, own, block));
      }
    }
    return equal;
  }

  /**
   * Shortens a block's SHA-256 to the 32-bit checksum by which sender and receiver find unchanged
   * blocks. A collision is harmless: the reused block fails its hash check, and is then sent whole.
   */
  static int mark(PageHasher pages, BlockHashes hashes, int block) {
    return (int) pages.hash(hashes.of(block), 0, BlockHash.LENGTH);
  }

  /**
   * Records which blocks of a segment have changed and which are equal. Only a limited number of
   * changed blocks is recorded, so a receiver cannot exhaust the sender's memory by claiming a
   * large disk.
   */
  private void note(BlockSet replaced, BlockSet equal) {
    if (!replaced.isEmpty()
        && wantedBytes < OLD_BYTES_PER_CHANGED * newerBytes
        && wanted.size() < maxSegments) {
      wanted.add(replaced);
      wantedBytes += replaced.bytes();
    }
    if (!equal.isEmpty()) {
      unchanged.put(equal.segment(), equal);
      unchangedBytes += equal.bytes();
    }
  }

  private void choose() {
    long budget = OLD_BYTES_PER_CHANGED * (newerBytes - unchangedBytes);
    if (wantedBytes + unchangedBytes <= budget) {
      wanted.addAll(unchanged.values());
    }
    while (!wanted.isEmpty() && wantedBytes - wanted.getLast().bytes() >= budget) {
      wantedBytes -= wanted.removeLast().bytes();
    }
  }

  private List<BlockSet> nextBlocks() {
    List<BlockSet> next = new ArrayList<>();
    int room = answerBytes / PageFingerprints.length(newer.geometry(), reuse);
    int questionRoom = MAX_OUTLINE_BYTES - 1;
    while (room > 0 && !wanted.isEmpty()) {
      questionRoom -= Integer.BYTES + wanted.getFirst().encode().length;
      if (questionRoom < 0) {
        break;
      }
      BlockSet all = wanted.removeFirst();
      BlockSet some = all.first((long) room * all.geometry().blockSizeBytes());
      if (some.count() < all.count()) {
        wanted.addFirst(all.without(some.toBitSet()));
      }
      next.add(some);
      room -= some.count();
    }
    return next;
  }

  private void acceptPrints(ByteBuffer in) throws FailureException, MessageFormatException {
    byte[] prints = new byte[PageFingerprints.length(newer.geometry(), reuse)];
    require(in.remaining() == asked.stream().mapToInt(BlockSet::count).sum() * prints.length);
    for (BlockSet blocks : asked) {
      for (int block : blocks.numbers()) {
        in.get(prints);
        table.orElseThrow().add(blocks.segment(), block, prints);
      }
    }
  }

  private static void require(boolean holds) throws MessageFormatException {
    if (!holds) {
      throw new MessageFormatException("the answer about the older version is malformed");
    }
  }

  /** Deletes the temporary file with the received fingerprints. */
  @Override
  public void close() {
    table.ifPresent(FingerprintTable::close);
  }
}
