package io.sealift.blocks.patch;

import io.sealift.model.FailureException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Finds the bytes of some blocks in an older version: first as whole pages, and then at any offset.
 * It needs only the older version's fingerprints, and none of its bytes. Confined to one thread.
 */
final class PageMatcher {
  private final OlderPages older;
  private final OlderPages.Search search;
  private final byte[] plain;
  private final int length;
  private final long[] fingerprints;
  private final long[] anchors;

  /** For each page, the number of an equal old page, or {@link Step#ZEROS}, or {@link Step#NEW}. */
  private final long[] equal;

  /** For each page without an equal one, an old page with the same anchor, or -1. */
  private final long[] similar;

  private final List<Step> steps = new ArrayList<>();

  /**
   * Searches the first {@code length} bytes.
   *
   * @param places for each page, its number on the newer disk
   */
  PageMatcher(OlderPages older, byte[] plain, int length, long[] places) throws FailureException {
    this.older = older;
    this.search = older.new Search();
    this.plain = plain;
    this.length = length;
    this.fingerprints = new long[places.length];
    this.anchors = new long[places.length];
    this.equal = new long[places.length];
    this.similar = new long[places.length];
    for (int page = 0; page < places.length; page++) {
      fingerprints[page] = older.pages().fingerprint(plain, length, page * Pages.BYTES);
      equal[page] = Pages.isZero(plain, length, page) ? Step.ZEROS : Step.NEW;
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

  /** Returns the patch instructions, which together produce all searched bytes. */
  List<Step> steps() {
    return steps;
  }

  /** Returns an old page that has some bytes of this page, or -1. */
  long similar(int page) {
    return similar[page];
  }

  /** Whether the older version has this page, and it is not zeros. */
  boolean isKnown(long oldPage) throws FailureException {
    return search.fingerprint(oldPage) != Pages.NONE;
  }

  private void findEqual(long[] places) throws FailureException {
    for (int page = 0; page < equal.length; page++) {
      // Try the old page after the previous match before the index, because long runs are cheap to encode and to read.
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
    return equal[page] == Step.NEW && fingerprints[page] != Pages.NONE;
  }

  private boolean take(int page, long oldPage) throws FailureException {
    boolean isEqual = search.fingerprint(oldPage) == fingerprints[page];
    equal[page] = isEqual ? oldPage : Step.NEW;
    return isEqual;
  }

  private void findSimilar() throws FailureException {
    Arrays.fill(similar, -1);
    for (int page = 0; page < equal.length && older.hasAnchors(); page++) {
      if (equal[page] == Step.NEW) {
        if (anchors[page] == Anchors.NONE) {
          anchors[page] = Anchors.shortOf(older.pages(), plain, length, page);
        }
        similar[page] = search.withAnchor(Anchors.key(anchors[page]));
      }
    }
  }

  private void addSteps() throws FailureException {
    for (int page = 0; page < equal.length; ) {
      int end = page + 1;
      if (equal[page] == Step.NEW) {
        while (end < equal.length && equal[end] == Step.NEW) {
          end++;
        }
        addGap(page, end);
      } else {
        long from = equal[page] < 0 ? equal[page] : equal[page] * Pages.BYTES;
        new Step(Pages.lengthOf(page, length), from).addTo(steps);
      }
      page = end;
    }
  }

  /**
   * Adds pages that equal no old page. They may contain old pages at any offset, which the anchors
   * find.
   */
  private void addGap(int firstPage, int endPage) throws FailureException {
    int done = firstPage * Pages.BYTES;
    int end = Math.min(length, endPage * Pages.BYTES);
    for (int page = firstPage; page < endPage; page++) {
      if (similar[page] < 0) {
        continue;
      }
      int at =
          page * Pages.BYTES
              + Anchors.offset(anchors[page])
              - Anchors.offset(search.anchor(similar[page]));
      long shift = similar[page] * Pages.BYTES - at;
      if (at + Pages.BYTES <= done || done == end || !isOldPage(at, shift)) {
        continue;
      }
      int from = at;
      int to = at + Pages.BYTES;
      while (from > done && isOldPage(from - Pages.BYTES, shift)) {
        from -= Pages.BYTES;
      }
      while (to < end && isOldPage(to, shift)) {
        to += Pages.BYTES;
      }
      from = Math.max(from, done);
      new Step(from - done, Step.NEW).addTo(steps);
      done = Math.min(to, end);
      new Step(done - from, from + shift).addTo(steps);
    }
    new Step(end - done, Step.NEW).addTo(steps);
  }

  /**
   * Whether the bytes at this offset are the old page that starts {@code shift} bytes further on.
   */
  private boolean isOldPage(int offset, long shift) throws FailureException {
    long fingerprint = older.pages().fingerprint(plain, length, offset);
    return fingerprint != Pages.NONE
        && search.fingerprint(Math.floorDiv(offset + shift, Pages.BYTES)) == fingerprint;
  }
}
