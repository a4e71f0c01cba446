package io.sealift.benchmark.product;

import io.sealift.api.TargetJson;
import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.Stopwatch;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/** Measures a whole copy job as a user sees it: from the request until the image is available. */
public final class ApiCopy implements Case {
  public static final String NAME = "Sealift, whole job";

  private static final int WARM_UPS = 40;

  private final SourceImage source;
  private final Optional<SourceImage> small;

  private final String name;
  private final Optional<Long> maxBytesPerSecond;

  /**
   * Copies this image to the other region.
   *
   * @param small the image for warm-ups
   */
  public ApiCopy(SourceImage source, SourceImage small) {
    this(source, Optional.of(small), NAME, Optional.empty());
  }

  /** Copies this image to the other region, with a limit for the bytes on the network. */
  public ApiCopy(SourceImage source, String name, long maxBytesPerSecond) {
    this(source, Optional.empty(), name, Optional.of(maxBytesPerSecond));
  }

  private ApiCopy(
      SourceImage source,
      Optional<SourceImage> small,
      String name,
      Optional<Long> maxBytesPerSecond) {
    this.source = source;
    this.small = small;

    this.name = name;
    this.maxBytesPerSecond = maxBytesPerSecond;
  }

  @Override
  public String name() {
    return name;
  }

  /**
   * The coordinator needs a warm-up, too, because it was idle while only the agents were measured.
   */
  @Override
  public int warmUps() {
    return small.isPresent() ? WARM_UPS : 1;
  }

  @Override
  public void warmUp() throws IOException, InterruptedException, TimeoutException {
    run(small.orElse(source));
  }

  @Override
  public Sample run() throws IOException, InterruptedException, TimeoutException {
    return run(source);
  }

  private Sample run(SourceImage image) throws IOException, InterruptedException, TimeoutException {
    Stopwatch watch = Stopwatch.start();
    TargetJson copy = image.copy(maxBytesPerSecond);
    Sample sample = watch.stop();
    source.cluster().delete(BenchCluster.TARGET, copy.imageId().orElseThrow().value());
    return new Sample(sample.seconds(), sample.cpuSeconds(), copy.bytesTransferred().orElseThrow());
  }
}
