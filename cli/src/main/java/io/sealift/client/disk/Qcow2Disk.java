package io.sealift.client.disk;

import io.sealift.model.FailureException;
import java.io.IOException;
import java.util.Optional;

/**
 * The virtual disk of a qcow2 file, which an import reads in place. Thread-safe.
 *
 * @param file closed with this disk
 */
public record Qcow2Disk(LocalDisk file, Qcow2ClusterReader reader) implements LocalDisk {
  /**
   * Opens a file that has passed the inspection of its format. Empty if only {@code qemu-img} can
   * read it; the caller must then close the file.
   */
  public static Optional<LocalDisk> of(LocalDisk file) throws IOException {
    try {
      return Qcow2ClusterReader.of(file) instanceof Qcow2ClusterReader reader && reader.isExact()
          ? Optional.of(new Qcow2Disk(file, reader))
          : Optional.empty();
    } catch (FailureException e) {
      throw LocalFileException.of(e);
    }
  }

  @Override
  public long sizeBytes() {
    return reader.sizeBytes();
  }

  @Override
  public void read(long position, byte[] target, int offset, int length) throws FailureException {
    reader.read(position, target, offset, length);
  }

  @Override
  public long nextData(long position) {
    return reader.nextData(position);
  }

  @Override
  public long endOfData(long position) {
    return reader.endOfData(position);
  }

  @Override
  public String displayName() {
    return file.displayName();
  }

  @Override
  public void requireIntact() throws IOException, InterruptedException {
    file.requireIntact();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
