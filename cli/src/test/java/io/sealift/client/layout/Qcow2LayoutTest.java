package io.sealift.client.layout;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.model.SnapshotGeometry;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** QEMU judges the files. Only a few bytes of each block are written, so the files stay sparse. */
class Qcow2LayoutTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "1073741824, 524288, 0",
    "1, 524288, 1",
    "1000001, 524288, 2",
    "3000001, 4096, 20",
    "2199023255552, 524288, 9",
    "5497558138881, 4194304, 9"
  })
  void theFileIsValidAndHasTheDisk(long sizeBytes, int blockBytes, int count) throws Exception {
    SnapshotGeometry geometry = new SnapshotGeometry(sizeBytes, blockBytes, 128L * blockBytes);
    long[] numbers =
        LongStream.concat(
                LongStream.of(geometry.blockCount() - 1),
                new SplittableRandom(1).longs(0, geometry.blockCount()))
            .limit(count)
            .toArray();
    Qcow2Layout layout = layout(geometry, LongStream.of(numbers));

    try (RandomAccessFile qcow2 = create(layout);
        RandomAccessFile raw = new RandomAccessFile(directory.resolve("raw").toFile(), "rw")) {
      raw.setLength(sizeBytes);
      for (long block : numbers) {
        for (long at :
            new long[] {block * blockBytes, Math.min(sizeBytes, (block + 1) * blockBytes) - 1}) {
          raw.seek(at);
          raw.write((int) (at % 251) + 1);
          qcow2.seek(layout.filePosition(at));
          qcow2.write((int) (at % 251) + 1);
          assertThat(layout.diskPosition(layout.filePosition(at))).isEqualTo(at);
        }
      }
    }

    qemuImg("check -f qcow2 qcow2");
    qemuImg("compare -f qcow2 -F raw qcow2 raw");
    assertThat(layout.paddingStart())
        .isEqualTo(count == 0 ? layout.sizeBytes() : layout.filePosition(sizeBytes - 1) + 1);
  }

  /** With 32,760 clusters of data, the first refcount block is full. */
  @ParameterizedTest
  @ValueSource(ints = {32_759, 32_760, 32_761, 32_762, 70_000})
  void refcountsCoverTheirOwnBlocks(int clusters) throws Exception {
    create(layout(new SnapshotGeometry(8L << 30, 64 << 10, 8 << 20), LongStream.range(0, clusters)))
        .close();

    qemuImg("check -f qcow2 qcow2");
  }

  private static Qcow2Layout layout(SnapshotGeometry geometry, LongStream numbers) {
    return new Qcow2Layout(
        geometry.sizeBytes(),
        numbers
            .mapToObj(number -> {
              BitSet one = new BitSet();
              one.set((int) (number % 128));
              return new BlockSet(geometry, (int) (number / 128), one);
            })
            .toList());
  }

  private RandomAccessFile create(Qcow2Layout layout) throws IOException {
    RandomAccessFile file = new RandomAccessFile(directory.resolve("qcow2").toFile(), "rw");
    file.setLength(layout.sizeBytes());
    layout.writeMetadata(file.getChannel()::write);
    return file;
  }

  private void qemuImg(String arguments) throws Exception {
    requirePrograms("qemu-img");
    Process process =
        new ProcessBuilder(("qemu-img " + arguments).split(" "))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(said).isZero();
  }
}
