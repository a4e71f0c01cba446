package io.sealift.blocks.patch;

/** How much of an older version a sender may use. The receiver enforces it. */
public enum ReuseGranularity {
  /**
   * A patch may copy only whole, aligned pages of the older version. A sender sees which blocks did
   * not match, so with shorter pieces it could guess the older version byte by byte.
   */
  WHOLE_PAGES,
  /**
   * A patch may copy any byte range of the older version. Use this only if the sender is allowed to
   * read the older version.
   */
  ANY_BYTES
}
