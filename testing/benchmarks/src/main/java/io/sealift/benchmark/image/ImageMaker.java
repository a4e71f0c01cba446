package io.sealift.benchmark.image;

import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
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
  private static final int BLOCK = 512 << 10;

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
   * Copies the start of a file to a later offset, and exchanges the values of the bytes in a way
   * that depends only on this offset. So the copies compress like the original, but do not match
   * each other. Zeros stay zeros. Writes only the blocks that change, so that holes stay.
   */
  public static void copyScrambled(Path file, long bytes, long offset) throws IOException {
    byte[] table = substitution(offset);
    byte[] block = new byte[BLOCK];
    byte[] present = new byte[BLOCK];
    try (RandomAccessFile image = new RandomAccessFile(file.toFile(), "rw")) {
      image.setLength(Math.max(image.length(), offset + bytes));
      for (long at = 0; at < bytes; at += BLOCK) {
        int length = (int) Math.min(BLOCK, bytes - at);
        image.seek(at);
        image.readFully(block, 0, length);
        for (int i = 0; i < length; i++) {
          block[i] = table[Byte.toUnsignedInt(block[i])];
        }
        image.seek(offset + at);
        image.readFully(present, 0, length);
        if (!Arrays.equals(block, 0, length, present, 0, length)) {
          image.seek(offset + at);
          image.write(block, 0, length);
        }
      }
    }
  }

  private static byte[] substitution(long seed) {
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
