package io.sealift.benchmark.large;

import io.sealift.blocks.disk.Disk;
import io.sealift.model.digest.Hashes;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;

/** Passes over the blocks of raw disks, whose sizes are whole blocks. */
public final class DiskBlocks {
  static final int BLOCK = 512 << 10;

  /** After this many calls, Java has compiled SHA-256 with the processor's best instructions. */
  private static final int WARM_UP_CALLS = 2_000_000;

  private DiskBlocks() {}

  /** Returns the size of all blocks that are not zero. */
  static long dataBytes(Path disk) throws IOException {
    return changedBytes(Path.of("/dev/zero"), disk);
  }

  /** Returns the size of the newer disk's blocks that are neither zero nor unchanged. */
  static long changedBytes(Path older, Path newer) throws IOException {
    byte[] before = new byte[BLOCK];
    byte[] after = new byte[BLOCK];
    long changed = 0;
    try (InputStream first = Files.newInputStream(older);
        InputStream second = Files.newInputStream(newer)) {
      while (first.readNBytes(before, 0, BLOCK) > 0 && second.readNBytes(after, 0, BLOCK) > 0) {
        changed += Disk.isZero(after, BLOCK) || Arrays.equals(before, after) ? 0 : BLOCK;
      }
    }
    return changed;
  }

  /** Returns the CPU seconds to read and hash each block with data once. Holes cost nothing. */
  public static double readAndHashSeconds(Path disk) throws IOException {
    MessageDigest sha256 = Hashes.newSha256();
    byte[] block = new byte[BLOCK];
    for (int call = 0; call < WARM_UP_CALLS; call++) {
      sha256.update(block, 0, 128);
    }
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long nanos = 0;
    try (InputStream file = Files.newInputStream(disk)) {
      for (long start = threads.getCurrentThreadCpuTime();
          file.readNBytes(block, 0, BLOCK) > 0;
          start = threads.getCurrentThreadCpuTime()) {
        if (!Disk.isZero(block, BLOCK)) {
          sha256.update(block, 0, BLOCK);
          nanos += threads.getCurrentThreadCpuTime() - start;
        }
      }
    }
    return nanos / 1e9;
  }
}
