package io.sealift.benchmark.image;

import io.sealift.benchmark.peer.Programs;
import io.sealift.file.Directories;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/**
 * Creates the images to copy. The same seed creates the same bytes.
 *
 * @param directory takes the images
 */
public record ImageMaker(Path directory) {
  private static final int CHUNK = 1 << 20;

  private static final int DATA_EVERY = 10;

  /** Two segments of a small disk. */
  private static final long SMALL_BYTES = 128 << 20;

  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** Random bytes everywhere: nothing can be skipped or compressed. */
  public TestImage random(long sizeBytes) throws IOException {
    return random("random.raw", sizeBytes);
  }

  /** A small image of random bytes, for warm-ups. */
  public TestImage small() throws IOException {
    return random("small.raw", SMALL_BYTES);
  }

  private TestImage random(String name, long sizeBytes) throws IOException {
    Path file = directory.resolve(name);
    fill(file, sizeBytes, 1);
    return new TestImage("random", file, sizeBytes);
  }

  /** One MiB of data, then nine MiB of zeros, and so on. */
  public TestImage mostlyZero(long sizeBytes) throws IOException {
    Path file = directory.resolve("zeros.raw");
    fill(file, sizeBytes, DATA_EVERY);
    return new TestImage("90 % zeros", file, sizeBytes);
  }

  /** An ext4 file system with files, three quarters full. */
  public TestImage fileSystem(long sizeBytes) throws IOException, InterruptedException {
    Path tree = Files.createDirectories(directory.resolve("tree"));
    long each = sizeBytes / 4;
    for (int part = 0; part < 3; part++) {
      fill(tree.resolve("part-" + part), each, part == 2 ? 2 : 1);
    }
    Path file = directory.resolve("ext4.raw");
    create(file, sizeBytes).close();
    Programs.run(
        directory,
        List.of("mkfs.ext4", "-q", "-F", "-d", tree.toString(), file.toString()),
        TIMEOUT);
    Directories.delete(tree);
    return new TestImage("ext4", file, sizeBytes);
  }

  /** Replaces the file by a hole of this size. */
  private static RandomAccessFile create(Path file, long sizeBytes) throws IOException {
    Files.deleteIfExists(file);
    RandomAccessFile image = new RandomAccessFile(file.toFile(), "rw");
    image.setLength(sizeBytes);
    return image;
  }

  private static void fill(Path file, long sizeBytes, int dataEvery) throws IOException {
    Random random = new Random(sizeBytes + dataEvery);
    byte[] chunk = new byte[CHUNK];
    try (RandomAccessFile image = create(file, sizeBytes)) {
      for (long at = 0; at < sizeBytes; at += (long) dataEvery * CHUNK) {
        random.nextBytes(chunk);
        image.seek(at);
        image.write(chunk, 0, (int) Math.min(CHUNK, sizeBytes - at));
      }
    }
  }
}
