package io.sealift.client.disk;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.client.format.DiskFileRange;
import io.sealift.client.format.ImageFormat;
import io.sealift.client.format.ImageInspector;
import io.sealift.client.format.ImageRefusedException;
import io.sealift.model.FailureException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the reader with {@code qemu-img}, on files that it has written and on damaged ones. */
class Qcow2DiskTest {
  private static final int DISK_BYTES = (1 << 20) + 1536;

  @TempDir private Path directory;

  private boolean succeeds(String script) throws Exception {
    return new ProcessBuilder("sh", "-ec", script)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start()
            .waitFor()
        == 0;
  }

  /** Writes a disk with text, random bytes and holes, and returns its qcow2 file. */
  private byte[] image(String options) throws Exception {
    requirePrograms("qemu-img", "qemu-io");
    byte[] disk = new byte[DISK_BYTES];
    Random random = new Random(1);
    for (int index = 0; index < disk.length; index++) {
      int part = index / 90_000 % 3;
      disk[index] = (byte) (part == 0 ? 'a' + random.nextInt(4) : part == 1 ? 0 : random.nextInt());
    }
    Files.write(directory.resolve("disk"), disk);
    assertThat(
            succeeds(
                "qemu-img convert -f raw -O qcow2 %s disk image; qemu-io -c 'write -z 256k 128k' -c 'write -P 7 100k 3k' image"
                    .formatted(options)))
        .isTrue();
    return Files.readAllBytes(directory.resolve("image"));
  }

  /**
   * Reads only what the disk calls data, as an import does. Empty if the reader declines the file.
   */
  private Optional<byte[]> readInPlace() throws IOException, FailureException {
    Path image = directory.resolve("image");
    try (DiskFile file = DiskFile.open(image, Files.size(image))) {
      Optional<LocalDisk> opened = Qcow2Disk.of(file);
      if (opened.isEmpty()) {
        return Optional.empty();
      }
      LocalDisk disk = opened.get();
      byte[] bytes = new byte[(int) disk.sizeBytes()];
      for (long start = disk.nextData(0); start < bytes.length; ) {
        long end = Math.min(Math.min(bytes.length, start + 50_000), disk.endOfData(start));
        disk.read(start, bytes, (int) start, (int) (end - start));
        start = disk.nextData(end);
      }
      return Optional.of(bytes);
    }
  }

  private Optional<byte[]> readWithQemu() throws Exception {
    return succeeds("rm -f raw; qemu-img convert -f qcow2 -O raw image raw")
        ? Optional.of(Files.readAllBytes(directory.resolve("raw")))
        : Optional.empty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "-c",
        "-c -o compression_type=zstd",
        "-o compat=0.10",
        "-o cluster_size=512",
        "-c -o cluster_size=2M",
        "-o preallocation=metadata",
        "-o refcount_bits=1"
      })
  void aUsualFileGivesTheBytesOfQemu(String options) throws Exception {
    image(options);

    assertThat(readInPlace().orElseThrow()).isEqualTo(readWithQemu().orElseThrow());
  }

  @Test
  void extendedEntriesAndBackingFilesAreLeftToQemu() throws Exception {
    image("-o extended_l2=on");
    assertThat(readInPlace()).isEmpty();

    assertThat(succeeds("qemu-img create -f qcow2 -b disk -F raw image")).isTrue();
    assertThat(readInPlace()).isEmpty();
  }

  /** {@code -Dsealift.fuzz.rounds} and {@code -Dsealift.fuzz.seed} search longer. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "-o cluster_size=4k",
        "-c -o cluster_size=4k",
        "-c -o cluster_size=4k,compression_type=zstd",
        "-o cluster_size=4k,compat=0.10"
      })
  void aDamagedFileGivesTheBytesOfQemuOrNone(String options) throws Exception {
    byte[] original = image(options);
    ByteBuffer header = ByteBuffer.wrap(original);
    int l1 = (int) header.getLong(40);
    int l2 = (int) header.getLong(l1);
    Random random = new Random(Integer.getInteger("sealift.fuzz.seed", 1));
    int compared = 0;
    for (int round = 0; round < Integer.getInteger("sealift.fuzz.rounds", 60); round++) {
      byte[] damaged = original.clone();
      int position =
          switch (round % 6) {
            case 0 -> 4 + random.nextInt(108);
            case 1 -> l1 + random.nextInt(Long.BYTES);
            case 2 -> random.nextInt(damaged.length);
            default -> l2 + random.nextInt(2048);
          };
      damaged[position] ^= (byte) (1 << random.nextInt(Byte.SIZE));
      Files.write(directory.resolve("image"), damaged);
      Optional<byte[]> actual;
      try {
        var image =
            new ImageInspector()
                .inspect(DiskFileRange.whole(directory.resolve("image")), ImageFormat.QCOW2);
        actual = image.sizeBytes() > 4 * DISK_BYTES ? Optional.empty() : readInPlace();
      } catch (ImageRefusedException | FailureException e) {
        continue;
      }
      if (actual.isPresent()) {
        compared++;
        assertThat(readWithQemu().filter(expected -> Arrays.equals(expected, actual.get())))
            .as("a bit of byte %d in round %d", position, round)
            .isPresent();
      }
    }
    assertThat(compared).isPositive();
  }

  @Test
  void aFileThatChangesAfterItsChecksumIsNotRead() throws Exception {
    byte[] content = image("");
    Path image = directory.resolve("image");
    try (LocalDisk file =
        new VerifiedFile(
            DiskFile.open(image, content.length),
            new ByteArrayInputStream(content.clone()),
            (bytes, length) -> {})) {
      LocalDisk disk = Qcow2Disk.of(file).orElseThrow();
      byte[] bytes = new byte[DISK_BYTES];
      disk.read(0, bytes, 0, bytes.length);
      assertThat(bytes).isEqualTo(readWithQemu().orElseThrow());

      ByteBuffer tables = ByteBuffer.wrap(content);
      int l2 = (int) tables.getLong((int) tables.getLong(40));
      content[(int) tables.getLong(l2)] ^= 1;
      Files.write(image, content);

      assertThatThrownBy(() -> disk.read(0, bytes, 0, bytes.length))
          .hasMessageContaining("has changed since its checksum");
    }
  }
}
