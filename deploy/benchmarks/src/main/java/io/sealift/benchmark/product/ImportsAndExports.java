package io.sealift.benchmark.product;

import io.sealift.benchmark.image.TestImage;
import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.Stopwatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeoutException;

/** Transfers between a user's file and a region, with the command line. */
public final class ImportsAndExports {
  /** The name of an import in the table. */
  public static final String IMPORT = "Sealift import";

  /** The name of an export in the table. */
  public static final String EXPORT = "Sealift export";

  /** With a third of them, the JIT compiler still takes a seventh of the time. */
  private static final int WARM_UPS = 40;

  private ImportsAndExports() {}

  /**
   * Imports a raw file, which needs no conversion. It has its own name, because under the name of
   * the source it would send nothing.
   *
   * @param small the image for warm-ups
   */
  public static Case importOf(BenchCluster cluster, TestImage image, TestImage small) {
    return new Case() {
      @Override
      public String name() {
        return IMPORT;
      }

      @Override
      public int warmUps() {
        return WARM_UPS;
      }

      @Override
      public int interval() {
        return 2;
      }

      @Override
      public void warmUp() throws IOException, InterruptedException, TimeoutException {
        run(small);
      }

      @Override
      public Sample run() throws IOException, InterruptedException, TimeoutException {
        return run(image);
      }

      private Sample run(TestImage image)
          throws IOException, InterruptedException, TimeoutException {
        Stopwatch watch = Stopwatch.start();
        String imageId = cluster.importImage(BenchCluster.TARGET, "bench-import", image);
        Sample sample = watch.stop();
        cluster.delete(BenchCluster.TARGET, imageId);
        return sample;
      }
    };
  }

  /**
   * Exports an image to a file.
   *
   * @param small the image for warm-ups
   */
  public static Case exportOf(SourceImage source, SourceImage small, Path file) {
    return new Case() {
      @Override
      public String name() {
        return EXPORT;
      }

      @Override
      public int warmUps() {
        return WARM_UPS;
      }

      @Override
      public int interval() {
        return 2;
      }

      @Override
      public void warmUp() throws IOException {
        run(small);
      }

      @Override
      public Sample run() throws IOException {
        return run(source);
      }

      private Sample run(SourceImage source) throws IOException {
        Files.deleteIfExists(file);
        Stopwatch watch = Stopwatch.start();
        source.cluster().exportImage(source.imageId(), file);
        Sample sample = watch.stop();
        Files.delete(file);
        return sample;
      }
    };
  }
}
