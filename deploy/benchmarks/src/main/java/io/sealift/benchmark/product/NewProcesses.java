package io.sealift.benchmark.product;

import io.sealift.benchmark.image.TestImage;
import io.sealift.benchmark.limit.Floor;
import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.Stopwatch;
import io.sealift.benchmark.peer.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/**
 * Commands as users run them: each one is a new process of {@code ./sealift}.
 *
 * @param directory takes the files of the commands
 */
public record NewProcesses(BenchCluster cluster, Path directory) {
  public static final String STATUS = "sealift status";

  public static final String QCOW2_EXPORT = "sealift image export, qcow2";

  /** The system property with the path of {@code ./sealift}, which sets it. */
  private static final String LAUNCHER = "sealift.launcher";

  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  /** These runs warm up only the cluster. The command line is a new process each time. */
  private static final int WARM_UPS = 20;

  private static final long TINY_BYTES = 1 << 20;

  /** Returns the name in the table of an import or export of 1 MB, or of the large image. */
  public static String nameOf(Floor way, boolean isTiny) {
    return "sealift image " + way.name().toLowerCase(Locale.ROOT) + (isTiny ? ", 1 MB" : "");
  }

  static String launcher() {
    return System.getProperty(LAUNCHER, "sealift");
  }

  /** The shortest command that calls the cluster. */
  public Case status() {
    return new Command(STATUS, Optional.of(0L), 1, () -> run("status"), () -> run("status"));
  }

  /**
   * Imports a raw file, which needs no conversion. It has its own name, because under the name of
   * the source it would send nothing.
   *
   * @param source the same image in the cluster
   * @param warmUp the image for warm-ups
   */
  public Case importOf(String name, TestImage image, SourceImage source, TestImage warmUp) {
    Work measured =
        () -> {
          Sample sample =
              run("image", "import", image.file().toString(), "-r", "south", "-n", "bench-import");
          cluster.delete(BenchCluster.TARGET, cluster.imageId("bench-import"));
          return sample;
        };
    Work inProcess =
        () -> {
          cluster.delete(
              BenchCluster.TARGET,
              cluster.importImage(BenchCluster.TARGET, "bench-import", warmUp));
          return new Sample(0, 0);
        };
    return new Command(name, Optional.of(source.dataBytes()), WARM_UPS, inProcess, measured);
  }

  /** Imports the file under the name that has this content already. */
  public Case upToDateImport(TestImage image, SourceImage source) {
    Work work =
        () ->
            run(
                "image",
                "import",
                image.file().toString(),
                "-r",
                "north",
                "-n",
                BenchCluster.IMAGE_NAME);
    return new Command(
        "sealift image import, up to date", Optional.of(source.dataBytes()), 1, work, work);
  }

  /**
   * Exports an image to a new file.
   *
   * @param warmUp the image for warm-ups
   */
  public Case exportOf(String name, String format, SourceImage image, SourceImage warmUp) {
    Path file = directory.resolve("exported." + format);
    Work measured =
        () -> {
          Sample sample = run("image", "export", image.imageId(), "-o", file.toString());
          Files.delete(file);
          return sample;
        };
    Work inProcess =
        () -> {
          cluster.line("image", "export", warmUp.imageId(), "-o", file.toString());
          Files.delete(file);
          return new Sample(0, 0);
        };
    return new Command(name, Optional.of(image.dataBytes()), WARM_UPS, inProcess, measured);
  }

  private Sample run(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(launcher()));
    command.addAll(List.of(arguments));
    command.addAll(List.of("--dir", cluster.directory().toString()));
    Stopwatch watch = Stopwatch.start();
    Programs.run(directory, command, TIMEOUT);
    return watch.stop();
  }

  interface Work {
    Sample run() throws IOException, InterruptedException, TimeoutException;
  }

  record Command(String name, Optional<Long> bytes, int warmUps, Work warming, Work measured)
      implements Case {
    @Override
    public boolean writesImage() {
      return bytes.orElseThrow() > TINY_BYTES;
    }

    @Override
    public void warmUp() throws IOException, InterruptedException, TimeoutException {
      warming.run();
    }

    @Override
    public Sample run() throws IOException, InterruptedException, TimeoutException {
      return measured.run();
    }
  }
}
