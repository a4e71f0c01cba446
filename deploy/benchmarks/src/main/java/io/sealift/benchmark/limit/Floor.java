package io.sealift.benchmark.limit;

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
 * The least processor time that a kind of transfer can need: its kernel work and its cipher passes.
 * Each part is measured alone, while no cluster runs.
 */
public enum Floor {
  /** The target opens each block to check it, and stores the received bytes. */
  VERBATIM(SENDFILE, OPEN, WRITE),
  RESEALED(SENDFILE, OPEN, SEAL, WRITE),
  IMPORT(READ, SEAL, TCP, OPEN, SEAL, WRITE),
  EXPORT(READ, OPEN, SEAL, TCP, OPEN, WRITE);

  @SuppressWarnings("ImmutableEnumChecker") // List.of cannot be changed.
  private final List<MachineLimit> parts;

  Floor(MachineLimit... parts) {
    this.parts = List.of(parts);
  }

  /** Returns the cases of all parts. The image must have no holes. */
  public static List<Case> parts(TestImage image, Path directory) {
    return Stream.of(READ, TCP, SENDFILE, SEAL, OPEN, WRITE)
        .map(part -> part.on(image, directory))
        .toList();
  }

  /** Processor seconds per GiB. Empty if a part was not measured. */
  public Optional<Double> in(List<Outcome> measured) {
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
