package io.sealift.runtime.file;

import io.sealift.model.WriteFailureCause;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.UUID;

/** Tests whether a directory is writable. */
public final class WriteProbe {
  /**
   * The size of the test write. A smaller write could succeed on a full disk, because some file
   * systems store tiny files in the inode.
   */
  private static final int PROBE_BYTES = 4096;

  private WriteProbe() {}

  /**
   * Writes a temporary file, and returns why that failed. Only a real write is reliable: a pool of
   * read-only disks, or a disk without free inodes, looks writable. Empty on success, and for a
   * missing directory, which has a separate check.
   */
  public static Optional<WriteFailureCause> failureCause(Path directory) {
    try (FileChannel file =
        FileChannel.open(
            directory.resolve("probe-" + UUID.randomUUID() + ".tmp"),
            StandardOpenOption.CREATE_NEW,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      file.write(ByteBuffer.allocate(PROBE_BYTES));
      return Optional.empty();
    } catch (NoSuchFileException | ClosedByInterruptException e) {
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(failureCause(e).orElse(WriteFailureCause.OTHER));
    }
  }

  /**
   * Classifies an error as a denied write, a full disk or a read-only disk. Empty for any other
   * error.
   */
  public static Optional<WriteFailureCause> failureCause(IOException error) {
    return error instanceof AccessDeniedException
        ? Optional.of(WriteFailureCause.DENIED)
        : WriteFailureCause.ofDisk(error);
  }

  /**
   * Whether a write would probably fail. Writes nothing, so it does not spin up a sleeping disk.
   */
  public static boolean isProbablyUnwritable(Path directory) {
    return !Files.isWritable(directory) || directory.toFile().getUsableSpace() < PROBE_BYTES;
  }
}
