package io.sealift.benchmark.floor;

import static io.sealift.benchmark.floor.DataPass.COMPRESS;
import static io.sealift.benchmark.floor.DataPass.DECOMPRESS;
import static io.sealift.benchmark.floor.DataPass.HASH;
import static io.sealift.benchmark.floor.DataPass.OPEN;
import static io.sealift.benchmark.floor.DataPass.READ;
import static io.sealift.benchmark.floor.DataPass.SEAL;
import static io.sealift.benchmark.floor.DataPass.SENDFILE;
import static io.sealift.benchmark.floor.DataPass.SKETCH;
import static io.sealift.benchmark.floor.DataPass.TCP;
import static io.sealift.benchmark.floor.DataPass.WRITE;

import io.sealift.benchmark.measure.Outcome;
import io.sealift.benchmark.measure.ResultGroupBuilder;
import io.sealift.benchmark.measure.SampleSeries;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The least processor time that a transfer of a whole disk can need on a fast link: the sum of its
 * {@link DataPass}s. Change these lists when a transfer gains or loses a pass over the data.
 */
@SuppressWarnings("ImmutableEnumChecker") // List.of cannot be changed.
public enum CpuTimeLowerBound {
  /** The target decompresses each frame only to check it, and stores the same frame. */
  COPY(List.of(DECOMPRESS, HASH), List.of(SENDFILE, OPEN, SEAL, WRITE)),
  /**
   * The client reads the file for the digest and the sketch, and again to send it. The agent checks
   * each block, and tries to compress it.
   */
  IMPORT(List.of(READ, HASH, SKETCH, READ, SEAL, TCP, OPEN, HASH, COMPRESS), List.of(SEAL, WRITE)),
  /** The agent sends its frames, and only the client checks them. */
  EXPORT(List.of(DECOMPRESS, HASH, WRITE), List.of(READ, OPEN, SEAL, TCP, OPEN));

  private final List<DataPass> ofBlocks;

  /** These parts handle only the compressed bytes. */
  private final List<DataPass> ofFrames;

  CpuTimeLowerBound(List<DataPass> ofBlocks, List<DataPass> ofFrames) {
    this.ofBlocks = ofBlocks;
    this.ofFrames = ofFrames;
  }

  /** Returns the measured parts, followed by all floors. */
  public static ResultGroupBuilder table(List<Outcome> parts) {
    ResultGroupBuilder table = new ResultGroupBuilder(parts);
    for (CpuTimeLowerBound floor : values()) {
      String name = "floor, " + floor.name().toLowerCase(Locale.ROOT);
      floor.in(parts).ifPresent(cpu -> table.add(name, cpu, "cpu s/GiB"));
    }
    return table;
  }

  /** Processor seconds per GiB of plain data. Empty if a part was not measured. */
  public Optional<Double> in(List<Outcome> parts) {
    return SampleSeries.find(parts, COMPRESS.label)
        .flatMap(compressed -> sum(ofFrames, parts).map(cpu -> cpu * compressed.sentShare()))
        .flatMap(frames -> sum(ofBlocks, parts).map(blocks -> blocks + frames));
  }

  private static Optional<Double> sum(List<DataPass> wanted, List<Outcome> parts) {
    double sum = 0;
    for (DataPass part : wanted) {
      Optional<SampleSeries> series = SampleSeries.find(parts, part.label);
      if (series.isEmpty()) {
        return Optional.empty();
      }
      sum += series.get().cpuSecondsPerGib();
    }
    return Optional.of(sum);
  }
}
