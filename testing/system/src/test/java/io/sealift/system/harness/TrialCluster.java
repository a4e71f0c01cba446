package io.sealift.system.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.process.SealiftProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/** The cluster of {@code sealift up}. Its only process is {@link Role#ALL}. */
public final class TrialCluster extends ProcessCluster {
  private static final Pattern TROUBLE =
      Pattern.compile(" (WARN|ERROR) | engine (claimed|released)");
  private static final int MAX_LINE = 400;

  private final List<String> options;
  private String regions;

  /** Starts nothing. The regions are separated by commas. */
  public TrialCluster(Path directory, Path outputs, String regions, List<String> options) {
    super(directory, outputs, SealiftProcess.READY);
    this.regions = regions;
    this.options = options;
  }

  /** Starts a cluster, and waits until it is ready. */
  public static TrialCluster open(Path directory, Path outputs, String regions) {
    return open(directory, outputs, regions, "256MiB");
  }

  public static TrialCluster open(Path directory, Path outputs, String regions, String reserve) {
    var cluster = new TrialCluster(directory, outputs, regions, List.of("--disk-reserve", reserve));
    cluster.start(Role.ALL);
    return cluster;
  }

  @Override
  protected SealiftProcess spawn(Role role, Map<String, String> variables, List<String> wrapper) {
    assertThat(role).isEqualTo(Role.ALL);
    List<String> line =
        new ArrayList<>(
            List.of("up", "--dir", directory.toString(), "--regions", regions, "--json"));
    line.addAll(options);
    return SealiftProcess.startUnder(wrapper, outputs, variables, line);
  }

  @Override
  public Map<String, String> environment() {
    return Map.of("SEALIFT_DIR", directory.toString());
  }

  public SealiftProcess process() {
    return process(Role.ALL);
  }

  public void startAgainWith(String otherRegions) {
    regions = otherRegions;
    start(Role.ALL);
  }

  /**
   * Has a test that fails tell what the cluster had logged of troubles, and where its engine is.
   */
  public static TestExecutionExceptionHandler tellingTroublesOf(Supplier<TrialCluster> cluster) {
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
          .collect(Collectors.joining("\n", "", "\n" + process().stackOf("job-engine")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
