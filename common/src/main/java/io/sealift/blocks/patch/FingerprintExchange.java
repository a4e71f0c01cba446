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
  public static final int MAX_RESPONSE_BYTES = 1 << 20;

  /**
   * The maximum size of a request, and of a response that lists the older version's block
   * checksums, in bytes.
   */
  public static final int MAX_OUTLINE_BYTES = 64 << 10;

  static final byte OUTLINE_REQUEST = 'O';
  static final byte FINGERPRINTS_REQUEST = 'P';

  /**
   * The sender requests fingerprints for at most this many bytes of the older version per changed
   * byte. Fingerprints take 0.3 % of the data that they cover, so they add at most 5 % to the size
   * of the change.
   */
  private static final int BASE_BYTES_PER_CHANGED_BYTE = 16;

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

  private final DiskHashes newHashes;
  private final long newDataBytes;
  private final int maxSegments;
  private final PageHasher hasher;
  private final ReuseGranularity reuse;
  private final Path directory;
  private final int maxResponseBytes;
  private final Deque<BlockSet> pendingBlocks = new ArrayDeque<>();

  /**
   * Maps each segment number to the blocks that have the same checksum in the older and the newer
   * disk.
   */
  private final Map<Integer, BlockSet> unchanged = new TreeMap<>();

  private long pendingBytes;
  private long unchangedBytes;
  private Optional<FingerprintTable> table = Optional.empty();
  private OptionalInt nextSegment = OptionalInt.of(0);
  private List<BlockSet> requestedBlocks = List.of();

  /**
   * Prepares the sender's side of an exchange for the disk {@code newHashes}.
   *
   * @param directory where the {@link FingerprintTable} creates its temporary file
   * @param maxResponseBytes the largest response that the connection can carry, between {@link
   *     #MAX_OUTLINE_BYTES} and {@link #MAX_RESPONSE_BYTES}
   */
  public FingerprintExchange(
      DiskHashes newHashes,
      PageHasher hasher,
      ReuseGranularity reuse,
      Path directory,
      int maxResponseBytes) {
    this.newHashes = newHashes;
    this.newDataBytes = newHashes.dataBytes();
    this.maxSegments = BASE_BYTES_PER_CHANGED_BYTE * (newHashes.dataBlocks().size() + 1);
    this.hasher = hasher;
    this.reuse = reuse;
    this.directory = directory;
    this.maxResponseBytes = maxResponseBytes;
  }

  /**
   * Returns the next request, which stays the same until its response is accepted. Empty if the
   * exchange is complete.
   */
  public Optional<byte[]> nextRequest() {
    ByteBuffer out = ByteBuffer.allocate(MAX_OUTLINE_BYTES);
    if (nextSegment.isPresent()) {
      out.put(OUTLINE_REQUEST).putInt(nextSegment.getAsInt());
    } else if (!requestedBlocks.isEmpty()) {
      out.put(FINGERPRINTS_REQUEST);
      requestedBlocks.forEach(blocks -> out.putInt(blocks.segment()).put(blocks.encode()));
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
  public void accept(byte[] response, NewerHashes hashes)
      throws FailureException, MessageFormatException {
    try {
      if (nextSegment.isPresent()) {
        acceptOutline(ByteBuffer.wrap(response), hashes);
      } else {
        acceptFingerprints(ByteBuffer.wrap(response));
      }
    } catch (BufferUnderflowException e) {
      throw new MessageFormatException("the answer about the older version ends too early", e);
    }
    if (nextSegment.isEmpty()) {
      requestedBlocks = takeNextBatch();
    }
  }

  private void acceptOutline(ByteBuffer in, NewerHashes hashes)
      throws FailureException, MessageFormatException {
    long baseSize = in.getLong();
    int resumeSegment = in.getInt();
    require(baseSize >= 0 && baseSize <= SnapshotGeometry.MAX_SIZE_BYTES);
    require(baseSize / newHashes.geometry().segmentSizeBytes() < Integer.MAX_VALUE);
    // The segment number must advance, or a receiver could keep the sender in an endless loop.
    require(resumeSegment == 0 || resumeSegment > nextSegment.orElseThrow());
    SnapshotGeometry newGeometry = newHashes.geometry();
    SnapshotGeometry baseGeometry =
        table
            .map(FingerprintTable::geometry)
            .orElse(
                new SnapshotGeometry(
                    Math.max(1, baseSize),
                    newGeometry.blockSizeBytes(),
                    newGeometry.segmentSizeBytes()));
    // Validate the whole response first, so that a refused response costs nothing and changes
    // nothing.
    List<SegmentChecksums> entries = readOutline(in, baseGeometry);
    int lastSegment = entries.isEmpty() ? -1 : entries.getLast().blocks().segment();
    require(
        resumeSegment == 0
            || (resumeSegment > lastSegment && resumeSegment < baseGeometry.segmentCount()));
    require(baseSize > 0 || (resumeSegment == 0 && entries.isEmpty()));
    List<BitSet> unchangedBlocks = new ArrayList<>();
    for (SegmentChecksums entry : entries) {
      unchangedBlocks.add(equalBlocks(entry, hashes));
    }
    if (table.isEmpty() && baseSize > 0) {
      table = Optional.of(new FingerprintTable(baseGeometry, hasher, reuse, directory));
    }
    for (int i = 0; i < entries.size(); i++) {
      recordComparison(
          entries.get(i).blocks().without(unchangedBlocks.get(i)),
          entries.get(i).blocks().and(unchangedBlocks.get(i)));
    }
    nextSegment = resumeSegment == 0 ? OptionalInt.empty() : OptionalInt.of(resumeSegment);
    if (resumeSegment == 0) {
      fitPendingToBudget();
    }
  }

  /**
   * The data blocks in one segment of the receiver's older version, with a 32-bit checksum of each
   * block.
   */
  private record SegmentChecksums(BlockSet blocks, IntBuffer checksums) {}

  /**
   * Parses the receiver's list of block checksums. Segments must ascend, so a receiver cannot make
   * the sender read one segment repeatedly.
   */
  private List<SegmentChecksums> readOutline(ByteBuffer in, SnapshotGeometry baseGeometry)
      throws MessageFormatException {
    List<SegmentChecksums> entries = new ArrayList<>();
    for (int minSegment = nextSegment.orElseThrow(); in.hasRemaining(); ) {
      int segment = in.getInt();
      require(segment >= minSegment && segment < baseGeometry.segmentCount());
      BlockSet blocks = BlockSet.decode(baseGeometry, segment, in);
      byte[] checksums = new byte[blocks.count() * Integer.BYTES];
      in.get(checksums);
      entries.add(new SegmentChecksums(blocks, ByteBuffer.wrap(checksums).asIntBuffer()));
      minSegment = segment + 1;
    }
    return entries;
  }

  private BitSet equalBlocks(SegmentChecksums baseChecksums, NewerHashes hashes)
      throws FailureException {
    int segment = baseChecksums.blocks().segment();
    BitSet unchangedBlocks = new BitSet();
    if (segment < newHashes.geometry().segmentCount() && !newHashes.dataBlocks(segment).isEmpty()) {
      BlockHashes segmentHashes = hashes.of(segment);
      for (int block : baseChecksums.blocks().numbers()) {
        int checksum = baseChecksums.checksums().get();
        unchangedBlocks.set(
            block,
            segmentHashes.blocks().contains(block)
                && checksum == blockChecksum(hasher, segmentHashes, block));
      }
    }
    return unchangedBlocks;
  }

  /**
   * Shortens a block's SHA-256 to the 32-bit checksum by which sender and receiver find unchanged
   * blocks. A collision is harmless: the reused block fails its hash check, and is then sent whole.
   */
  static int blockChecksum(PageHasher hasher, BlockHashes hashes, int block) {
    return (int) hasher.hash(hashes.of(block), 0, BlockHash.LENGTH);
  }

  /**
   * Records which blocks of a segment have changed and which are equal. Only a limited number of
   * changed blocks is recorded, so a receiver cannot exhaust the sender's memory by claiming a
   * large disk.
   */
  private void recordComparison(BlockSet changedBlocks, BlockSet unchangedBlocks) {
    if (!changedBlocks.isEmpty()
        && pendingBytes < BASE_BYTES_PER_CHANGED_BYTE * newDataBytes
        && pendingBlocks.size() < maxSegments) {
      pendingBlocks.add(changedBlocks);
      pendingBytes += changedBlocks.bytes();
    }
    if (!unchangedBlocks.isEmpty()) {
      unchanged.put(unchangedBlocks.segment(), unchangedBlocks);
      unchangedBytes += unchangedBlocks.bytes();
    }
  }

  private void fitPendingToBudget() {
    long budget = BASE_BYTES_PER_CHANGED_BYTE * (newDataBytes - unchangedBytes);
    if (pendingBytes + unchangedBytes <= budget) {
      pendingBlocks.addAll(unchanged.values());
    }
    while (!pendingBlocks.isEmpty() && pendingBytes - pendingBlocks.getLast().bytes() >= budget) {
      pendingBytes -= pendingBlocks.removeLast().bytes();
    }
  }

  private List<BlockSet> takeNextBatch() {
    List<BlockSet> batch = new ArrayList<>();
    int remainingBlocks = maxResponseBytes / PageFingerprints.length(newHashes.geometry(), reuse);
    int remainingRequestBytes = MAX_OUTLINE_BYTES - 1;
    while (remainingBlocks > 0 && !pendingBlocks.isEmpty()) {
      remainingRequestBytes -= Integer.BYTES + pendingBlocks.getFirst().encode().length;
      if (remainingRequestBytes < 0) {
        break;
      }
      BlockSet blocks = pendingBlocks.removeFirst();
      BlockSet fittingBlocks =
          blocks.first((long) remainingBlocks * blocks.geometry().blockSizeBytes());
      if (fittingBlocks.count() < blocks.count()) {
        pendingBlocks.addFirst(blocks.without(fittingBlocks.toBitSet()));
      }
      batch.add(fittingBlocks);
      remainingBlocks -= fittingBlocks.count();
    }
    return batch;
  }

  private void acceptFingerprints(ByteBuffer in) throws FailureException, MessageFormatException {
    byte[] fingerprints = new byte[PageFingerprints.length(newHashes.geometry(), reuse)];
    require(
        in.remaining()
            == requestedBlocks.stream().mapToInt(BlockSet::count).sum() * fingerprints.length);
    for (BlockSet blocks : requestedBlocks) {
      for (int block : blocks.numbers()) {
        in.get(fingerprints);
        table.orElseThrow().add(blocks.segment(), block, fingerprints);
      }
    }
  }

  private static void require(boolean condition) throws MessageFormatException {
    if (!condition) {
      throw new MessageFormatException("the answer about the older version is malformed");
    }
  }

  /** Deletes the temporary file with the received fingerprints. */
  @Override
  public void close() {
    table.ifPresent(FingerprintTable::close);
  }
}
