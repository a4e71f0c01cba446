package io.sealift.agent.snapshot;

import io.sealift.cipher.TransferCipher;
import io.sealift.delta.CompressedBytes;
import io.sealift.delta.Pages;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Optional;

/**
 * A block of an import or export on a slow link. Pages that the receiver has in an older version
 * are replaced by their numbers. The other pages are compressed.
 *
 * @param tag the block's fingerprint, which proves that the pages are equal
 * @param places for each page, its number in the older version, or {@link #NONE}. In an export,
 *     only the receiver knows the numbers, and the agent sends 0
 */
@SuppressWarnings("ArrayRecordComponent") // Used once and never compared.
public record PackedBlock(byte[] tag, long[] places) {
  /** The place of a page that is not in the older version. */
  public static final long NONE = -1;

  /** Returns the place that these four bytes name. Disks have up to 2^32 pages. */
  public static long placeOf(int bytes) {
    return bytes == NONE ? NONE : Integer.toUnsignedLong(bytes);
  }

  /** Packs the first {@code length} bytes of {@code plain}. */
  public byte[] pack(byte[] plain, int length) {
    BitSet sent = absent();
    int headLength = tag.length + places.length * Integer.BYTES;
    ByteBuffer all = ByteBuffer.allocate(headLength + Pages.length(sent, length)).put(tag);
    long before = 0;
    for (long place : places) {
      // Files keep the order of their pages, so most of these numbers are 1.
      all.putInt((int) (place - before));
      before = place;
    }
    Pages.gather(plain, length, sent, all.array(), headLength);
    return CompressedBytes.pack(all.array(), all.capacity());
  }

  /**
   * Puts the pages of a message at their places in {@code plain}. The result names the others.
   * Empty if the message is malformed.
   *
   * @param length of the block
   */
  public static Optional<PackedBlock> unpack(byte[] message, byte[] plain, int length) {
    long[] places = new long[Pages.count(length)];
    int headLength = TransferCipher.OVERHEAD + places.length * Integer.BYTES;
    ByteBuffer all = ByteBuffer.allocate(headLength + length);
    int unpacked = CompressedBytes.unpack(message, all.array());
    if (unpacked < headLength) {
      return Optional.empty();
    }
    byte[] tag = new byte[TransferCipher.OVERHEAD];
    all.get(tag);
    int place = 0;
    for (int page = 0; page < places.length; page++) {
      place += all.getInt();
      places[page] = placeOf(place);
    }
    PackedBlock block = new PackedBlock(tag, places);
    if (unpacked != headLength + Pages.length(block.absent(), length)) {
      return Optional.empty();
    }
    Pages.scatter(all.array(), headLength, block.absent(), plain, length);
    return Optional.of(block);
  }

  private BitSet absent() {
    BitSet absent = new BitSet();
    for (int page = 0; page < places.length; page++) {
      absent.set(page, places[page] == NONE);
    }
    return absent;
  }
}
