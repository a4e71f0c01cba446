package io.sealift.cli.disk;

import io.sealift.cipher.TransferCipher;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.protocol.BlockBitmap;
import io.sealift.protocol.MessageFormatException;
import io.sealift.protocol.SegmentTransfer.Fingerprints;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.BitSet;

/**
 * The blocks of a segment that a file holds. Compares them with an agent's blocks by fingerprints.
 * Confined to one thread.
 */
final class HeldBlocks {
  /** Reads a block of the segment from a file. */
  @FunctionalInterface
  interface BlockSource {
    /** Fills the start of {@code target}, and returns the block's length. */
    int read(int block, byte[] target) throws IOException;
  }

  private final SnapshotGeometry geometry;
  private final int segment;
  private final BitSet blocks;
  private final BlockSource file;

  /** The key of the last fingerprints, and these fingerprints in the order of the blocks. */
  private byte[] key = {};

  private byte[] tags = {};

  HeldBlocks(SnapshotGeometry geometry, int segment, BitSet blocks, BlockSource file) {
    this.geometry = geometry;
    this.segment = segment;
    this.blocks = (BitSet) blocks.clone();
    this.file = file;
  }

  int segment() {
    return segment;
  }

  BitSet blocks() {
    return (BitSet) blocks.clone();
  }

  /** Returns the text that names the blocks. */
  String bitmap() {
    return BlockBitmap.format(blocks, geometry.blocksIn(segment));
  }

  /** Returns the number of bytes in some blocks of the segment. */
  long lengthOf(BitSet some) {
    return some.stream().mapToLong(block -> geometry.blockLength(segment, block)).sum();
  }

  int read(int block, byte[] target) throws IOException {
    return file.read(block, target);
  }

  /** Computes fingerprints of all blocks, for a transfer with this key. */
  Fingerprints fingerprints(byte[] transferKey) throws IOException {
    ByteBuffer all = ByteBuffer.allocate(blocks.cardinality() * TransferCipher.OVERHEAD);
    byte[] plain = new byte[geometry.blockSizeBytes()];
    byte[] scratch = new byte[geometry.blockSizeBytes()];
    try (TransferCipher cipher = new TransferCipher(transferKey)) {
      for (int block = blocks.nextSetBit(0); block >= 0; block = blocks.nextSetBit(block + 1)) {
        cipher.fingerprint(block, plain, read(block, plain), scratch, all);
      }
    }
    key = transferKey;
    tags = all.array();
    return new Fingerprints(bitmap(), Base64.getEncoder().encodeToString(tags));
  }

  /** Parses the blocks that the agent has, too. */
  BitSet equal(String text) throws IOException {
    try {
      BitSet equal = BlockBitmap.parse(text, geometry.blocksIn(segment));
      equal.and(blocks);
      return equal;
    } catch (MessageFormatException e) {
      throw new IOException("the agent's answer is malformed: " + e.getMessage(), e);
    }
  }

  /** Reads a block again. Fails if it has changed since its fingerprint was computed. */
  void readAgain(int block, byte[] target) throws IOException {
    int length = read(block, target);
    ByteBuffer now = ByteBuffer.allocate(TransferCipher.OVERHEAD);
    try (TransferCipher cipher = new TransferCipher(key)) {
      cipher.fingerprint(block, target, length, new byte[target.length], now);
    }
    int at = blocks.get(0, block).cardinality() * TransferCipher.OVERHEAD;
    if (!Arrays.equals(now.array(), 0, now.capacity(), tags, at, at + now.capacity())) {
      throw new IOException("the older file has changed");
    }
  }
}
