package io.sealift.benchmark.product;

import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.Stopwatch;
import io.sealift.protocol.api.TargetJson;
import io.sealift.protocol.message.TransferMode;
import java.io.IOException;
import java.util.Optional;

/**
 * Measures a whole copy job as a user sees it: from the request until the image is available.
 *
 * @param source is copied to the other region
 */
public record CopyJobCases(SourceImage source) {
  public static final String NAME = "Sealift, whole job";
  public static final String WITH_SCRUB = "Sealift, scrub running";
  public static final String WITHOUT_SCRUB = "Sealift, scrub off";

  /** The coordinator needs many warm-ups, because each copy runs most of its code only once. */
  private static final int WARM_UPS = 40;

  /** A copy at full speed. The small image is for warm-ups. */
  public Case unlimited(SourceImage small) {
    return new Case(NAME, this::run).warmUps(WARM_UPS, new CopyJobCases(small)::run);
  }

  /** A copy that only its link limits. */
  public Case overLink(String name) {
    return new Case(name, this::run);
  }

  /**
   * A copy with or without a scrub of its source region. The scrub starts before the copy, so it
   * has its full default rate.
   */
  public Case withScrub(boolean scrubs, SourceImage small) {
    return new Case(scrubs ? WITH_SCRUB : WITHOUT_SCRUB, () -> runWithScrub(scrubs))
        .warmUps(WARM_UPS / 2, new CopyJobCases(small)::run);
  }

  private Sample runWithScrub(boolean scrubs) throws IOException, InterruptedException {
    source.cluster().scrub(scrubs);
    try {
      return run();
    } finally {
      source.cluster().scrub(false);
    }
  }

  private Sample run() throws IOException, InterruptedException {
    return run(Optional.empty(), Optional.empty());
  }

  /** Copies the image, and deletes the copy. */
  Sample run(Optional<Long> maxBytesPerSecond, Optional<TransferMode> transfer)
      throws IOException, InterruptedException {
    Stopwatch watch = Stopwatch.start();
    TargetJson copy = source.await(source.startCopy(maxBytesPerSecond, transfer));
    Sample sample = watch.stop();
    source.cluster().delete(BenchCluster.TARGET, copy.imageId().orElseThrow().value());
    return new Sample(sample.seconds(), sample.cpuSeconds(), copy.bytesTransferred().orElseThrow());
  }
}
