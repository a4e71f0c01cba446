package io.sealift.benchmark.limit;

import io.sealift.benchmark.image.TestImage;
import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.Stopwatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** One part of a copy, which is measured alone. */
public enum MachineLimit {
  READ("file read"),
  /** The sender always sends from the same buffer. */
  TCP("loopback TCP, large buffers"),
  SENDFILE("loopback TCP, sendfile"),
  SEAL("cipher alone, seal"),
  OPEN("cipher alone, open"),
  HASH("SHA-256 alone"),
  COMPRESS("zstd alone, compress"),
  DECOMPRESS("zstd alone, decompress"),
  /** Into the page cache, and synced at the end. */
  WRITE("file write and sync"),
  /** Into the page cache. */
  BUFFERED_WRITE("file write"),
  /** Without the page cache. */
  DIRECT_WRITE("file write, direct and sync"),
  /** From memory to memory, with buffers that do not fit into caches. */
  MEMORY_COPY("memory copy");

  private static final int MEMORY_BUFFER = 64 << 20;

  final String label;

  MachineLimit(String label) {
    this.label = label;
  }

  /** Returns the case for an image without holes. A write puts its file into the directory. */
  public Case on(TestImage image, Path directory) {
    return on(image, image, directory);
  }

  /** The same, but hashes and compression work on the blocks of another image. */
  Case on(TestImage image, TestImage content, Path directory) {
    return new Case(label, () -> run(image, content.file(), directory.resolve("written")))
        .every(this == MEMORY_COPY ? 2 : 1)
        .writesImage(this == WRITE || this == BUFFERED_WRITE || this == DIRECT_WRITE);
  }

  private Sample run(TestImage image, Path content, Path written)
      throws IOException, InterruptedException {
    long bytes = image.sizeBytes();
    return switch (this) {
      case READ -> FileLimits.read(image.file());
      case TCP, SENDFILE -> new LoopbackLimit(this == SENDFILE, image.file(), bytes).run();
      case MEMORY_COPY -> copyMemory(bytes);
      case HASH, COMPRESS, DECOMPRESS -> BlockLimits.content(this, content, bytes);
      case SEAL, OPEN -> BlockLimits.cipher(this == SEAL, bytes);
      case WRITE, BUFFERED_WRITE, DIRECT_WRITE -> FileLimits.write(this, written, bytes);
    };
  }

  private static Sample copyMemory(long bytes) {
    // A new direct buffer is filled with zeros, so all its pages are touched before the clock runs.
    ByteBuffer from = ByteBuffer.allocateDirect(MEMORY_BUFFER);
    ByteBuffer to = ByteBuffer.allocateDirect(MEMORY_BUFFER);
    Stopwatch watch = Stopwatch.start();
    for (long at = 0; at < bytes; at += MEMORY_BUFFER) {
      to.put(0, from, 0, (int) Math.min(MEMORY_BUFFER, bytes - at));
    }
    return watch.stop();
  }
}
