package io.sealift.protocol;

/** The constants for version numbers that coordinators and clients share. */
public final class VersionNumbers {
  /**
   * A restore skips this many version numbers, because sites may hold versions that the backup does
   * not know.
   */
  public static final int RESTORE_GAP = 1_000;

  private VersionNumbers() {}
}
