package io.sealift.blocks.patch;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * A hash table with linear probing, from fingerprints or {@link ContentAnchors} to page numbers. If
 * pages share a key, the first page is kept. May be read by many threads once it is filled.
 */
final class PageIndex {
  static final int BYTES_PER_KEY = 8;

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** The size of an entry: 4 bytes for the page number, and 3 bytes derived from the key. */
  private static final int ENTRY_BYTES = 7;

  private static final long ENTRY_MASK = 0xFF_FFFF_FFFF_FFFFL;
  private static final long PAGE_NUMBER_MASK = 0xFFFF_FFFFL;

  /**
   * The most slots that one lookup probes. The keys can be fingerprints sent by the patch's
   * receiver, which could choose colliding ones to slow the sender down. Honest keys almost never
   * reach the limit.
   */
  private static final int MAX_PROBES = 1024;

  /**
   * The packed entries, plus one byte of padding, because each 7-byte entry is read as a long. An
   * entry of 0 is free.
   */
  private final byte[] entries;

  private final int slotCount;

  private int remainingCapacity;

  /** Creates an index for up to this number of keys. */
  PageIndex(int maxKeys) {
    this.remainingCapacity = maxKeys;
    // One slot in eight stays free, which keeps probe sequences short.
    this.slotCount = (int) (maxKeys * (long) BYTES_PER_KEY / ENTRY_BYTES) + 2;
    this.entries = new byte[slotCount * ENTRY_BYTES + 1];
  }

  /** Maps the key to a page number. Does nothing if the key is 0 or already present. */
  void add(long key, long page) {
    if (key == 0 || page > PAGE_NUMBER_MASK) {
      return;
    }
    long hash = key * ContentAnchors.HASH_MULTIPLIER;
    int slot = findSlot(hash);
    long entry = ((hash << Integer.SIZE) | page) & ENTRY_MASK;
    if (slot >= 0 && entry(slot) == 0 && remainingCapacity > 0) {
      int offset = slot * ENTRY_BYTES;
      LONGS.set(entries, offset, ((long) LONGS.get(entries, offset) & ~ENTRY_MASK) | entry);
      remainingCapacity--;
    }
  }

  /**
   * Returns the page number stored for this key, or -1. Entries hold only 3 bytes of the key's
   * hash, so the result can be a false match.
   */
  long find(long key) {
    int slot = findSlot(key * ContentAnchors.HASH_MULTIPLIER);
    long entry = slot < 0 ? 0 : entry(slot);
    return entry == 0 ? -1 : entry & PAGE_NUMBER_MASK;
  }

  private long entry(int slot) {
    return (long) LONGS.get(entries, slot * ENTRY_BYTES) & ENTRY_MASK;
  }

  /**
   * Returns the slot that holds the hashed key {@code hash}, or else the free slot in which it
   * belongs. Returns -1 after too many probes.
   */
  private int findSlot(long hash) {
    // The upper 32 bits of the hashed key select the first slot to probe. Entries store only the
    // lowest 3 bytes of the hashed key, so only those are compared.
    long keyBits = (hash << Integer.SIZE) & ENTRY_MASK;
    int slot = (int) (((hash >>> Integer.SIZE) * slotCount) >>> Integer.SIZE);
    for (int probes = 0; probes < MAX_PROBES; probes++) {
      long entry = entry(slot);
      if (entry == 0 || (entry & ~PAGE_NUMBER_MASK) == keyBits) {
        return slot;
      }
      slot = slot + 1 == slotCount ? 0 : slot + 1;
    }
    return -1;
  }
}
