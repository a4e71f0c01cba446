package io.sealift.system.cluster;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;

/** Damages segment files. Their padding is not checked, so a change there would be no damage. */
public final class SegmentFile {
  private static final int BLOCK_SIZE_AT = 8;
  private static final int BLOCK_COUNT_AT = 16;
  private static final int HEAD_BYTES = 144;
  private static final int ENTRY_BYTES = 52;

  private SegmentFile() {}

  /** Flips a bit in the first block that holds data. */
  public static void harmFirstBlock(Path segment) throws IOException {
    flip(segment, headBytes(segment), 0);
  }

  /** Flips a bit in the last block. The disk must hold random data, which needs no padding. */
  static void harmLastBlock(Path segment) throws IOException {
    flip(segment, Files.size(segment) - TestDisk.BLOCK_BYTES / 2, 0);
  }

  /** Returns how many bytes at the start of the file are certainly no padding. */
  public static long checkedBytes(Path segment) throws IOException {
    return Math.max(headBytes(segment), Files.size(segment) - number(segment, BLOCK_SIZE_AT));
  }

  /** Flips one bit of any file, durably. */
  public static void flip(Path path, long position, int bit) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rwd")) {
      file.seek(position);
      int value = file.read();
      file.seek(position);
      file.write(value ^ (1 << bit));
    }
  }

  private static long headBytes(Path segment) throws IOException {
    return HEAD_BYTES + ENTRY_BYTES * number(segment, BLOCK_COUNT_AT);
  }

  private static long number(Path segment, int position) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "r")) {
      file.seek(position);
      return file.readInt();
    }
  }
}
