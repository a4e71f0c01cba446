package io.sealift.benchmark.product;

import io.sealift.benchmark.limit.Floor;
import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.Stopwatch;
import io.sealift.benchmark.peer.Programs;
import io.sealift.copy.RegionId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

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
  private static final String IMPORTED = "bench-import";

  /** Returns the name in the table of an import or export of 1 MB, or of the large image. */
  public static String nameOf(Floor way, boolean isTiny) {
    return "sealift image " + way.name().toLowerCase(Locale.ROOT) + (isTiny ? ", 1 MB" : "");
  }

  static String launcher() {
    return System.getProperty(LAUNCHER, "sealift");
  }

  /** The shortest command that calls the cluster. */
  public Case status() {
    return command(STATUS, 0, () -> run("status"));
  }

  /**
   * Imports a raw file, which needs no conversion. It has its own name, because under the name of
   * the source it would send nothing.
   *
   * @param small the image for warm-ups
   */
  public Case importOf(String name, SourceImage source, SourceImage small) {
    Case.Work measured =
        () -> {
          Sample sample = runImport(source, BenchCluster.TARGET, IMPORTED);
          cluster.delete(BenchCluster.TARGET, cluster.imageId(IMPORTED));
          return sample;
        };
    Case.Step inProcess =
        () ->
            cluster.delete(
                BenchCluster.TARGET,
                cluster.importImage(BenchCluster.TARGET, IMPORTED, small.image()));
    return command(name, source.dataBytes(), measured).warmUps(WARM_UPS, inProcess);
  }

  /** Imports the file under the name that has this content already. */
  public Case upToDateImport(SourceImage source) {
    return command(
        "sealift image import, up to date",
        source.dataBytes(),
        () -> runImport(source, BenchCluster.SOURCE, BenchCluster.IMAGE_NAME));
  }

  /**
   * Exports an image to a new file.
   *
   * @param small the image for warm-ups
   */
  public Case exportOf(String name, String format, SourceImage image, SourceImage small) {
    Path file = directory.resolve("exported." + format);
    Case.Work measured =
        () -> {
          Sample sample = run("image", "export", image.imageId(), "-o", file.toString());
          Files.delete(file);
          return sample;
        };
    Case.Step inProcess =
        () -> {
          cluster.line("image", "export", small.imageId(), "-o", file.toString());
          Files.delete(file);
        };
    return command(name, image.dataBytes(), measured).warmUps(WARM_UPS, inProcess);
  }

  private static Case command(String name, long bytes, Case.Work work) {
    return new Case(name, work).moving(bytes).writesImage(bytes > TINY_BYTES);
  }

  private Sample runImport(SourceImage source, RegionId region, String name)
      throws IOException, InterruptedException {
    return run(
        "image", "import", source.image().file().toString(), "-r", region.value(), "-n", name);
  }

  private Sample run(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(launcher()));
    command.addAll(List.of(arguments));
    command.addAll(List.of("--dir", cluster.directory().toString()));
    Stopwatch watch = Stopwatch.start();
    Programs.run(directory, command, TIMEOUT);
    return watch.stop();
  }
}
