package io.sealift.benchmark.image;

import io.sealift.blocks.disk.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Creates the images to copy. The same size gives the same bytes.
 *
 * @param directory takes the images
 */
public record ImageMaker(Path directory) {
  private static final int CHUNK = 1 << 20;

  /** Two segments of a small disk. */
  private static final long SMALL_BYTES = 128 << 20;

  /** Random bytes everywhere: nothing can be skipped or compressed. */
  public TestImage random(long sizeBytes) throws IOException {
    return random("random.raw", sizeBytes);
  }

  /** A small image of random bytes, for warm-ups. */
  public TestImage small() throws IOException {
    return random("small.raw", SMALL_BYTES);
  }

  /** An image of 1 MiB, which shows the fixed costs of a command. */
  public TestImage tiny() throws IOException {
    return random("tiny.raw", CHUNK);
  }

  /**
   * Copies of a disk, one after the other. Each copy exchanges the values of its bytes in its own
   * way, which is the same for all disks. So the copies compress like the disk, but do not match
   * each other. Zeros stay zeros.
   */
  public TestImage scrambled(TestImage disk, int copies) throws IOException {
    Path file = directory.resolve("scrambled.raw");
    byte[] chunk = new byte[CHUNK];
    try (RandomAccessFile image = new RandomAccessFile(file.toFile(), "rw")) {
      image.setLength(0);
      image.setLength(copies * disk.sizeBytes());
      for (int copy = 0; copy < copies; copy++) {
        byte[] table = substitution(copy);
        try (InputStream original = Files.newInputStream(disk.file())) {
          for (int read; (read = original.readNBytes(chunk, 0, CHUNK)) > 0; ) {
            if (Disk.isZero(chunk, read)) {
              image.seek(image.getFilePointer() + read);
              continue;
            }
            for (int i = 0; i < read; i++) {
              chunk[i] = table[Byte.toUnsignedInt(chunk[i])];
            }
            image.write(chunk, 0, read);
          }
        }
      }
    }
    return new TestImage(disk.kind(), file, copies * disk.sizeBytes());
  }

  private static byte[] substitution(int seed) {
    List<Integer> values = new ArrayList<>(IntStream.range(1, 1 << Byte.SIZE).boxed().toList());
    Collections.shuffle(values, new Random(seed));
    byte[] table = new byte[1 << Byte.SIZE];
    for (int i = 0; i < values.size(); i++) {
      table[i + 1] = values.get(i).byteValue();
    }
    return table;
  }

  private TestImage random(String name, long sizeBytes) throws IOException {
    Path file = directory.resolve(name);
    Random random = new Random(sizeBytes);
    byte[] chunk = new byte[CHUNK];
    try (OutputStream image = Files.newOutputStream(file)) {
      for (long at = 0; at < sizeBytes; at += CHUNK) {
        random.nextBytes(chunk);
        image.write(chunk, 0, (int) Math.min(CHUNK, sizeBytes - at));
      }
    }
    return new TestImage("random", file, sizeBytes);
  }
}
