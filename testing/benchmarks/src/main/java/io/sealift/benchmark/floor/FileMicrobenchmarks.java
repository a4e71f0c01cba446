package io.sealift.benchmark.floor;

import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.Stopwatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Measures reading and writing a file, always with the same buffer. */
final class FileMicrobenchmarks {
  private static final int BUFFER = 512 << 10;

  private FileMicrobenchmarks() {}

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

  static Sample write(Path file, long bytes) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER);
    Stopwatch watch = Stopwatch.start();
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      for (long at = 0; at < bytes; ) {
        buffer.clear().limit((int) Math.min(BUFFER, bytes - at));
        at += channel.write(buffer, at);
      }
      channel.force(true);
      return watch.stop();
    } finally {
      Files.deleteIfExists(file);
    }
  }
}
