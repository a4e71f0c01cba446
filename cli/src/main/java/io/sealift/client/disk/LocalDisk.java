package io.sealift.client.disk;

import io.sealift.blocks.disk.FileDisk;
import java.io.Closeable;
import java.io.IOException;

/** A raw disk that an import reads. It must not change meanwhile. Thread-safe. */
public sealed interface LocalDisk extends FileDisk.SparseFile, Closeable
    permits DiskFile, NbdSnapshot {
  String displayName();

  /**
   * Checks that the disk is unchanged.
   *
   * @throws LocalFileException if it may have changed since it was opened
   */
  void requireIntact() throws IOException, InterruptedException;

  /**
   * Like {@link #requireIntact}, for use after the last read; it may take longer.
   *
   * @throws LocalFileException if the disk may have changed since it was opened
   */
  default void requireIntactAtEnd() throws IOException, InterruptedException {
    requireIntact();
  }
}
