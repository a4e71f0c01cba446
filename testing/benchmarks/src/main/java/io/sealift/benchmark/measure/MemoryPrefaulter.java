package io.sealift.benchmark.measure;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Prefaults memory before a case is measured. The host of a virtual machine takes back freed memory
 * after a second or two. When the memory is used again, the host returns it page by page, which is
 * slow: a write of 17 GiB right after a deletion reached 1.3 GB/s, but 20 seconds later only 0.45
 * GB/s. Without this class, the speed of a case would depend on the previous case.
 */
public final class MemoryPrefaulter {
  private static final int PIECE = 1 << 20;

  /** Memory that a case needs in addition to the copy itself. */
  private static final long BESIDE = 256L << 20;

  private final Path file;
  private final long bytes;

  /** For copies of this number of bytes into the directory, which must be in memory. */
  public MemoryPrefaulter(Path directory, long bytes) {
    this.file = directory.resolve("touched");
    this.bytes = bytes + BESIDE;
  }

  /** Writes a file and deletes it, so that the next writer gets its pages. */
  void touch() throws IOException {
    ByteBuffer piece = ByteBuffer.allocateDirect(PIECE);
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      for (long at = 0; at < bytes; ) {
        at += channel.write(piece.clear(), at);
      }
    } finally {
      Files.deleteIfExists(file);
    }
  }
}
