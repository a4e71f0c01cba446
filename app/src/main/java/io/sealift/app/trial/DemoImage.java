package io.sealift.app.trial;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.SplittableRandom;

/**
 * Generates a realistic, deterministic raw disk image: random data, text, and holes of all sizes.
 */
final class DemoImage {
  private static final int CHUNK_BYTES = 1 << 20;
  private static final long SEED = 20_260_101;
  private static final int KINDS = 10;
  private static final int RANDOM_KINDS = 4;
  private static final int TEXT_KINDS = 6;
  private static final int CHANGED_DIVISOR = 50;
  private static final long MAX_CHANGED_BYTES = 32 << 20;

  private DemoImage() {}

  /** Writes the demo image in chunks of 1 MiB: about 40% random data, 20% text and 40% holes. */
  static void write(Path file, long sizeBytes) throws IOException {
    SplittableRandom random = new SplittableRandom(SEED);
    byte[] text =
        "All work and no play makes a dull disk. \n"
            .repeat(30_000)
            .getBytes(StandardCharsets.US_ASCII);
    byte[] chunk = new byte[CHUNK_BYTES];
    try (RandomAccessFile image = new RandomAccessFile(file.toFile(), "rw")) {
      image.setLength(sizeBytes);
      int kind = 0;
      int remainingChunks = 0;
      for (long offset = 0; offset < sizeBytes; offset += CHUNK_BYTES) {
        if (remainingChunks == 0) {
          kind = offset == 0 ? 0 : random.nextInt(KINDS);
          remainingChunks = 1 + random.nextInt(48);
        }
        remainingChunks--;
        int length = (int) Math.min(CHUNK_BYTES, sizeBytes - offset);
        if (kind < RANDOM_KINDS) {
          random.nextBytes(chunk);
          image.seek(offset);
          image.write(chunk, 0, length);
        } else if (kind < TEXT_KINDS) {
          image.seek(offset);
          image.write(text, 0, length);
        }
      }
    }
  }

  /**
   * Overwrites 2% of a raw disk, at most 32 MiB, with new data. Returns the number of bytes
   * overwritten.
   */
  static long change(Path file) throws IOException {
    SplittableRandom random = new SplittableRandom();
    byte[] chunk = new byte[CHUNK_BYTES];
    try (RandomAccessFile image = new RandomAccessFile(file.toFile(), "rw")) {
      long changedBytes = Math.min(image.length() / CHANGED_DIVISOR, MAX_CHANGED_BYTES);
      image.seek(image.length() / 2);
      for (long remainingBytes = changedBytes; remainingBytes > 0; remainingBytes -= CHUNK_BYTES) {
        random.nextBytes(chunk);
        image.write(chunk, 0, (int) Math.min(CHUNK_BYTES, remainingBytes));
      }
      return changedBytes;
    }
  }
}
