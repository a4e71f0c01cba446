package io.sealift.agent;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.blocks.disk.Disk;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.blocks.disk.FileDisk;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.digest.DiskDigest;
import io.sealift.model.digest.ImageDigest;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The script in {@code docs/dev/formats.md} computes the same digests as Sealift. */
@Tag("gate")
class DigestScriptTest {
  private static final int BLOCK = 512 << 10;
  private static final long SEGMENT = 64L << 20;

  @TempDir Path directory;

  private String python(String script, List<Path> disks) throws Exception {
    requirePrograms("python3");
    List<String> command = new ArrayList<>(List.of("python3", "-I", "-c", script));
    disks.forEach(disk -> command.add(disk.toString()));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output.strip();
  }

  private static String page() throws IOException {
    return Files.readString(Path.of("../docs/dev/formats.md"));
  }

  private static String script() throws IOException {
    return page().split("```python\n|\n```\n(?=\n### An example)", -1)[1];
  }

  /**
   * Creates a sparse file with one byte of data at each position, and one block of written zeros.
   */
  private Path disk(long size, long... positions) throws IOException {
    Path path = Files.createTempFile(directory, "disk", ".raw");
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.write(new byte[(int) Math.min(size, BLOCK)]);
      file.setLength(size);
      for (long position : positions) {
        file.seek(position);
        file.write('x');
      }
    }
    return path;
  }

  private static DiskDigest digest(Path path) throws Exception {
    try (FileChannel file = FileChannel.open(path)) {
      ByteBuffer all = file.map(FileChannel.MapMode.READ_ONLY, 0, file.size());
      FileDisk.SparseFile bytes =
          new FileDisk.SparseFile() {
            @Override
            public long sizeBytes() {
              return all.capacity();
            }

            @Override
            public void read(long position, byte[] into, int offset, int length) {
              all.get((int) position, into, offset, length);
            }
          };
      Disk disk = new FileDisk(bytes, SnapshotGeometry.ofSize(file.size()));
      List<DiskHashes.Segment> segments = new ArrayList<>();
      for (int segment = 0; segment < disk.geometry().segmentCount(); segment++) {
        segments.add(DiskHashes.Segment.of(disk.hashes(segment)));
      }
      return new DiskHashes(disk.geometry(), segments).digest();
    }
  }

  @Test
  void disksOfAllShapesHaveTheSameDigests() throws Exception {
    List<Path> disks =
        List.of(
            disk(
                2 * SEGMENT + 9 * BLOCK + 7,
                BLOCK,
                SEGMENT - 1,
                2 * SEGMENT,
                2 * SEGMENT + 9 * BLOCK + 6),
            disk(1, 0),
            disk(3 * BLOCK),
            disk(8 * BLOCK, 7 * BLOCK, 2 * BLOCK + 5000));
    List<DiskDigest> digests = new ArrayList<>();
    for (Path disk : disks) {
      digests.add(digest(disk));
    }

    assertThat(python(script(), disks).lines())
        .containsExactlyElementsOf(
            Stream.concat(Stream.of(ImageDigest.of(digests)), digests.stream())
                .map(Object::toString)
                .toList());
  }

  @Test
  void theExampleHasItsDigests() throws Exception {
    DiskDigest digest = digest(disk(1, 0));

    assertThat(page()).contains(ImageDigest.of(List.of(digest)) + "\n" + digest);
  }

  /** Hashing such disks would take hours. */
  @Test
  void theLargestDisksHaveTheSameSegments() throws Exception {
    List<Long> sizes = List.of((2L << 40) - 1, 2L << 40, (4L << 40) + 1, 32L << 40);
    String calls = "\nfor size in %s: print(segment_size(size))".formatted(sizes);

    assertThat(
            python("__name__ = 'test'\n" + script() + calls, List.of()).lines().map(Long::valueOf))
        .containsExactlyElementsOf(
            sizes.stream().map(size -> SnapshotGeometry.ofSize(size).segmentSizeBytes()).toList());
  }
}
