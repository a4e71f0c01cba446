package io.sealift.client.disk;

import io.sealift.blocks.disk.FileDisk;
import java.io.Closeable;
import java.io.IOException;

/** A raw disk that an import reads. It must not change meanwhile. Thread-safe. */
public sealed interface LocalDisk extends FileDisk.Bytes, Closeable permits DiskFile, NbdSnapshot {
  String shown();

  /** Throws a {@link LocalFileException} if the disk may have changed since it was opened. */
  void requireIntact() throws IOException, InterruptedException;

  /** The same check after the last read. It may take longer. */
  default void requireIntactAtEnd() throws IOException, InterruptedException {
    requireIntact();
  }
}
