package io.sealift.protocol;

/** What coordinators and their clients know about the numbers of versions. */
public final class VersionNumbers {
  /** A restore skips this many: more than a family gets between a backup and a disaster. */
  public static final int RESTORE_GAP = 1_000;

  private VersionNumbers() {}
}
