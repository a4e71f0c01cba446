package io.sealift.benchmark.measure;

import java.util.List;
import java.util.Optional;

/**
 * The runs of one case.
 *
 * @param bytes what each run copies: the length of the image, or only its data
 * @param samples the runs in their order; at least one
 */
public record SampleSeries(String name, long bytes, List<Sample> samples) implements Outcome {
  public SampleSeries {
    samples = List.copyOf(samples);
    if (samples.isEmpty()) {
      throw new IllegalArgumentException("series has no runs: " + name);
    }
  }

  /** Returns the runs of the case with this name. Empty if it was not measured. */
  public static Optional<SampleSeries> find(List<Outcome> outcomes, String name) {
    return outcomes.stream()
        .filter(outcome -> outcome.name().equals(name))
        .filter(SampleSeries.class::isInstance)
        .map(SampleSeries.class::cast)
        .findFirst();
  }

  /** The median time in seconds. */
  public double median() {
    return middle(sorted());
  }

  /** The median processor time of all cores, in seconds per GiB. */
  public double cpuSecondsPerGib() {
    return cpuSeconds() / bytes * (1L << 30);
  }

  /** The median processor time of all cores, in seconds. */
  public double cpuSeconds() {
    return middle(samples.stream().mapToDouble(Sample::cpuSeconds).sorted().toArray());
  }

  private static double middle(double[] sorted) {
    int middle = sorted.length / 2;
    return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
  }

  /** The time of the fastest run in seconds. */
  public double fastest() {
    return sorted()[0];
  }

  /** The time of the slowest run in seconds. */
  public double slowest() {
    return sorted()[samples.size() - 1];
  }

  /** Bytes per second, for the median time. */
  public double rate() {
    return bytes / median();
  }

  /** How many times as fast as the other case this one is, by the medians. */
  public double ratioTo(SampleSeries other) {
    return rate() / other.rate();
  }

  /** The median share of the bytes that crossed the network; 0 if they were not counted. */
  public double sentShare() {
    return middle(samples.stream().mapToDouble(Sample::sentBytes).sorted().toArray()) / bytes;
  }

  private double[] sorted() {
    return samples.stream().mapToDouble(Sample::seconds).sorted().toArray();
  }
}
