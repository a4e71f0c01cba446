package io.sealift.benchmark.limit;

import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.Stopwatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** Measures reading a file, always into the same buffer. */
public record FileReadLimit(Path file) implements Case {
  /** The name in the table. */
  public static final String NAME = "file read";

  private static final int BUFFER = 512 << 10;

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public boolean writesImage() {
    return false;
  }

  @Override
  public Sample run() throws IOException {
    ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER);
    Stopwatch watch = Stopwatch.start();
    try (FileChannel channel = FileChannel.open(file)) {
      while (channel.read(buffer) >= 0) {
        buffer.clear();
      }
    }
    return watch.stop();
  }
}
