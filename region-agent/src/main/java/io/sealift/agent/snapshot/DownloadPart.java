package io.sealift.agent.snapshot;

import io.sealift.cipher.TransferCipher;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.SnapshotId;
import io.sealift.delta.Pages;
import io.sealift.protocol.BlockBitmap;
import io.sealift.protocol.MessageFormatException;
import io.sealift.protocol.SegmentTransfer;
import java.nio.ByteBuffer;
import java.util.BitSet;

/** Creates the messages for some blocks that a user downloads over a slow link. Immutable. */
public final class DownloadPart {
  private final boolean fingerprints;
  private final Pages pages;
  private final int pagesPerBlock;
  private final BitSet blocks;
  private final BitSet held;

  /** Reads a user's request for a part of this segment. */
  public DownloadPart(
      SegmentTransfer.Part wanted, SnapshotId snapshot, SnapshotGeometry geometry, int segment)
      throws MessageFormatException {
    this.fingerprints = wanted.fingerprints();
    this.pages = new Pages(snapshot);
    this.pagesPerBlock = Pages.count(geometry.blockSizeBytes());
    this.blocks = parse(wanted.blocks(), geometry.blocksIn(segment));
    if (blocks.cardinality() > SegmentTransfer.Part.MAX_PAGES / pagesPerBlock) {
      throw new MessageFormatException("the part has too many blocks");
    }
    this.held = parse(wanted.heldPages(), blocks.cardinality() * pagesPerBlock);
  }

  private static BitSet parse(String bitmap, int count) throws MessageFormatException {
    return bitmap.isEmpty() ? new BitSet() : BlockBitmap.parse(bitmap, count);
  }

  public BitSet blocks() {
    return (BitSet) blocks.clone();
  }

  /**
   * Writes the message for a block over the start of {@code plain}, and returns its length. A block
   * stays unchanged if packing does not make it shorter.
   *
   * @param scratch is overwritten, and at least as long as {@code plain}
   */
  public int replace(int block, byte[] plain, int length, TransferCipher cipher, byte[] scratch) {
    if (fingerprints) {
      long[] all = pages.fingerprints(plain, length);
      ByteBuffer.wrap(plain).asLongBuffer().put(all);
      return all.length * Long.BYTES;
    }
    int first = blocks.get(0, block).cardinality() * pagesPerBlock;
    long[] places = new long[Pages.count(length)];
    for (int page = 0; page < places.length; page++) {
      places[page] = held.get(first + page) ? 0 : PackedBlock.NONE;
    }
    ByteBuffer tag = ByteBuffer.allocate(TransferCipher.OVERHEAD);
    cipher.fingerprint(block, plain, length, scratch, tag);
    byte[] packed = new PackedBlock(tag.array(), places).pack(plain, length);
    if (packed.length >= length) {
      return length;
    }
    System.arraycopy(packed, 0, plain, 0, packed.length);
    return packed.length;
  }
}
