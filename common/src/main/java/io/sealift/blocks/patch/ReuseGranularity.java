package io.sealift.blocks.patch;

/** How much of an older version a sender may use. The receiver enforces it. */
public enum ReuseGranularity {
  /**
   * Only whole pages, at the start of a page. A sender sees which blocks did not match, so with
   * shorter pieces it could guess the older version byte by byte.
   */
  WHOLE_PAGES,
  /** Any bytes. For a sender that may read the older version anyway. */
  ANY_BYTES
}
