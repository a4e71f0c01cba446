package io.sealift.benchmark.limit;

import io.sealift.benchmark.image.TestImage;
import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.Outcome;
import io.sealift.benchmark.measure.Series;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The least processor time of a way: its kernel work and its cipher passes. Each part is measured
 * alone, while no cluster runs.
 */
public enum Floor {
  /** The target opens each block to check it, and stores the received bytes. */
  VERBATIM(Part.SENDFILE, Part.OPEN, Part.WRITE),
  RESEALED(Part.SENDFILE, Part.OPEN, Part.SEAL, Part.WRITE),
  IMPORT(Part.READ, Part.SEAL, Part.TCP, Part.OPEN, Part.SEAL, Part.WRITE),
  EXPORT(Part.READ, Part.OPEN, Part.SEAL, Part.TCP, Part.OPEN, Part.WRITE);

  private enum Part {
    READ(FileReadLimit.NAME),
    TCP(LoopbackLimit.nameOf(LoopbackLimit.Sender.BUFFER)),
    SENDFILE(LoopbackLimit.nameOf(LoopbackLimit.Sender.SENDFILE)),
    SEAL(CipherLimit.nameOf(CipherLimit.Pass.SEAL)),
    OPEN(CipherLimit.nameOf(CipherLimit.Pass.OPEN)),
    WRITE(FileWriteLimit.nameOf(FileWriteLimit.Mode.SYNCED));

    private final String label;

    Part(String label) {
      this.label = label;
    }
  }

  @SuppressWarnings("ImmutableEnumChecker") // List.of cannot be changed.
  private final List<Part> parts;

  Floor(Part... parts) {
    this.parts = List.of(parts);
  }

  /** Returns the cases of all parts. The image must have no holes. */
  public static List<Case> parts(TestImage image, Path directory) {
    long bytes = image.sizeBytes();
    return List.of(
        new FileReadLimit(image.file()),
        new LoopbackLimit(LoopbackLimit.Sender.BUFFER, image.file(), bytes),
        new LoopbackLimit(LoopbackLimit.Sender.SENDFILE, image.file(), bytes),
        new CipherLimit(CipherLimit.Pass.SEAL, bytes),
        new CipherLimit(CipherLimit.Pass.OPEN, bytes),
        new FileWriteLimit(FileWriteLimit.Mode.SYNCED, directory, bytes));
  }

  /** Processor seconds per GiB. Empty if a part was not measured. */
  public Optional<Double> in(List<Outcome> measured) {
    double sum = 0;
    for (Part part : parts) {
      Optional<Series> series = Series.find(measured, part.label);
      if (series.isEmpty()) {
        return Optional.empty();
      }
      sum += series.get().cpuSecondsPerGib();
    }
    return Optional.of(sum);
  }
}
