package io.sealift.benchmark.floor;

import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.Stopwatch;
import io.sealift.blocks.disk.BlockCompression;
import io.sealift.blocks.disk.Disk;
import io.sealift.blocks.patch.DiskSketchBuilder;
import io.sealift.security.cipher.AeadCipher;
import io.sealift.security.cipher.AeadEngine;
import io.sealift.security.cipher.BlockHash;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/** Measures the work on blocks in memory, on one thread. */
final class BlockMicrobenchmarks {
  private static final int BLOCK = 512 << 10;

  private BlockMicrobenchmarks() {}

  /** Measures only the agent's cipher. */
  static Sample cipher(boolean seals, long bytes) {
    byte[] plain = new byte[BLOCK];
    byte[] sealed = new byte[BLOCK];
    byte[] tag = new byte[AeadCipher.TAG_LENGTH];
    ByteBuffer nonce = ByteBuffer.allocate(AeadCipher.NONCE_LENGTH);
    byte[] noData = {};
    try (AeadCipher cipher = AeadEngine.best().create(new byte[AeadCipher.KEY_LENGTH])) {
      cipher.begin(nonce.array(), noData);
      cipher.seal(plain, 0, BLOCK, sealed, 0);
      cipher.copyTag(tag, 0);
      Stopwatch watch = Stopwatch.start();
      for (long at = 0; at < bytes; at += BLOCK) {
        if (seals) {
          cipher.begin(nonce.putLong(0, at + 1).array(), noData);
          cipher.seal(plain, 0, BLOCK, sealed, 0);
        } else {
          cipher.begin(nonce.array(), noData);
          if (!cipher.open(sealed, 0, BLOCK, tag, plain, 0)) {
            throw new IllegalStateException("the cipher refuses its own output");
          }
        }
      }
      return watch.stop();
    }
  }

  /**
   * Measures the hash, the sketch, the compression or the decompression of a disk's own blocks.
   * Their cost depends on the content: a block that does not shrink is never decompressed.
   *
   * <p>Returns the time for this many bytes of such blocks. Reading them is not counted. For the
   * compression, the sample's sent bytes are the frames.
   */
  static Sample content(DataPass part, Path disk, long bytes) throws IOException {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    byte[] plain = new byte[BLOCK];
    byte[] frame = new byte[BlockCompression.bufferBytes(BLOCK)];
    DiskSketchBuilder sketcher = new DiskSketchBuilder();
    long nanos = 0;
    long plainBytes = 0;
    long frameBytes = 0;
    try (InputStream file = Files.newInputStream(disk)) {
      while (file.readNBytes(plain, 0, BLOCK) == BLOCK) {
        if (Disk.isZero(plain, BLOCK)) {
          continue;
        }
        int length =
            part == DataPass.DECOMPRESS ? BlockCompression.compress(plain, BLOCK, frame) : 0;
        long start = threads.getCurrentThreadCpuTime();
        if (part == DataPass.HASH) {
          BlockHash.of(plain, BLOCK);
        } else if (part == DataPass.SKETCH) {
          sketcher.add(plain, BLOCK);
        } else if (part == DataPass.COMPRESS) {
          frameBytes += Math.min(BlockCompression.compress(plain, BLOCK, frame), BLOCK);
        } else if (length < BLOCK && !BlockCompression.decompress(frame, length, plain, BLOCK)) {
          throw new IllegalStateException("zstd refuses its own output");
        }
        nanos += threads.getCurrentThreadCpuTime() - start;
        plainBytes += BLOCK;
      }
    }
    double scale = (double) bytes / plainBytes;
    double seconds = scale * nanos / 1e9;
    return new Sample(seconds, seconds, Math.round(scale * frameBytes));
  }
}
