package io.sealift.benchmark.limit;

import io.sealift.benchmark.image.TestImage;
import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.Sample;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeoutException;

/** One part of a copy, which is measured alone. */
public enum MachineLimit {
  READ("file read"),
  /** The sender always sends from the same buffer. */
  TCP("loopback TCP, large buffers"),
  SENDFILE("loopback TCP, sendfile"),
  SEAL("cipher alone, seal"),
  OPEN("cipher alone, open"),
  /** Into the page cache, and synced at the end. */
  WRITE("file write and sync"),
  /** Into the page cache. */
  BUFFERED_WRITE("file write"),
  /** Without the page cache. */
  DIRECT_WRITE("file write, direct and sync");

  final String label;

  MachineLimit(String label) {
    this.label = label;
  }

  /** Returns the case for an image without holes. A write puts its file into the directory. */
  public Case on(TestImage image, Path directory) {
    return new Run(this, image, directory.resolve("written"));
  }

  private record Run(MachineLimit limit, TestImage image, Path written) implements Case {
    @Override
    public String name() {
      return limit.label;
    }

    @Override
    public boolean writesImage() {
      return limit == WRITE || limit == BUFFERED_WRITE || limit == DIRECT_WRITE;
    }

    @Override
    public Sample run() throws IOException, InterruptedException, TimeoutException {
      long bytes = image.sizeBytes();
      return switch (limit) {
        case READ -> FileLimits.read(image.file());
        case TCP, SENDFILE -> new LoopbackLimit(limit == SENDFILE, image.file(), bytes).run();
        case SEAL, OPEN -> CipherLimit.run(limit == SEAL, bytes);
        case WRITE, BUFFERED_WRITE, DIRECT_WRITE -> FileLimits.write(limit, written, bytes);
      };
    }
  }
}
