package io.sealift.benchmark.product;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.benchmark.image.TestImage;
import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.Stopwatch;
import io.sealift.benchmark.peer.Programs;
import io.sealift.model.RegionId;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Commands as users run them: each one is a new process of {@code ./sealift}. The processor time of
 * a case includes the cluster's.
 *
 * @param directory takes the files of the commands
 */
public record UserCommands(BenchCluster cluster, Path directory) {
  public static final String STATUS = "status";
  public static final String IMPORT = "image import";
  public static final String EXPORT = "image export";

  /** The system property with the path of {@code ./sealift}, which sets it. */
  private static final String LAUNCHER = "sealift.launcher";

  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  /** These runs warm up only the cluster. The command line is a new process each time. */
  private static final int WARM_UPS = 10;

  private static final long TINY_BYTES = 1 << 20;

  public static String launcher() {
    return System.getProperty(LAUNCHER, "sealift");
  }

  /** The shortest command that calls the cluster. */
  public Case status() {
    return command(STATUS, 0, () -> run("status").time());
  }

  /**
   * Imports a raw file under a new name. The region has no other image, so all data is sent.
   *
   * @param small the image for warm-ups
   */
  public Case importOf(String name, SourceImage source, TestImage small) {
    Case.Step inProcess =
        () ->
            cluster.delete(
                BenchCluster.TARGET, cluster.importImage(BenchCluster.TARGET, newName(), small));
    return command(name, source.dataBytes(), () -> importAndDelete(source.image(), newName()))
        .warmUps(WARM_UPS, inProcess);
  }

  /** Imports a raw file as the second version of a new name. */
  public Case newVersionImport(TestImage older, SourceImage newer) {
    Case.Work measured =
        () -> {
          String name = newName();
          String first = cluster.importImage(BenchCluster.TARGET, name, older);
          try {
            return importAndDelete(newer.image(), name);
          } finally {
            cluster.delete(BenchCluster.TARGET, first);
          }
        };
    return command(IMPORT + ", new version", newer.dataBytes(), measured).warmUps(0);
  }

  /** Imports the file of an image from {@link SourceImage#importInto} again, under its name. */
  public Case upToDateImport(SourceImage source) {
    Case.Work measured =
        () -> {
          TimedOutput ended =
              runImport(source.image(), BenchCluster.SOURCE, BenchCluster.IMAGE_NAME);
          if (!ended.result().path("upToDate").asBoolean()) {
            throw new IOException("the same file became a new version");
          }
          return ended.withTraffic("sentBytes");
        };
    return command(IMPORT + ", up to date", source.dataBytes(), measured)
        .warmUps(0)
        .writesImage(false);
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
          TimedOutput ended = run("image", "export", image.imageId(), "-o", file.toString());
          Files.delete(file);
          return ended.withTraffic("receivedBytes");
        };
    Case.Step inProcess =
        () -> {
          cluster.runCommand("image", "export", small.imageId(), "-o", file.toString());
          Files.delete(file);
        };
    return command(name, image.dataBytes(), measured).warmUps(WARM_UPS, inProcess);
  }

  private static Case command(String name, long bytes, Case.Work work) {
    return new Case(name, work).moving(bytes).writesImage(bytes > TINY_BYTES);
  }

  static String newName() {
    return "bench-" + UUID.randomUUID();
  }

  private Sample importAndDelete(TestImage image, String name)
      throws IOException, InterruptedException {
    TimedOutput ended = runImport(image, BenchCluster.TARGET, name);
    cluster.delete(BenchCluster.TARGET, ended.result().path("imageId").asText());
    return ended.withTraffic("sentBytes");
  }

  private TimedOutput runImport(TestImage image, RegionId region, String name)
      throws IOException, InterruptedException {
    return run("image", "import", image.file().toString(), "-r", region.value(), "-n", name);
  }

  /** The time of a command, and the JSON that it has printed. */
  private record TimedOutput(Sample time, JsonNode result) {
    Sample withTraffic(String field) {
      return new Sample(time.seconds(), time.cpuSeconds(), result.required(field).asLong());
    }
  }

  private TimedOutput run(String... arguments) throws IOException, InterruptedException {
    Path result = directory.resolve("result.json");
    List<String> command =
        new ArrayList<>(List.of("sh", "-c", "exec \"$@\" >\"$0\"", result.toString(), launcher()));
    command.addAll(List.of(arguments));
    command.addAll(List.of("--json", "--dir", cluster.directory().toString()));
    Stopwatch watch = Stopwatch.start();
    Programs.run(directory, command, TIMEOUT);
    Sample time = watch.stop();
    return new TimedOutput(time, StrictJson.mapper().readTree(result.toFile()));
  }

  /** Returns the absolute path of a script among the resources of the system tests. */
  public static String testScript(String name) {
    return Path.of(launcher())
        .resolveSibling("testing/system/src/test/resources")
        .resolve(name)
        .toAbsolutePath()
        .toString();
  }
}
