package io.sealift.benchmark.measure;

/** The result of one case. */
public sealed interface Outcome permits SampleSeries, Outcome.Value, Outcome.NotMeasured {
  String name();

  /** A single number, such as a size, a time or a ratio. */
  record Value(String name, double value, String unit) implements Outcome {}

  /** The case was not measured, for this reason. */
  record NotMeasured(String name, String reason) implements Outcome {}
}
