package io.sealift.agent.envelope;

import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.model.AttemptId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.digest.Hashes;
import io.sealift.net.http.ByteRange;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.security.cipher.BlockHash;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The decrypted block table of a segment file, without the keys. It is authentic, but any holder of
 * the file's key can write one. So its hashes must still be checked against the disk digest.
 *
 * <p>Offsets count as if the base file followed the overlay. So the two are read like one file.
 *
 * <p>Immutable; safe for use by many threads. {@code block} is an index within the segment.
 */
public final class SegmentHead {
  private final byte[] entries;
  private final String digest;
  private final BlockHashes hashes;
  private final long[] offsets;
  private final BitSet baseBlocks = new BitSet();
  private final long paddingOffset;
  private final long fileLength;
  private final Optional<SegmentReceipt.Overlay> overlay;

  /**
   * Parses and validates the decrypted block table of a segment file.
   *
   * @param head the start of the file, with the same table encrypted
   */
  SegmentHead(SnapshotGeometry geometry, int segment, byte[] head, byte[] table)
      throws EnvelopeException {
    int blockCount = geometry.blocksIn(segment);
    this.entries = Arrays.copyOf(table, blockCount * SegmentFormat.ENTRY_LENGTH);
    this.digest = Hashes.sha256Hex(head);
    this.hashes = readHashes(geometry, segment);
    this.offsets = new long[blockCount];

    long end = head.length;
    for (int block : hashes.blocks().numbers()) {
      if (SegmentFormat.isOverlay(head)) {
        offsets[block] =
            ByteBuffer.wrap(table).getLong(SegmentFormat.baseEntryOffset(blockCount, block));
        baseBlocks.set(block, offsets[block] != 0);
      }
      if (!baseBlocks.get(block)) {
        offsets[block] = end;
        end += storedLength(block);
      }
    }
    this.paddingOffset = end;
    this.fileLength =
        head.length
            + SegmentFormat.paddedLength(hashes.blocks().without(baseBlocks), end - head.length);
    this.overlay = SegmentFormat.isOverlay(head) ? Optional.of(readBase(table)) : Optional.empty();
  }

  private BlockHashes readHashes(SnapshotGeometry geometry, int segment) throws EnvelopeException {
    BitSet dataBlocks = new BitSet();
    ByteArrayOutputStream hashBytes = new ByteArrayOutputStream();
    for (int block = 0; block < geometry.blocksIn(segment); block++) {
      int length = storedLength(block);
      if (length < 0 || length > geometry.blockLength(segment, block)) {
        throw new EnvelopeException("block table: block %d has a wrong length".formatted(block));
      }
      if (length > 0) {
        dataBlocks.set(block);
        hashBytes.write(
            entries,
            block * SegmentFormat.ENTRY_LENGTH + SegmentFormat.ENTRY_HASH_OFFSET,
            BlockHash.LENGTH);
      }
    }
    if (dataBlocks.isEmpty()) {
      throw new EnvelopeException("block table: no block holds data");
    }
    return new BlockHashes(new BlockSet(geometry, segment, dataBlocks), hashBytes.toByteArray());
  }

  /** Reads the base file's name and length, and moves its frames' offsets behind the overlay. */
  private SegmentReceipt.Overlay readBase(byte[] table) throws EnvelopeException {
    int start = SegmentFormat.baseEntryOffset(offsets.length, offsets.length);
    SegmentReceipt.Overlay files;
    try {
      files =
          new SegmentReceipt.Overlay(
              fileLength,
              new AttemptId(
                  new String(table, start, SegmentFormat.ATTEMPT_LENGTH, StandardCharsets.US_ASCII)
                      .trim()),
              ByteBuffer.wrap(table).getLong(start + SegmentFormat.ATTEMPT_LENGTH));
    } catch (IllegalArgumentException e) {
      throw new EnvelopeException("block table: names no base file", e);
    }
    long end = 0;
    for (int block : baseBlocks.stream().toArray()) {
      if (offsets[block] < end || offsets[block] > files.baseBytes() - storedLength(block)) {
        throw new EnvelopeException("block table: block %d has a wrong offset".formatted(block));
      }
      end = offsets[block] + storedLength(block);
      offsets[block] += fileLength;
    }
    return files;
  }

  /** The blocks that hold data, and their hashes. All other blocks are zero. */
  public BlockHashes hashes() {
    return hashes;
  }

  /** Returns the offset of the frame of a block that holds data. */
  public long offset(int block) {
    return offsets[block];
  }

  /** Length of the block's frame in bytes; 0 for a zero block. */
  public int storedLength(int block) {
    return ByteBuffer.wrap(entries).getInt(block * SegmentFormat.ENTRY_LENGTH);
  }

  /** Returns the total length of these blocks' frames. */
  public long storedLength(BlockSet blocks) {
    return Arrays.stream(blocks.numbers()).mapToLong(this::storedLength).sum();
  }

  public boolean isInBase(int block) {
    return baseBlocks.get(block);
  }

  /** Returns the blocks that a newer overlay can take from this segment's base or only file. */
  public BitSet blocksOfBase() {
    return overlay.isPresent() ? (BitSet) baseBlocks.clone() : hashes.blocks().toBitSet();
  }

  /** Position of the padding in the file. It is the file's length if there is none. */
  public long paddingOffset() {
    return paddingOffset;
  }

  /** Length of the file that starts with this head. */
  public long fileLength() {
    return fileLength;
  }

  /** Describes this segment, as written by the given attempt. */
  public SegmentReceipt receipt(AttemptId attempt) {
    BlockSet blocks = hashes.blocks();
    return new SegmentReceipt(
        blocks.segment(),
        attempt,
        blocks.count(),
        blocks.bytes(),
        SegmentFormat.headLength(offsets.length, false)
            + SegmentFormat.paddedLength(blocks, storedLength(blocks)),
        digest,
        overlay,
        Optional.empty());
  }

  /**
   * Whether the sizes and digest in the {@link SegmentReceipt} are those of this segment file.
   * Without this check, the file of an older attempt, which is authentic, could replace the current
   * one.
   */
  public boolean matches(SegmentReceipt receipt) {
    return receipt.equals(receipt(receipt.attempt()).withKeyMask(receipt.keyMask()));
  }

  byte[] tag(int block) {
    int tagOffset = block * SegmentFormat.ENTRY_LENGTH + SegmentFormat.ENTRY_TAG_OFFSET;
    return Arrays.copyOfRange(entries, tagOffset, tagOffset + SegmentFormat.TAG_LENGTH);
  }

  /** Returns those of the blocks that hold data, in the order of their offsets. */
  public int[] inFileOrder(BitSet blocks) {
    BlockSet wanted = hashes.blocks().and(blocks);
    return IntStream.concat(
            Arrays.stream(wanted.without(baseBlocks).numbers()),
            Arrays.stream(wanted.and(baseBlocks).numbers()))
        .toArray();
  }

  /** Returns where these blocks are, in as few ascending ranges as possible. */
  public List<ByteRange> rangesOf(BitSet blocks) {
    List<ByteRange> ranges = new ArrayList<>();
    for (int block : inFileOrder(blocks)) {
      boolean continues = !ranges.isEmpty() && ranges.getLast().end() == offsets[block];
      long first = continues ? ranges.removeLast().first() : offsets[block];
      ranges.add(new ByteRange(first, offsets[block] + storedLength(block)));
    }
    return ranges;
  }
}
