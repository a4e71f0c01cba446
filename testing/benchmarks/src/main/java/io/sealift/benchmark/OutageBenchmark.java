package io.sealift.benchmark;

import io.sealift.benchmark.image.ImageMaker;
import io.sealift.benchmark.measure.Outcome;
import io.sealift.benchmark.measure.ResultGroup;
import io.sealift.benchmark.measure.ResultGroupBuilder;
import io.sealift.benchmark.measure.Stopwatch;
import io.sealift.benchmark.product.BenchCluster;
import io.sealift.benchmark.product.OutageSchedule;
import io.sealift.benchmark.product.ReplicationCopyCases;
import io.sealift.benchmark.product.SlowLink;
import io.sealift.benchmark.product.SourceImage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Measures how many bytes a first copy needs on a line that drops again and again. Only the blocks
 * use that line, so the site keeps its connection to Kafka. The copy runs once, because it is long.
 */
record OutageBenchmark(long bytesPerSecond, OutageSchedule outages, String note) {
  private static final long IMAGE_BYTES = 48 << 20;
  private static final Duration ROUND_TRIP = Duration.ofMillis(50);

  /** A copy that loses its progress may never end, so it is given up at this much traffic. */
  private static final int MAX_TRAFFIC = 2;

  private static final int QUICK_FACTOR = 10;
  private static final String TRAFFIC = "traffic at the link";

  /**
   * A quick run has a faster line and shorter times, so as many bytes cross between outages. Its
   * outages break connections, but are too short to end an attempt. So only the full run shows that
   * a new attempt keeps the progress.
   */
  static OutageBenchmark of(boolean quick) {
    int factor = quick ? QUICK_FACTOR : 1;
    return new OutageBenchmark(
        250_000L * factor,
        new OutageSchedule(
            Duration.ofSeconds(100).dividedBy(factor), Duration.ofSeconds(60).dividedBy(factor)),
        quick ? ", %d times as fast".formatted(factor) : "");
  }

  String title() {
    return "%d MiB at %d Mbit/s, the line gone for %d s after every %d s"
        .formatted(
            IMAGE_BYTES >> 20,
            bytesPerSecond * Byte.SIZE / 1_000_000,
            outages.down().toSeconds(),
            outages.up().toSeconds());
  }

  void measure(Path work, Consumer<String> progress, Consumer<ResultGroup> done)
      throws IOException, InterruptedException {
    progress.accept(title());
    try (SlowLink link = new SlowLink(bytesPerSecond, ROUND_TRIP);
        BenchCluster cluster = BenchCluster.start(work.resolve("outages"))) {
      SourceImage source =
          SourceImage.importInto(cluster, new ImageMaker(work).random(IMAGE_BYTES));
      cluster.moveBehind(link);
      copy(source, link).report(title(), done);
    }
  }

  private ResultGroupBuilder copy(SourceImage source, SlowLink link) throws InterruptedException {
    long max = MAX_TRAFFIC * source.storedBytes();
    Stopwatch watch = Stopwatch.start();
    long carried;
    try {
      carried = new ReplicationCopyCases(source).throughOutages(link, outages, max);
    } catch (IOException e) {
      return new ResultGroupBuilder(List.of(new Outcome.NotMeasured(TRAFFIC + note, e)));
    }
    ResultGroupBuilder ratios = new ResultGroupBuilder(List.of());
    ratios.add(
        carried < max ? "time" : "time until the copy was given up", watch.stop().seconds(), "s");
    ratios.add("outages", (double) link.outageCount(), "times");
    ratios.add(
        TRAFFIC + note,
        (double) carried / source.storedBytes(),
        "x the stored bytes",
        Requirements.OUTAGES_TO_STORED);
    return ratios;
  }
}
