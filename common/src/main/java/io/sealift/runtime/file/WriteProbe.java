package io.sealift.runtime.file;

import io.sealift.model.WriteRefusal;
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

/** Finds out whether a directory takes writes. */
public final class WriteProbe {
  /** Some file systems keep a smaller file in its inode, even if they are full. */
  private static final int BYTES = 4096;

  private WriteProbe() {}

  /**
   * Writes a file without a name. Only a write tells: a pool of read-only disks, or a disk without
   * inodes, looks writable. Also empty for a missing directory, which has its own check.
   */
  public static Optional<WriteRefusal> refusal(Path directory) {
    try (FileChannel file =
        FileChannel.open(
            directory.resolve("probe-" + UUID.randomUUID() + ".tmp"),
            StandardOpenOption.CREATE_NEW,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      file.write(ByteBuffer.allocate(BYTES));
      return Optional.empty();
    } catch (NoSuchFileException | ClosedByInterruptException e) {
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(refusal(e).orElse(WriteRefusal.OTHER));
    }
  }

  /** Empty unless the error concerns only writes. */
  public static Optional<WriteRefusal> refusal(IOException error) {
    return error instanceof AccessDeniedException
        ? Optional.of(WriteRefusal.DENIED)
        : WriteRefusal.ofDisk(error);
  }

  /** Whether a write would probably fail. Does not wake a resting disk. */
  public static boolean isSuspect(Path directory) {
    return !Files.isWritable(directory) || directory.toFile().getUsableSpace() < BYTES;
  }
}
