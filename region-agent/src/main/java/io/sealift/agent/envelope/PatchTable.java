package io.sealift.agent.envelope;

import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.Disk;
import io.sealift.blocks.patch.PatchWindow;
import io.sealift.model.SnapshotGeometry;
import io.sealift.net.http.ByteRange;
import io.sealift.security.cipher.BlockHash;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * The table of a segment's patch: the hashes of its blocks, and where its windows are in the file.
 *
 * <pre>
 * file  = salt (32) ‖ sealed table ‖ sealed units, in the order of their blocks
 * table = for each block: SHA-256, or zeros without data ‖ i32 length of the unit that starts with
 *         this block; or -1 if the block is in the unit before; or 0 if it is in none
 * </pre>
 *
 * @param hashes untrusted until they are checked against the disk digest
 */
public record PatchTable(BlockHashes hashes, List<PatchTable.WindowLocation> windows) {
  private static final int ENTRY_LENGTH = BlockHash.LENGTH + Integer.BYTES;
  private static final int CONTINUES = -1;

  /**
   * The location of a patch window: the disk blocks that it reconstructs, and its byte range in the
   * patch file.
   */
  public record WindowLocation(BlockSet blocks, ByteRange range) {
    /**
     * Returns the location of a patch window that starts at {@code offset}. {@code windowBytes} is
     * the window's size before encryption.
     */
    public static WindowLocation at(long offset, BlockSet blocks, int windowBytes) {
      return new WindowLocation(
          blocks, new ByteRange(offset, offset + windowBytes + SegmentFormat.TAG_LENGTH));
    }

    int firstBlock() {
      return blocks.numbers()[0];
    }

    int windowBytes() {
      return (int) range.length() - SegmentFormat.TAG_LENGTH;
    }
  }

  public PatchTable {
    windows = List.copyOf(windows);
  }

  /** Number of bytes in a patch file before its first window. */
  public static int length(SnapshotGeometry geometry, int segment) {
    return SegmentFormat.SALT_LENGTH
        + geometry.blocksIn(segment) * ENTRY_LENGTH
        + SegmentFormat.TAG_LENGTH;
  }

  /** Whether the patch has a window with the same blocks and the same byte range. */
  public boolean contains(WindowLocation location) {
    return windows.stream()
        .anyMatch(window ->
            window.range().equals(location.range())
                && window.blocks().toBitSet().equals(location.blocks().toBitSet()));
  }

  /** The length of the whole file, in bytes. */
  public long fileLength() {
    BlockSet blocks = hashes.blocks();
    return windows.isEmpty()
        ? length(blocks.geometry(), blocks.segment())
        : windows.getLast().range().end();
  }

  byte[] encode() {
    BlockSet blocks = hashes.blocks();
    ByteBuffer table =
        ByteBuffer.allocate(blocks.geometry().blocksIn(blocks.segment()) * ENTRY_LENGTH);
    for (int block : blocks.numbers()) {
      table.put(block * ENTRY_LENGTH, hashes.of(block));
    }
    for (WindowLocation window : windows) {
      for (int block : window.blocks().numbers()) {
        table.putInt(
            block * ENTRY_LENGTH + BlockHash.LENGTH,
            block == window.firstBlock() ? window.windowBytes() : CONTINUES);
      }
    }
    return table.array();
  }

  /**
   * Parses the decrypted table of a patch file. Rejects a patch window that exceeds the size limit,
   * or is larger than the blocks that it encodes.
   */
  static PatchTable of(SnapshotGeometry geometry, int segment, byte[] table)
      throws EnvelopeException {
    BitSet dataBlocks = new BitSet();
    ByteArrayOutputStream hashes = new ByteArrayOutputStream();
    List<BitSet> windowBlocks = new ArrayList<>();
    List<Integer> windowLengths = new ArrayList<>();
    ByteBuffer in = ByteBuffer.wrap(table);
    byte[] hash = new byte[BlockHash.LENGTH];
    for (int block = 0; in.hasRemaining(); block++) {
      int length = in.get(hash).getInt();
      if (!Disk.isZero(hash, hash.length)) {
        dataBlocks.set(block);
        hashes.writeBytes(hash);
      }
      if (length > 0) {
        windowBlocks.add(new BitSet());
        windowLengths.add(length);
      }
      if (length != 0) {
        require(dataBlocks.get(block) && length >= CONTINUES && !windowBlocks.isEmpty());
        windowBlocks.getLast().set(block);
      }
    }
    List<WindowLocation> windows = new ArrayList<>();
    long offset = length(geometry, segment);
    for (BitSet numbers : windowBlocks) {
      BlockSet blocks = new BlockSet(geometry, segment, numbers);
      int length = windowLengths.get(windows.size());
      require(length <= Math.min(PatchWindow.maxBytes(geometry), blocks.bytes()));
      windows.add(WindowLocation.at(offset, blocks, length));
      offset += length + SegmentFormat.TAG_LENGTH;
    }
    return new PatchTable(
        new BlockHashes(new BlockSet(geometry, segment, dataBlocks), hashes.toByteArray()),
        windows);
  }

  private static void require(boolean condition) throws EnvelopeException {
    if (!condition) {
      throw new EnvelopeException("the table of the patch is malformed");
    }
  }
}
