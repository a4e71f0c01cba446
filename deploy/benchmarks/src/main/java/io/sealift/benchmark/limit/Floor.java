package io.sealift.benchmark.limit;

import static io.sealift.benchmark.limit.MachineLimit.COMPRESS;
import static io.sealift.benchmark.limit.MachineLimit.DECOMPRESS;
import static io.sealift.benchmark.limit.MachineLimit.HASH;
import static io.sealift.benchmark.limit.MachineLimit.OPEN;
import static io.sealift.benchmark.limit.MachineLimit.READ;
import static io.sealift.benchmark.limit.MachineLimit.SEAL;
import static io.sealift.benchmark.limit.MachineLimit.SENDFILE;
import static io.sealift.benchmark.limit.MachineLimit.TCP;
import static io.sealift.benchmark.limit.MachineLimit.WRITE;

import io.sealift.benchmark.image.TestImage;
import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.Outcome;
import io.sealift.benchmark.measure.Series;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The least processor time that a kind of transfer can need on a fast link: its kernel work, its
 * cipher passes, its hashes and its compression. Each part is measured alone, while no cluster
 * runs.
 */
public enum Floor {
  /** The target decompresses each frame only to check it, and stores the same frame. */
  COPY(List.of(DECOMPRESS, HASH), List.of(SENDFILE, OPEN, SEAL, WRITE)),
  /** The client reads the file for the digest, and again to send it. The agent checks it. */
  IMPORT(List.of(READ, HASH, READ, SEAL, TCP, OPEN, HASH, COMPRESS), List.of(SEAL, WRITE)),
  /** The agent sends its frames, and only the client checks them. */
  EXPORT(List.of(DECOMPRESS, HASH, WRITE), List.of(READ, OPEN, SEAL, TCP, OPEN));

  @SuppressWarnings("ImmutableEnumChecker") // List.of cannot be changed.
  private final List<MachineLimit> ofBlocks;

  /** These parts handle only the compressed bytes. */
  @SuppressWarnings("ImmutableEnumChecker") // List.of cannot be changed.
  private final List<MachineLimit> ofFrames;

  Floor(List<MachineLimit> ofBlocks, List<MachineLimit> ofFrames) {
    this.ofBlocks = ofBlocks;
    this.ofFrames = ofFrames;
  }

  /**
   * Returns the cases of all parts.
   *
   * @param image must have no holes
   * @param content the image that is transferred
   */
  public static List<Case> parts(TestImage image, TestImage content, Path directory) {
    return Stream.of(READ, TCP, SENDFILE, SEAL, OPEN, HASH, COMPRESS, DECOMPRESS, WRITE)
        .map(part -> part.on(image, content, directory))
        .toList();
  }

  /** Processor seconds per GiB of plain data. Empty if a part was not measured. */
  public Optional<Double> in(List<Outcome> measured) {
    return Series.find(measured, COMPRESS.label)
        .flatMap(compressed -> sum(ofFrames, measured).map(cpu -> cpu * compressed.sentShare()))
        .flatMap(frames -> sum(ofBlocks, measured).map(blocks -> blocks + frames));
  }

  private static Optional<Double> sum(List<MachineLimit> parts, List<Outcome> measured) {
    double sum = 0;
    for (MachineLimit part : parts) {
      Optional<Series> series = Series.find(measured, part.label);
      if (series.isEmpty()) {
        return Optional.empty();
      }
      sum += series.get().cpuSecondsPerGib();
    }
    return Optional.of(sum);
  }
}
