package io.sealift.runtime.file;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Checks a disk's free space against a reserve that writers must leave free, so that other programs
 * can continue to work. Thread-safe.
 */
public final class DiskReserve {
  /** In place of a number of bytes: the reserve is {@link #defaultFor} the disk's current size. */
  public static final long BY_DISK_SIZE = -1;

  private static final long MEBIBYTE = 1 << 20;
  private static final int DEFAULT_DIVISOR = 10;
  private static final long MAX_DEFAULT_BYTES = 10L << 30;

  private final Path directory;
  private final long reserveBytes;

  /**
   * Creates a reserve on the disk of this directory.
   *
   * @param reserveBytes how much must stay free, or {@link #BY_DISK_SIZE}
   * @throws IOException if the disk's free space cannot be determined
   */
  public DiskReserve(Path directory, long reserveBytes) throws IOException {
    this.directory = directory;
    this.reserveBytes = reserveBytes;
    var _ = usableBytes();
  }

  /** Returns the default reserve of a disk of this size: a tenth, and at most 10 GiB. */
  public static long defaultFor(long totalBytes) {
    return Math.min(MAX_DEFAULT_BYTES, totalBytes / DEFAULT_DIVISOR);
  }

  /**
   * Returns what a command's downloads and exports leave free on the disk of this file: a
   * hundredth, and at most 1 GiB. That is less than the default reserve, so that they work beside a
   * full store.
   */
  public static long forCommands(Path file) {
    return defaultFor(file.toFile().getTotalSpace()) / DEFAULT_DIVISOR;
  }

  /**
   * Checks the disk of a file that a command is writing. A disk that reports no size passes.
   *
   * @throws IOException if less is free than {@link #forCommands} says
   */
  public static void requireForCommands(Path file) throws IOException {
    long reserve = forCommands(file);
    if (file.toFile().getUsableSpace() < reserve) {
      throw new IOException(
          "No space left: %d MiB must stay free for other programs"
              .formatted(Math.ceilDiv(reserve, MEBIBYTE)));
    }
  }

  /**
   * Returns the disk's free space. Uses {@code java.io.File}, because {@code FileStore} reads the
   * mount table, which may be missing in a chroot.
   */
  private long usableBytes() throws IOException {
    long free = directory.toFile().getUsableSpace();
    if (free == 0 && totalBytes() == 0) {
      throw new IOException("the disk of %s does not answer".formatted(directory));
    }
    return free;
  }

  /** Number of bytes that may still be written. 0 if only the reserve is left. */
  public long freeBytes() throws IOException {
    return Math.max(0, usableBytes() - reserveBytes());
  }

  public long reserveBytes() {
    return reserveBytes == BY_DISK_SIZE ? defaultFor(totalBytes()) : reserveBytes;
  }

  public long totalBytes() {
    return directory.toFile().getTotalSpace();
  }

  /** Returns the number of free bytes, including the reserved space. */
  public long allFreeBytes() throws IOException {
    return usableBytes();
  }

  /**
   * Returns an error message if the free space has fallen to the reserve, or cannot be measured.
   */
  public Optional<String> shortage() {
    try {
      long free = usableBytes();
      return free > reserveBytes()
          ? Optional.empty()
          : Optional.of(
              "no space left on the disk of %s: %d MiB are free, and %d MiB must stay free"
                  .formatted(directory, free / MEBIBYTE, reserveBytes() / MEBIBYTE));
    } catch (IOException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Fails if only the reserve is left.
   *
   * @throws IOException with the text of {@link #shortage}
   */
  public void requireFreeSpace() throws IOException {
    Optional<String> shortage = shortage();
    if (shortage.isPresent()) {
      throw new IOException(shortage.get());
    }
  }
}
