package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.Disk;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.digest.DiskDigest;
import io.sealift.security.cipher.BlockHash;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;

/** Raw disk images of random data and holes, the same for the same seed. */
public final class DiskImages {
  private static final int SEGMENT_BYTES = 64 << 20;
  private static final int STRETCH_BYTES = 1 << 20;
  private static final int STRETCHES_PER_HOLE = 3;

  private DiskImages() {}

  /** Writes a disk with an odd size. A third of it is holes. */
  public static Path write(Path file, int mebibytes, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    byte[] stretch = new byte[STRETCH_BYTES];
    try (RandomAccessFile disk = new RandomAccessFile(file.toFile(), "rw")) {
      // Also the smallest disk has data, so that two seeds never give the same version.
      for (int at = 0; at < Math.max(1, mebibytes - 1); at++) {
        if (at % STRETCHES_PER_HOLE != STRETCHES_PER_HOLE - 1) {
          random.nextBytes(stretch);
          disk.seek((long) at << 20);
          disk.write(stretch);
        }
      }
      disk.setLength(((long) mebibytes << 20) - 512);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return file;
  }

  /**
   * Writes a disk with an odd size. Each segment of 64 MiB has a few MiB of data between holes.
   * Every other MiB can be compressed to half its size.
   */
  public static Path writeSparse(Path file, int segments, int dataMebibytes, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    byte[] stretch = new byte[STRETCH_BYTES];
    try (RandomAccessFile disk = new RandomAccessFile(file.toFile(), "rw")) {
      disk.setLength((long) segments * SEGMENT_BYTES - 512);
      for (int at = 0; at < segments * dataMebibytes; at++) {
        random.nextBytes(stretch);
        for (int i = 0; at % 2 == 1 && i < stretch.length; i++) {
          stretch[i] &= 0x0f;
        }
        int within = random.nextInt(SEGMENT_BYTES / STRETCH_BYTES - 1);
        disk.seek((long) (at / dataMebibytes) * SEGMENT_BYTES + (long) within * STRETCH_BYTES);
        disk.write(stretch);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return file;
  }

  /** Writes the next build of a sparse disk. Its data has moved, and an eighth of it is new. */
  public static Path writeRebuilt(Path file, Path older, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    byte[] stretch = new byte[STRETCH_BYTES];
    byte[] fresh = new byte[STRETCH_BYTES / 8];
    try (InputStream from = Files.newInputStream(older);
        RandomAccessFile disk = new RandomAccessFile(file.toFile(), "rw")) {
      disk.setLength(Files.size(older));
      for (long at = 0;
          from.readNBytes(stretch, 0, STRETCH_BYTES) == STRETCH_BYTES;
          at += STRETCH_BYTES) {
        if (!Disk.isZero(stretch, STRETCH_BYTES)) {
          random.nextBytes(fresh);
          disk.seek(at);
          disk.write(fresh);
          disk.write(stretch, 0, STRETCH_BYTES - fresh.length);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return file;
  }

  /** Returns the digest of a raw disk, as an import must name it. */
  public static DiskDigest digest(Path file) throws IOException {
    SnapshotGeometry geometry = SnapshotGeometry.ofSize(Files.size(file));
    List<DiskHashes.Segment> segments = new ArrayList<>();
    byte[] plain = new byte[geometry.blockSizeBytes()];
    try (InputStream disk = Files.newInputStream(file)) {
      for (int segment = 0; segment < geometry.segmentCount(); segment++) {
        BitSet data = new BitSet();
        ByteArrayOutputStream hashes = new ByteArrayOutputStream();
        for (int block = 0; block < geometry.blocksIn(segment); block++) {
          int length = disk.readNBytes(plain, 0, geometry.blockLength(segment, block));
          if (!Disk.isZero(plain, length)) {
            data.set(block);
            hashes.writeBytes(BlockHash.of(plain, length));
          }
        }
        segments.add(
            DiskHashes.Segment.of(
                new BlockHashes(new BlockSet(geometry, segment, data), hashes.toByteArray())));
      }
    }
    return new DiskHashes(geometry, segments).digest();
  }

  /** Fails at the first byte where a file differs from what it should be. */
  public static void assertSame(Path file, Path expected) {
    try {
      assertThat(Files.mismatch(file, expected))
          .as("first byte where %s differs", file)
          .isEqualTo(-1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
