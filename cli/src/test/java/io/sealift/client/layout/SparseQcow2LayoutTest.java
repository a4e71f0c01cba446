package io.sealift.client.layout;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.model.SnapshotGeometry;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SparseQcow2LayoutTest {
  @TempDir private Path directory;

  /**
   * Writes one block of letters at each offset, over the file's older content, and lets QEMU judge.
   */
  private void update(long diskBytes, long... offsets) throws Exception {
    SnapshotGeometry geometry = SnapshotGeometry.ofSize(diskBytes);
    List<BlockSet> dataBlocks = new ArrayList<>();
    Files.deleteIfExists(directory.resolve("raw"));
    try (RandomAccessFile raw = new RandomAccessFile(directory.resolve("raw").toFile(), "rw");
        RandomAccessFile image = new RandomAccessFile(directory.resolve("image").toFile(), "rw")) {
      for (long offset : offsets) {
        int segment = (int) (offset / geometry.segmentSizeBytes());
        int block = (int) (offset % geometry.segmentSizeBytes() / geometry.blockSizeBytes());
        BitSet blocks = new BitSet();
        blocks.set(block);
        dataBlocks.add(new BlockSet(geometry, segment, blocks));
        byte[] letters = new byte[geometry.blockLength(segment, block)];
        Arrays.fill(letters, (byte) ('a' + dataBlocks.size()));
        raw.seek(geometry.blockOffset(segment, block));
        raw.write(letters);
        image.seek(SparseQcow2Layout.DATA_OFFSET + geometry.blockOffset(segment, block));
        image.write(letters);
      }
      var layout = new SparseQcow2Layout(diskBytes, dataBlocks);
      raw.setLength(diskBytes);
      image.setLength(layout.sizeBytes());
      layout.writeMetadata((bytes, position) -> {
        image.seek(position);
        image.write(bytes.array(), bytes.arrayOffset(), bytes.limit());
      });
    }
    Process qemu =
        new ProcessBuilder(
                "sh", "-c", "qemu-img check image && qemu-img compare -f qcow2 -F raw image raw")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(qemu.getInputStream().readAllBytes(), UTF_8);
    assertThat(qemu.waitFor()).as(output).isZero();
  }

  @Test
  void eachVersionIsAValidFileOverTheOldOneAlsoIfTheDiskGrowsOrShrinks() throws Exception {
    requirePrograms("qemu-img");
    update(3 << 20, 0, 2 << 20);
    update(5L << 30, 1 << 20, 3 << 20, 600 << 20, (5L << 30) - 1);
    update((3 << 20) + 700, 3 << 20);
    update(512);
  }
}
