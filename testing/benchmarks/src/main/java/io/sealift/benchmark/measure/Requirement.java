package io.sealift.benchmark.measure;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A condition on the cases of a group. */
public sealed interface Requirement {
  /** The name of the case that must meet it. */
  String product();

  /** Checks the requirement. Empty if a case was not measured. */
  Optional<Judgement> judge(List<Outcome> outcomes);

  /** The result of a requirement. */
  record Judgement(Requirement requirement, double ratio, boolean met) {}

  /**
   * A ratio between the speeds of two cases.
   *
   * @param least how many times as fast as {@code peer} the {@code product} must be
   */
  record Speed(String product, String peer, double least) implements Requirement {
    @Override
    public Optional<Judgement> judge(List<Outcome> outcomes) {
      return SampleSeries.find(outcomes, product)
          .flatMap(ours -> SampleSeries.find(outcomes, peer).map(ours::ratioTo))
          .map(ratio -> new Judgement(this, ratio, ratio >= least));
    }
  }

  /**
   * A limit for the bytes that cross the network.
   *
   * @param most the largest share of the image's data
   */
  record TrafficLimit(String product, double most) implements Requirement {
    @Override
    public Optional<Judgement> judge(List<Outcome> outcomes) {
      return SampleSeries.find(outcomes, product)
          .map(SampleSeries::sentShare)
          .map(share -> new Judgement(this, share, share <= most));
    }
  }

  /**
   * A limit for a measured value.
   *
   * @param isMost whether the value must be below the limit, and not above it
   */
  record Limit(String product, boolean isMost, double limit) implements Requirement {
    @Override
    public Optional<Judgement> judge(List<Outcome> outcomes) {
      return outcomes.stream()
          .filter(outcome -> outcome.name().equals(product))
          .flatMap(outcome ->
              outcome instanceof Outcome.Value value
                  ? Stream.of(value.value())
                  : Stream.<Double>empty())
          .findFirst()
          .map(value -> new Judgement(this, value, isMost ? value <= limit : value >= limit));
    }
  }
}
