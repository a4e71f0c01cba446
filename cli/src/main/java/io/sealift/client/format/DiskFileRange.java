package io.sealift.client.format;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Where to read a disk image: a file, a block device, or a part of an archive.
 *
 * <p>Symbolic links are followed, so an untrusted path could expose any file that this process can
 * read. Use only paths from the user who runs the process.
 *
 * @param offset where the image starts in the file
 */
public record DiskFileRange(Path path, long offset, long sizeBytes) {
  private static final int FILE_TYPE_MASK = 0170000;
  private static final int BLOCK_DEVICE_TYPE = 0060000;

  /**
   * Returns a source that covers a whole file or block device.
   *
   * @throws NoSuchFileException if the path does not exist
   * @throws ImageRefusedException if it is another kind of file, such as a pipe
   */
  public static DiskFileRange whole(Path path) throws IOException, ImageRefusedException {
    if (Files.notExists(path)) {
      throw new NoSuchFileException(path.toString());
    }
    // Opening a pipe or a terminal would block.
    if (!Files.isRegularFile(path) && !isBlockDevice(path)) {
      throw new ImageRefusedException(
          "it is neither a regular file nor a block device; for a pipe, name - and use standard"
              + " input");
    }
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      return new DiskFileRange(path, 0, channel.size());
    }
  }

  /** Whether the path is a disk, partition or volume. */
  public static boolean isBlockDevice(Path path) throws IOException {
    return path.getFileSystem().supportedFileAttributeViews().contains("unix")
        && Files.getAttribute(path, "unix:mode") instanceof Integer mode
        && (mode & FILE_TYPE_MASK) == BLOCK_DEVICE_TYPE;
  }
}
