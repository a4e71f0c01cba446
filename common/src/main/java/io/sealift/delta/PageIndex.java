package io.sealift.delta;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Finds pages of a disk by their fingerprints or {@link Anchors}. Uses 8 bytes of memory for each
 * of these, so about 21 MB for the fingerprints of 10 GiB of data. May be read by many threads once
 * it is filled.
 */
final class PageIndex {
  static final int BYTES_PER_PAGE = 8;

  private static final int MAX_PAGES = 40_000_000;

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** An entry has 7 bytes: 4 for the page's number on the disk, and 3 of the fingerprint. */
  private static final int ENTRY_BYTES = 7;

  private static final long ENTRY_MASK = 0xFF_FFFF_FFFF_FFFFL;
  private static final long NUMBER_MASK = 0xFFFF_FFFFL;

  /** All entries, and a byte because a long is read for each of them. An entry of 0 is free. */
  private final byte[] entries;

  private final int places;
  private final int pages;
  private int free;
  private boolean omitsPages;
  private boolean hasAnchors;

  /** Creates an index for this number of pages. Of a very large disk, it holds only a part. */
  PageIndex(long pages) {
    this.pages = (int) Math.min(pages, MAX_PAGES);
    this.free = this.pages;
    // One place in eight stays free, so that a search ends soon.
    this.places = (int) (this.pages * (long) BYTES_PER_PAGE / ENTRY_BYTES) + 2;
    this.entries = new byte[places * ENTRY_BYTES + 1];
  }

  /** The number of pages that it has memory for. */
  int pages() {
    return pages;
  }

  /** Notes that only some pages of the disk are added. */
  void omitPages() {
    omitsPages = true;
  }

  boolean omitsPages() {
    return omitsPages;
  }

  boolean isFull() {
    return free == 0;
  }

  /** Adds a page, unless an equal one is there. Pages of zeros are not added. */
  void add(long fingerprint, long page) {
    if (fingerprint == Pages.ZERO || page > NUMBER_MASK) {
      return;
    }
    int place = place(fingerprint);
    long entry = ((fingerprint << Integer.SIZE) | page) & ENTRY_MASK;
    if (entry(place) == 0 && free > 0) {
      int at = place * ENTRY_BYTES;
      LONGS.set(entries, at, ((long) LONGS.get(entries, at) & ~ENTRY_MASK) | entry);
      free--;
    }
  }

  void addAnchor(long anchor, long page) {
    hasAnchors = true;
    add(Anchors.key(anchor), page);
  }

  boolean hasAnchors() {
    return hasAnchors;
  }

  /** Returns the number of a page that probably has this fingerprint or anchor's key, or -1. */
  long find(long fingerprint) {
    long entry = entry(place(fingerprint));
    return entry == 0 ? -1 : entry & NUMBER_MASK;
  }

  private long entry(int place) {
    return (long) LONGS.get(entries, place * ENTRY_BYTES) & ENTRY_MASK;
  }

  /** Returns the place of an equal page, or the free place for it. */
  private int place(long fingerprint) {
    // The upper half of the fingerprint chooses the first place, and 3 other bytes are compared.
    long wanted = (fingerprint << Integer.SIZE) & ENTRY_MASK;
    int place = (int) (((fingerprint >>> Integer.SIZE) * places) >>> Integer.SIZE);
    for (long entry = entry(place);
        entry != 0 && (entry & ~NUMBER_MASK) != wanted;
        entry = entry(place)) {
      place = place + 1 == places ? 0 : place + 1;
    }
    return place;
  }
}
