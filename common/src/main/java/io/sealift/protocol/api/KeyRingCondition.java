package io.sealift.protocol.api;

/** The state of a region's key ring. */
public enum KeyRingCondition {
  IN_ORDER,
  /**
   * The key ring lacks keys or key versions that the journal or the store refers to. No keys or key
   * versions are created in this state.
   */
  OUTDATED,
  /** The agents find no key ring, find one that is not the region's, or cannot decrypt it. */
  MISSING
}
