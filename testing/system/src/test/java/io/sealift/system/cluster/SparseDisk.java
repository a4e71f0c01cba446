package io.sealift.system.cluster;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** A raw disk of a few extents between holes. Its data can be compressed to about a third. */
public record SparseDisk(long sizeBytes, List<Extent> extents) {
  public static final int PAGE = 4 << 10;
  public static final int BLOCK = 512 << 10;
  public static final long SEGMENT = 64L << 20;

  /** The same seed gives the same bytes, at any offset. */
  public record Extent(long offset, int length, long seed) {}

  public static SparseDisk empty(long sizeBytes) {
    return new SparseDisk(sizeBytes, List.of());
  }

  /** Adds data, which replaces earlier data at that offset. */
  public SparseDisk with(long offset, int length, long seed) {
    return new SparseDisk(
        sizeBytes,
        Stream.concat(extents.stream(), Stream.of(new Extent(offset, length, seed))).toList());
  }

  /** Creates or replaces the file. */
  public Path write(Path file) throws IOException {
    Files.deleteIfExists(file);
    try (RandomAccessFile disk = new RandomAccessFile(file.toFile(), "rw")) {
      disk.setLength(sizeBytes);
      for (Extent extent : extents) {
        byte[] bytes = new byte[extent.length()];
        new SplittableRandom(extent.seed()).nextBytes(bytes);
        for (int i = 0; i < bytes.length; i++) {
          bytes[i] = (byte) ('a' + (bytes[i] & 3));
        }
        disk.seek(extent.offset());
        disk.write(bytes);
      }
    }
    return file;
  }
}
