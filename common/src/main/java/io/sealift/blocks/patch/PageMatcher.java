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
  private final DeltaBaseIndex baseIndex;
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
  private final long[] exactMatches;

  /**
   * For each new page without an exact match: the number of an old page with the same anchor, or
   * -1.
   */
  private final long[] anchorMatches;

  private final List<PatchInstruction> instructions = new ArrayList<>();

  /**
   * Matches each page of the new data, the first {@code length} bytes of {@code plain}, against the
   * older version.
   *
   * @param diskPages for each of these pages, its page number on the newer disk
   */
  PageMatcher(DeltaBaseIndex baseIndex, byte[] plain, int length, long[] diskPages)
      throws FailureException {
    this.baseIndex = baseIndex;
    this.search = baseIndex.new Search();
    this.plain = plain;
    this.length = length;
    this.fingerprints = new long[diskPages.length];
    this.anchors = new long[diskPages.length];
    this.exactMatches = new long[diskPages.length];
    this.anchorMatches = new long[diskPages.length];
    for (int page = 0; page < diskPages.length; page++) {
      fingerprints[page] =
          baseIndex.hasher().fingerprint(plain, length, page * PageHasher.PAGE_BYTES);
      exactMatches[page] =
          PageHasher.isZero(plain, length, page) ? PatchInstruction.ZEROS : PatchInstruction.NEW;
    }
    findExactMatches(diskPages);
    if (search.widen(exactMatches)) {
      findExactMatches(diskPages);
    }
    findAnchorMatches();
    if (search.widen(anchorMatches)) {
      findExactMatches(diskPages);
      findAnchorMatches();
    }
    addInstructions();
  }

  /**
   * Returns the patch instructions that, in order, rebuild the new data passed to the constructor.
   */
  List<PatchInstruction> instructions() {
    return instructions;
  }

  /**
   * Returns the number of an older version's page that has the same anchor as this new page, and so
   * shares some of its bytes. Returns -1 if none was found.
   */
  long anchorMatch(int page) {
    return anchorMatches[page];
  }

  /** Whether this page exists in the older version and is not all zeros. */
  boolean hasBasePage(long basePage) throws FailureException {
    return search.fingerprint(basePage) != PageHasher.NONE;
  }

  /**
   * Returns the fingerprints and anchors of one new block, as {@link PageFingerprints} encodes
   * them. A page that equals an old one also has that page's anchor, so nothing is hashed again.
   */
  byte[] encodedFingerprints(int firstPage, int pagesPerBlock) throws FailureException {
    byte[] encoded = new byte[2 * pagesPerBlock * PageHasher.FINGERPRINT_BYTES];
    for (int page = firstPage;
        page < Math.min(exactMatches.length, firstPage + pagesPerBlock);
        page++) {
      if (fingerprints[page] != PageHasher.NONE) {
        PageFingerprints.put(encoded, page - firstPage, fingerprints[page]);
        PageFingerprints.put(
            encoded,
            pagesPerBlock + page - firstPage,
            exactMatches[page] >= 0 ? search.anchor(exactMatches[page]) : anchors[page]);
      }
    }
    return encoded;
  }

  private void findExactMatches(long[] diskPages) throws FailureException {
    for (int page = 0; page < exactMatches.length; page++) {
      // First try the old page that follows the previous match, because contiguous ranges are cheap
      // to encode and to read.
      long successor = page > 0 && exactMatches[page - 1] >= 0 ? exactMatches[page - 1] + 1 : -1;
      if (isUnmatched(page) && !tryMatch(page, successor) && !tryMatch(page, diskPages[page])) {
        var _ = tryMatch(page, search.findByFingerprint(fingerprints[page]));
      }
    }
    for (int page = exactMatches.length - 2; page >= 0; page--) {
      if (isUnmatched(page)) {
        var _ = tryMatch(page, exactMatches[page + 1] - 1);
      }
    }
  }

  private boolean isUnmatched(int page) {
    return exactMatches[page] == PatchInstruction.NEW && fingerprints[page] != PageHasher.NONE;
  }

  private boolean tryMatch(int page, long basePage) throws FailureException {
    boolean isEqual = search.fingerprint(basePage) == fingerprints[page];
    exactMatches[page] = isEqual ? basePage : PatchInstruction.NEW;
    return isEqual;
  }

  private void findAnchorMatches() throws FailureException {
    Arrays.fill(anchorMatches, -1);
    for (int page = 0; page < exactMatches.length && baseIndex.hasAnchors(); page++) {
      if (exactMatches[page] == PatchInstruction.NEW) {
        if (anchors[page] == ContentAnchors.NONE) {
          anchors[page] = ContentAnchors.truncatedOf(baseIndex.hasher(), plain, length, page);
        }
        anchorMatches[page] = search.findByAnchor(ContentAnchors.key(anchors[page]));
      }
    }
  }

  private void addInstructions() throws FailureException {
    for (int page = 0; page < exactMatches.length; ) {
      int end = page + 1;
      if (exactMatches[page] == PatchInstruction.NEW) {
        while (end < exactMatches.length && exactMatches[end] == PatchInstruction.NEW) {
          end++;
        }
        addGap(page, end);
      } else {
        long from =
            exactMatches[page] < 0
                ? exactMatches[page]
                : exactMatches[page] * PageHasher.PAGE_BYTES;
        new PatchInstruction(PageHasher.lengthOf(page, length), from).addTo(instructions);
      }
      page = end;
    }
  }

  /**
   * Adds the patch instructions for a run of new pages that have no exact match. Anchors find old
   * pages at unaligned offsets in the run; all other bytes are sent as new.
   */
  private void addGap(int firstPage, int endPage) throws FailureException {
    int emittedEnd = firstPage * PageHasher.PAGE_BYTES;
    int end = Math.min(length, endPage * PageHasher.PAGE_BYTES);
    for (int page = firstPage; page < endPage; page++) {
      if (anchorMatches[page] < 0) {
        continue;
      }
      int matchOffset =
          page * PageHasher.PAGE_BYTES
              + ContentAnchors.offset(anchors[page])
              - ContentAnchors.offset(search.anchor(anchorMatches[page]));
      long shift = anchorMatches[page] * PageHasher.PAGE_BYTES - matchOffset;
      if (matchOffset + PageHasher.PAGE_BYTES <= emittedEnd
          || emittedEnd == end
          || !matchesBasePage(matchOffset, shift)) {
        continue;
      }
      int from = matchOffset;
      int to = matchOffset + PageHasher.PAGE_BYTES;
      while (from > emittedEnd && matchesBasePage(from - PageHasher.PAGE_BYTES, shift)) {
        from -= PageHasher.PAGE_BYTES;
      }
      while (to < end && matchesBasePage(to, shift)) {
        to += PageHasher.PAGE_BYTES;
      }
      from = Math.max(from, emittedEnd);
      new PatchInstruction(from - emittedEnd, PatchInstruction.NEW).addTo(instructions);
      emittedEnd = Math.min(to, end);
      new PatchInstruction(emittedEnd - from, from + shift).addTo(instructions);
    }
    new PatchInstruction(end - emittedEnd, PatchInstruction.NEW).addTo(instructions);
  }

  /**
   * Whether the 4 KiB at this offset of the new data match the older version's page at the disk
   * offset {@code offset + shift}.
   */
  private boolean matchesBasePage(int offset, long shift) throws FailureException {
    long fingerprint = baseIndex.hasher().fingerprint(plain, length, offset);
    return fingerprint != PageHasher.NONE
        && search.fingerprint(Math.floorDiv(offset + shift, PageHasher.PAGE_BYTES)) == fingerprint;
  }
}
