package io.sealift.agent;

import io.sealift.blocks.disk.Disk;
import io.sealift.blocks.disk.FileDisk;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A raw file as a disk. */
class FileDiskTest extends DiskContract implements FileDisk.SparseFile {
  @TempDir Path directory;

  private Path file() {
    return directory.resolve("disk.raw");
  }

  @Override
  void store(byte[] disk) throws IOException {
    Files.write(file(), disk);
  }

  @Override
  Disk open() {
    return new FileDisk(this, GEOMETRY);
  }

  @Override
  List<Executable> damages() {
    return List.of(() -> store(Arrays.copyOf(Files.readAllBytes(file()), (int) sizeBytes() - 1)));
  }

  @Override
  public long sizeBytes() {
    return GEOMETRY.sizeBytes();
  }

  @Override
  public void read(long position, byte[] into, int offset, int length) throws FailureException {
    try (RandomAccessFile file = new RandomAccessFile(file().toFile(), "r")) {
      file.seek(position);
      file.readFully(into, offset, length);
    } catch (IOException e) {
      throw new FailureException(FailureCode.FILE_REFUSED, "cannot read the file", e);
    }
  }
}
