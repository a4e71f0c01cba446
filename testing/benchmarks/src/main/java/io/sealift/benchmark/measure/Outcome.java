package io.sealift.benchmark.measure;

import java.io.IOException;

/** The result of one case. */
public sealed interface Outcome permits SampleSeries, Outcome.Value, Outcome.NotMeasured {
  String name();

  /** A single number, such as a size, a time or a ratio. */
  record Value(String name, double value, String unit) implements Outcome {}

  /**
   * The case was not measured, for this reason.
   *
   * @param hasFailed whether it ended with an error; otherwise, this machine cannot run it
   */
  record NotMeasured(String name, String reason, boolean hasFailed) implements Outcome {
    public NotMeasured(String name, String reason) {
      this(name, reason, false);
    }

    public NotMeasured(String name, IOException failure) {
      this(name, String.valueOf(failure.getMessage()), !(failure instanceof CaseSkippedException));
    }
  }
}
