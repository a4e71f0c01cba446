package io.sealift.protocol.api;

/** The state of a region's key ring. */
public enum KeyRingCondition {
  IN_ORDER,
  /** The ring lacks keys or versions that the journal or the store names. It gets no new ones. */
  OUTDATED,
  /** The agents find no ring, find another one, or cannot open it. */
  MISSING
}
