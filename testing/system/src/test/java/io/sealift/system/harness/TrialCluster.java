package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.system.cluster.ClusterClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/**
 * {@code sealift up} in a separate process that can be killed and started again, and what its API
 * tells.
 */
final class RunningCluster implements AutoCloseable {
  private static final Pattern TROUBLE =
      Pattern.compile(" (WARN|ERROR) | engine (claimed|released)");
  private static final int MAX_LINE = 400;

  private final Path directory;
  private final Path outputs;
  private final String diskReserve;
  private String regions;
  private SealiftProcess process;

  RunningCluster(Path directory, Path outputs, String regions) {
    this(directory, outputs, regions, "256MiB");
  }

  /** A cluster on a small disk. */
  RunningCluster(Path directory, Path outputs, String regions, String diskReserve) {
    this.diskReserve = diskReserve;
    this.directory = directory;
    this.outputs = outputs;
    this.regions = regions;
    process = launch();
    process.awaitLine(SealiftProcess.READY);
  }

  private SealiftProcess launch(String... options) {
    Stream<String> usual =
        Stream.of(
            "up",
            "--dir",
            directory.toString(),
            "--regions",
            regions,
            "--disk-reserve",
            diskReserve,
            "--json");
    return SealiftProcess.start(
        outputs, Map.of(), Stream.concat(usual, Stream.of(options)).toList());
  }

  Path directory() {
    return directory;
  }

  SealiftProcess process() {
    return process;
  }

  Terminal terminal() {
    return new Terminal(outputs, directory);
  }

  /** {@code kill -9} of everything. */
  void kill() {
    process.kill();
  }

  /** Starts it where it cannot start, and gives its errors. */
  String endOfStart() {
    process = launch();
    assertThat(process.awaitExit()).isNotZero();
    return process.err();
  }

  /** Starts it again where it was and waits until it is ready. */
  void startAgain(String... options) {
    process = launch(options);
    process.awaitLine(SealiftProcess.READY);
  }

  /** Starts it again with these regions. */
  void startAgainWith(String other) {
    regions = other;
    startAgain();
  }

  /** What the API answers. */
  JsonNode get(String path) {
    return terminal().get(path);
  }

  /** A client for the present run of the cluster. */
  ClusterClient client() {
    return terminal().client();
  }

  /**
   * Has a test that fails tell what the cluster had logged of troubles, and where its engine is.
   */
  static TestExecutionExceptionHandler tellingTroublesOf(Supplier<RunningCluster> cluster) {
    return (test, problem) -> {
      throw new AssertionError(
          "%s%n%s".formatted(problem.getMessage(), cluster.get().troubles()), problem);
    };
  }

  private String troubles() {
    try (Stream<String> lines = Files.lines(directory.resolve("logs").resolve("sealift.log"))) {
      return lines
          .filter(TROUBLE.asPredicate())
          .map(line -> line.substring(0, Math.min(line.length(), MAX_LINE)))
          .collect(Collectors.joining("\n", "", "\n" + process.stackOf("job-engine")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    process.close();
  }
}
