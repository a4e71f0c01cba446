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
  private static final long NUMBER_MASK = 0xFFFF_FFFFL;

  /**
   * The most slots that one lookup probes. The keys can be fingerprints sent by the patch's
   * receiver, which could choose colliding ones to slow the sender down. Honest keys almost never
   * reach the limit.
   */
  private static final int MAX_TRIES = 1024;

  /**
   * The packed entries, plus one byte of padding, because each 7-byte entry is read as a long. An
   * entry of 0 is free.
   */
  private final byte[] entries;

  private final int places;

  private int free;

  /** Creates an index for up to this number of keys. */
  PageIndex(int keys) {
    this.free = keys;
    // One slot in eight stays free, which keeps probe sequences short.
    this.places = (int) (keys * (long) BYTES_PER_KEY / ENTRY_BYTES) + 2;
    this.entries = new byte[places * ENTRY_BYTES + 1];
  }

  /** Maps the key to a page number. Does nothing if the key is 0 or already present. */
  void add(long key, long page) {
    if (key == 0 || page > NUMBER_MASK) {
      return;
    }
    long mixed = key * ContentAnchors.MIXER;
    int place = place(mixed);
    long entry = ((mixed << Integer.SIZE) | page) & ENTRY_MASK;
    if (place >= 0 && entry(place) == 0 && free > 0) {
      int at = place * ENTRY_BYTES;
      LONGS.set(entries, at, ((long) LONGS.get(entries, at) & ~ENTRY_MASK) | entry);
      free--;
    }
  }

  /**
   * Returns the page number stored for this key, or -1. Entries hold only 3 bytes of the key's
   * hash, so the result can be a false match.
   */
  long find(long key) {
    int place = place(key * ContentAnchors.MIXER);
    long entry = place < 0 ? 0 : entry(place);
    return entry == 0 ? -1 : entry & NUMBER_MASK;
  }

  private long entry(int place) {
    return (long) LONGS.get(entries, place * ENTRY_BYTES) & ENTRY_MASK;
  }

  /**
   * Returns the slot that holds the hashed key {@code mixed}, or else the free slot in which it
   * belongs. Returns -1 after too many probes.
   */
  private int place(long mixed) {
    // The upper 32 bits of the hashed key select the first slot to probe. Entries store only the
    // lowest 3 bytes of the hashed key, so only those are compared.
    long wanted = (mixed << Integer.SIZE) & ENTRY_MASK;
    int place = (int) (((mixed >>> Integer.SIZE) * places) >>> Integer.SIZE);
    for (int tries = 0; tries < MAX_TRIES; tries++) {
      long entry = entry(place);
      if (entry == 0 || (entry & ~NUMBER_MASK) == wanted) {
        return place;
      }
      place = place + 1 == places ? 0 : place + 1;
    }
    return -1;
  }
}
