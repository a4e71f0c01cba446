package io.sealift.client.format;

import io.sealift.runtime.libc.ErrnoException;
import io.sealift.runtime.libc.Libc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/**
 * Decides whether a file system's word about holes counts. ZFS and virtiofs have called written
 * data a hole, and a network file system repeats what its server says. Thread-safe.
 */
public final class HoleReliability {
  /** The types of ext2 to ext4, XFS, Btrfs, F2FS and tmpfs, from linux/magic.h. */
  private static final Set<Integer> RELIABLE_TYPES =
      Set.of(0xef53, 0x58465342, 0x9123683e, 0xf2f52010, 0x01021994);

  private static final int OVERLAY = 0x794c7630;
  private static final int LOCAL_BLOCK_BYTES = 4096;

  /** More than the size of {@code struct statfs}, which starts with the type and the block size. */
  private static final int STATFS_WORDS = 32;

  private HoleReliability() {}

  /**
   * Whether Linux has this file on a file system that is not known to be reliable. False on other
   * systems.
   */
  public static boolean isInDoubt(Path file) {
    if (!Libc.IS_LINUX) {
      return false;
    }
    long[] statistics = new long[STATFS_WORDS];
    try {
      Libc.call("statfs", file, statistics);
      // An overlay repeats the word of an unknown layer. Only a temporary file, which has no name,
      // is surely in the top layer, and ZFS would report larger blocks there.
      return (int) statistics[0] == OVERLAY
          ? statistics[1] != LOCAL_BLOCK_BYTES || !Files.getAttribute(file, "unix:nlink").equals(0)
          : !RELIABLE_TYPES.contains((int) statistics[0]);
    } catch (IOException | ErrnoException | LinkageError e) {
      return true;
    }
  }
}
