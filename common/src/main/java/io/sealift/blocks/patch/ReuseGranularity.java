package io.sealift.blocks.patch;

/**
 * Whether a patch may copy any byte range from the receiver's older version, or only whole pages.
 * The receiver rejects a patch that breaks this limit.
 */
public enum ReuseGranularity {
  /**
   * A patch may copy only whole, aligned pages of the older version. The sender learns whether each
   * rebuilt block matched its hash. If it could copy single bytes, it could use that to guess the
   * older version byte by byte.
   */
  WHOLE_PAGES,
  /**
   * A patch may copy any byte range of the older version. Use this only if the sender is allowed to
   * read the older version.
   */
  ANY_BYTES
}
