package io.sealift.client.disk;

import io.sealift.client.format.HoleReliability;
import io.sealift.runtime.libc.ErrnoException;
import io.sealift.runtime.libc.Libc;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the data in a sparse file, so that holes need not be read. Uses {@code lseek(2)} with
 * {@code SEEK_DATA} and {@code SEEK_HOLE}, which have these values only on Linux. On other systems,
 * and on file systems whose answers are not reliable, the whole file counts as data. Thread-safe.
 */
final class SparseFileExtents implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(SparseFileExtents.class);
  // From linux/fs.h and asm-generic/errno-base.h. The values are the same on all machines.
  private static final int SEEK_DATA = 3;
  private static final int SEEK_HOLE = 4;
  private static final int ENXIO = 6;
  private static final int NO_DESCRIPTOR = -1;

  /** Files up to this size are read whole, which is faster than the first native call. */
  private static final long SMALL_FILE_BYTES = 16 << 20;

  private final int descriptor;

  /**
   * Caches the last data extent found, because {@code SEEK_HOLE} may scan every page and is too
   * slow to repeat for each segment.
   */
  private volatile Extent lastExtent = new Extent(0, 0);

  private record Extent(long start, long end) {
    boolean contains(long position) {
      return start <= position && position < end;
    }
  }

  private SparseFileExtents(int descriptor) {
    this.descriptor = descriptor;
  }

  /** Opens the file a second time, to get a native descriptor for finding its holes. */
  static SparseFileExtents of(Path file) {
    if (isSmall(file) || !Libc.IS_LINUX || HoleReliability.isInDoubt(file)) {
      return new SparseFileExtents(NO_DESCRIPTOR);
    }
    try {
      return new SparseFileExtents(Libc.call("open", file, Libc.CLOSE_ON_EXEC));
    } catch (ErrnoException | LinkageError e) {
      // If holes cannot be detected, the whole file is read. This is slower, but correct.
      LOGGER.atDebug().addKeyValue("reason", e.toString()).log("holes are not known");
      return new SparseFileExtents(NO_DESCRIPTOR);
    }
  }

  /** Whether the file is so small that reading it whole is faster than the first native call. */
  static boolean isSmall(Path file) {
    return Files.isRegularFile(file) && file.toFile().length() <= SMALL_FILE_BYTES;
  }

  /**
   * Returns the first position from {@code position} on that is not in a hole, or {@link
   * Long#MAX_VALUE} if only a hole follows.
   */
  long nextData(long position) {
    if (descriptor == NO_DESCRIPTOR || lastExtent.contains(position)) {
      return position;
    }
    try {
      return Libc.callLong("lseek", descriptor, position, SEEK_DATA);
    } catch (ErrnoException e) {
      return e.errno() == ENXIO ? Long.MAX_VALUE : position;
    }
  }

  /**
   * Returns the end of the data at {@code position}: the start of the next hole, or {@link
   * Long#MAX_VALUE} if that is not known.
   */
  long endOfData(long position) {
    if (descriptor == NO_DESCRIPTOR) {
      return Long.MAX_VALUE;
    }
    Extent cached = lastExtent;
    if (cached.contains(position)) {
      return cached.end();
    }
    try {
      // Advance by at least one byte, in case another program has just punched a hole here.
      long end = Math.max(position + 1, Libc.callLong("lseek", descriptor, position, SEEK_HOLE));
      lastExtent = new Extent(position, end);
      return end;
    } catch (ErrnoException e) {
      return Long.MAX_VALUE;
    }
  }

  @Override
  public void close() {
    if (descriptor != NO_DESCRIPTOR) {
      Libc.call("close", descriptor);
    }
  }
}
