package io.sealift.client.follow;

import io.sealift.blocks.disk.FileDisk;
import io.sealift.client.disk.DiskFile;
import io.sealift.client.disk.Qcow2ClusterReader;
import io.sealift.client.format.BoundedImageReader;
import io.sealift.client.format.ImageRefusedException;
import io.sealift.client.layout.Qcow2Layout;
import io.sealift.client.volume.DiskInspection;
import io.sealift.client.volume.NonDiskMedium;
import io.sealift.model.FailureException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * One downloaded disk in the cache of {@code image follow}.
 *
 * @param qcow2 a file that Sealift has written, without compressed clusters
 * @param sizeBytes the exact size of the disk; the qcow2 file rounds it up to whole sectors
 */
record CachedDisk(Path qcow2, long sizeBytes) {
  private static final int CHUNK_BYTES = Qcow2Layout.CLUSTER_BYTES;

  /** Returns the kind of file, if the bytes are no hard disk. */
  Optional<NonDiskMedium> nonDiskMedium() throws IOException {
    try (DiskFile file = DiskFile.open(qcow2, Files.size(qcow2))) {
      return new DiskInspection(BoundedImageReader.of(Qcow2ClusterReader.of(file))).nonDiskMedium();
    } catch (FailureException | ImageRefusedException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Writes the disk's bytes into a new sparse file, which is not synced. */
  void writeRaw(Path target) throws IOException {
    try (DiskFile file = DiskFile.open(qcow2, Files.size(qcow2));
        RandomAccessFile raw = new RandomAccessFile(Files.createFile(target).toFile(), "rw")) {
      FileDisk.SparseFile disk = Qcow2ClusterReader.of(file);
      byte[] chunk = new byte[CHUNK_BYTES];
      raw.setLength(sizeBytes);
      for (long position = disk.nextData(0);
          position < sizeBytes;
          position = disk.nextData(position + CHUNK_BYTES)) {
        int length = (int) Math.min(CHUNK_BYTES, sizeBytes - position);
        disk.read(position, chunk, 0, length);
        raw.seek(position);
        raw.write(chunk, 0, length);
      }
    } catch (FailureException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
