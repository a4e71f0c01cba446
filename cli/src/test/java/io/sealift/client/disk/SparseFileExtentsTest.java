package io.sealift.client.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.blocks.disk.FileDisk;
import io.sealift.model.SnapshotGeometry;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class SparseFileExtentsTest {
  private static final long SIZE = 8L << 40;
  private static final long DATA_AT = 5L << 40;

  @TempDir(factory = MemoryDirectories.class)
  Path directory;

  /** 8 TiB, of which one byte is written. */
  private Path sparse() throws Exception {
    Path file = directory.resolve("sparse.raw");
    try (RandomAccessFile writer = new RandomAccessFile(file.toFile(), "rw")) {
      writer.setLength(SIZE);
      writer.seek(DATA_AT);
      writer.write(7);
    }
    return file;
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aHoleIsPassedOver() throws Exception {
    try (SparseFileExtents extents = SparseFileExtents.of(sparse())) {
      assertThat(extents.nextData(0)).isEqualTo(DATA_AT);
      assertThat(extents.nextData(DATA_AT + (1 << 20))).isEqualTo(Long.MAX_VALUE);
      assertThat(extents.nextData(SIZE)).isEqualTo(Long.MAX_VALUE);
      assertThat(extents.endOfData(DATA_AT)).isBetween(DATA_AT + 1, DATA_AT + (1 << 20));
    }
  }

  /** Were the holes read, this would take the better part of an hour. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void ofASparseDiskOnlyTheBlockWithDataIsSent() throws Exception {
    SnapshotGeometry geometry = SnapshotGeometry.ofSize(SIZE);
    int sent = 0;
    try (DiskFile disk = DiskFile.open(sparse(), SIZE)) {
      for (int segment = 0; segment < geometry.segmentCount(); segment++) {
        sent += new FileDisk(disk, geometry).dataBlocks(segment).toBitSet().cardinality();
      }
    }

    assertThat(sent).isEqualTo(1);
  }

  @Test
  void whatIsNotThereIsAllData() {
    try (SparseFileExtents extents = SparseFileExtents.of(directory.resolve("missing.raw"))) {
      assertThat(extents.nextData(42)).isEqualTo(42);
      assertThat(extents.endOfData(42)).isEqualTo(Long.MAX_VALUE);
    }
  }
}
