package io.sealift.blocks.patch;

import io.sealift.model.FailureException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Finds the content of new blocks in an older version: first as whole pages, and then at any
 * offset. Needs only the older version's fingerprints, not its data. Confined to one thread.
 */
final class PageMatcher {
  private final DeltaBaseIndex older;
  private final DeltaBaseIndex.Search search;
  private final byte[] plain;
  private final int length;
  private final long[] fingerprints;
  private final long[] anchors;

  /**
   * For each page of the new data, the number of an identical page of the older version. Holds
   * {@link PatchInstruction#ZEROS} for a page of zeros, and {@link PatchInstruction#NEW} if there
   * is no match.
   */
  private final long[] equal;

  /**
   * For each new page without an exact match: the number of an old page with the same anchor, or
   * -1.
   */
  private final long[] similar;

  private final List<PatchInstruction> steps = new ArrayList<>();

  /**
   * Matches each page of the new data, the first {@code length} bytes of {@code plain}, against the
   * older version.
   *
   * @param places for each of these pages, its page number on the newer disk
   */
  PageMatcher(DeltaBaseIndex older, byte[] plain, int length, long[] places)
      throws FailureException {
    this.older = older;
    this.search = older.new Search();
    this.plain = plain;
    this.length = length;
    this.fingerprints = new long[places.length];
    this.anchors = new long[places.length];
    this.equal = new long[places.length];
    this.similar = new long[places.length];
    for (int page = 0; page < places.length; page++) {
      fingerprints[page] = older.pages().fingerprint(plain, length, page * PageHasher.BYTES);
      equal[page] =
          PageHasher.isZero(plain, length, page) ? PatchInstruction.ZEROS : PatchInstruction.NEW;
    }
    findEqual(places);
    if (search.widen(equal)) {
      findEqual(places);
    }
    findSimilar();
    if (search.widen(similar)) {
      findEqual(places);
      findSimilar();
    }
    addSteps();
  }

  /**
   * Returns the patch instructions that, in order, rebuild the new data passed to the constructor.
   */
  List<PatchInstruction> steps() {
    return steps;
  }

  /**
   * Returns the number of an older version's page that has the same anchor as this new page, and so
   * shares some of its bytes. Returns -1 if none was found.
   */
  long similar(int page) {
    return similar[page];
  }

  /** Whether this page exists in the older version and is not all zeros. */
  boolean isKnown(long oldPage) throws FailureException {
    return search.fingerprint(oldPage) != PageHasher.NONE;
  }

  private void findEqual(long[] places) throws FailureException {
    for (int page = 0; page < equal.length; page++) {
      // First try the old page that follows the previous match, because contiguous ranges are cheap
      // to encode and to read.
      long next = page > 0 && equal[page - 1] >= 0 ? equal[page - 1] + 1 : -1;
      if (isOpen(page) && !take(page, next) && !take(page, places[page])) {
        var unused = take(page, search.withFingerprint(fingerprints[page]));
      }
    }
    for (int page = equal.length - 2; page >= 0; page--) {
      if (isOpen(page)) {
        var unused = take(page, equal[page + 1] - 1);
      }
    }
  }

  private boolean isOpen(int page) {
    return equal[page] == PatchInstruction.NEW && fingerprints[page] != PageHasher.NONE;
  }

  private boolean take(int page, long oldPage) throws FailureException {
    boolean isEqual = search.fingerprint(oldPage) == fingerprints[page];
    equal[page] = isEqual ? oldPage : PatchInstruction.NEW;
    return isEqual;
  }

  private void findSimilar() throws FailureException {
    Arrays.fill(similar, -1);
    for (int page = 0; page < equal.length && older.hasAnchors(); page++) {
      if (equal[page] == PatchInstruction.NEW) {
        if (anchors[page] == ContentAnchors.NONE) {
          anchors[page] = ContentAnchors.shortOf(older.pages(), plain, length, page);
        }
        similar[page] = search.withAnchor(ContentAnchors.key(anchors[page]));
      }
    }
  }

  private void addSteps() throws FailureException {
    for (int page = 0; page < equal.length; ) {
      int end = page + 1;
      if (equal[page] == PatchInstruction.NEW) {
        while (end < equal.length && equal[end] == PatchInstruction.NEW) {
          end++;
        }
        addGap(page, end);
      } else {
        long from = equal[page] < 0 ? equal[page] : equal[page] * PageHasher.BYTES;
        new PatchInstruction(PageHasher.lengthOf(page, length), from).addTo(steps);
      }
      page = end;
    }
  }

  /**
   * Adds the patch instructions for a run of new pages that have no exact match. Anchors find old
   * pages at unaligned offsets in the run; all other bytes are sent as new.
   */
  private void addGap(int firstPage, int endPage) throws FailureException {
    int done = firstPage * PageHasher.BYTES;
    int end = Math.min(length, endPage * PageHasher.BYTES);
    for (int page = firstPage; page < endPage; page++) {
      if (similar[page] < 0) {
        continue;
      }
      int at =
          page * PageHasher.BYTES
              + ContentAnchors.offset(anchors[page])
              - ContentAnchors.offset(search.anchor(similar[page]));
      long shift = similar[page] * PageHasher.BYTES - at;
      if (at + PageHasher.BYTES <= done || done == end || !isOldPage(at, shift)) {
        continue;
      }
      int from = at;
      int to = at + PageHasher.BYTES;
      while (from > done && isOldPage(from - PageHasher.BYTES, shift)) {
        from -= PageHasher.BYTES;
      }
      while (to < end && isOldPage(to, shift)) {
        to += PageHasher.BYTES;
      }
      from = Math.max(from, done);
      new PatchInstruction(from - done, PatchInstruction.NEW).addTo(steps);
      done = Math.min(to, end);
      new PatchInstruction(done - from, from + shift).addTo(steps);
    }
    new PatchInstruction(end - done, PatchInstruction.NEW).addTo(steps);
  }

  /**
   * Whether the 4 KiB at this offset of the new data match the older version's page at the disk
   * offset {@code offset + shift}.
   */
  private boolean isOldPage(int offset, long shift) throws FailureException {
    long fingerprint = older.pages().fingerprint(plain, length, offset);
    return fingerprint != PageHasher.NONE
        && search.fingerprint(Math.floorDiv(offset + shift, PageHasher.BYTES)) == fingerprint;
  }
}
