package io.sealift.client.disk;

import io.sealift.blocks.disk.FileDisk;
import java.io.Closeable;
import java.io.IOException;

/** A raw disk that an import reads. It must not change meanwhile. Thread-safe. */
public sealed interface LocalDisk extends FileDisk.SparseFile, Closeable
    permits DiskFile, NbdSourceDisk, Qcow2Disk, VerifiedFile {
  String displayName();

  /**
   * Checks that the disk is unchanged.
   *
   * @throws LocalFileException if it may have changed since it was opened
   */
  void requireIntact() throws IOException, InterruptedException;

  /**
   * Checks after the last read that the disk is unchanged. May be slower and more thorough than
   * {@link #requireIntact}.
   *
   * @throws LocalFileException if the disk may have changed since it was opened
   */
  default void requireIntactAtEnd() throws IOException, InterruptedException {
    requireIntact();
  }
}
