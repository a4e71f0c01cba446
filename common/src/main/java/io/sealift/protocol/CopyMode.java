package io.sealift.protocol;

/** How the data of a target is created. */
public enum CopyMode {
  /**
   * The ciphertext is copied unchanged. Only the data key is wrapped again, for the target region.
   */
  VERBATIM,
  /** Every block is opened with the source's data key and sealed with a new one. */
  RESEALED,
  /** A user uploads the blocks. They are sealed with a new data key. */
  IMPORTED
}
