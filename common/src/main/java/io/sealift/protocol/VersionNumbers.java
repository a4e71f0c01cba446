package io.sealift.protocol;

/** What coordinators and their clients know about the numbers of versions. */
public final class VersionNumbers {
  /**
   * A restore skips this many version numbers, because sites may hold versions that the backup does
   * not know.
   */
  public static final int RESTORE_GAP = 1_000;

  private VersionNumbers() {}
}
