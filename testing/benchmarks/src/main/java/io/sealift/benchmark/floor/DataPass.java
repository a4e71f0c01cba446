package io.sealift.benchmark.floor;

import io.sealift.benchmark.image.TestImage;
import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.Sample;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** One pass of a transfer over its data. It is measured alone, while no cluster runs. */
public enum DataPass {
  READ("file read"),
  /** The sender always sends from the same buffer. */
  TCP("loopback TCP, large buffers"),
  SENDFILE("loopback TCP, sendfile"),
  SEAL("AES-GCM, encrypt"),
  OPEN("AES-GCM, decrypt"),
  HASH("SHA-256"),
  /** The samples by which a region finds a similar image. */
  SKETCH("sketch"),
  COMPRESS("zstd, compress"),
  DECOMPRESS("zstd, decompress"),
  /** Into the page cache, and synced at the end. */
  WRITE("file write and sync");

  final String label;

  DataPass(String label) {
    this.label = label;
  }

  /**
   * Returns the cases of all parts. Each one handles as many bytes as the first image has.
   *
   * @param dense an image without holes, for the parts whose cost does not depend on the content
   * @param content the image that is transferred
   * @param directory takes the written file
   */
  public static List<Case> cases(TestImage dense, TestImage content, Path directory) {
    Path written = directory.resolve("written");
    return Stream.of(values())
        .map(part ->
            new Case(part.label, () -> part.run(dense, content.file(), written))
                .writesImage(part == WRITE))
        .toList();
  }

  private Sample run(TestImage dense, Path content, Path written)
      throws IOException, InterruptedException {
    long bytes = dense.sizeBytes();
    return switch (this) {
      case READ -> FileMicrobenchmarks.read(dense.file());
      case TCP, SENDFILE -> new LoopbackStream(this == SENDFILE, dense.file(), bytes).run();
      case HASH, SKETCH, COMPRESS, DECOMPRESS -> BlockMicrobenchmarks.content(this, content, bytes);
      case SEAL, OPEN -> BlockMicrobenchmarks.cipher(this == SEAL, bytes);
      case WRITE -> FileMicrobenchmarks.write(written, bytes);
    };
  }
}
