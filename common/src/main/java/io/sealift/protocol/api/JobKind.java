package io.sealift.protocol.api;

/** What the job creates: a copy of an image, an imported image, or a copy of a snapshot. */
public enum JobKind {
  COPY,
  IMPORT,
  SNAPSHOT_COPY,
  /** Copies a healthy snapshot, and puts the copy in place of a damaged or lost one. */
  REPAIR;

  /**
   * Whether a failed target can start again. An import cannot, because only its client has the
   * data. A snapshot copy cannot, because its name, tags and retention are deleted when it fails.
   */
  public boolean canBeRetried() {
    return this == COPY || this == REPAIR;
  }
}
