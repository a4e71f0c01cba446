package io.sealift.benchmark.limit;

import com.sun.nio.file.ExtendedOpenOption;
import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.Stopwatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Set;

/** Measures reading and writing a file, always with the same buffer. */
final class FileLimits {
  private static final int BUFFER = 512 << 10;
  private static final int ALIGNMENT = 4096;

  private FileLimits() {}

  static Sample read(Path file) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER);
    Stopwatch watch = Stopwatch.start();
    try (FileChannel channel = FileChannel.open(file)) {
      while (channel.read(buffer) >= 0) {
        buffer.clear();
      }
    }
    return watch.stop();
  }

  static Sample write(MachineLimit mode, Path file, long bytes) throws IOException {
    Files.deleteIfExists(file);
    ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER + ALIGNMENT).alignedSlice(ALIGNMENT);
    Set<OpenOption> options =
        new HashSet<>(Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE));
    if (mode == MachineLimit.DIRECT_WRITE) {
      options.add(ExtendedOpenOption.DIRECT);
    }
    Stopwatch watch = Stopwatch.start();
    try (FileChannel channel = FileChannel.open(file, options)) {
      for (long at = 0; at < bytes; ) {
        buffer.clear().limit((int) Math.min(BUFFER, bytes - at));
        at += channel.write(buffer, at);
      }
      if (mode != MachineLimit.BUFFERED_WRITE) {
        channel.force(true);
      }
    }
    Sample sample = watch.stop();
    Files.delete(file);
    return sample;
  }
}
