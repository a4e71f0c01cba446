package io.sealift.benchmark.scale;

import com.sun.management.OperatingSystemMXBean;
import io.sealift.benchmark.product.BenchAgent;
import io.sealift.benchmark.product.BenchCluster;
import io.sealift.file.Directories;
import io.sealift.kafka.KafkaSettings;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Measures the processor time of an agent without any work, in a region with many images. Runs in
 * its own process.
 */
final class AgentAtRest {
  private static final long MEASURED_SECONDS = 120;
  private static final double PERCENT = 100;

  /** Ext4 allows 65,000 links to a file. */
  private static final int MAX_LINKS = 50_000;

  private static final FileTime OLD = FileTime.from(Instant.parse("2026-01-01T00:00:00Z"));

  private AgentAtRest() {}

  /** Adds old snapshots to a region's store. They share the files of the first one. */
  static void fill(Path region, int snapshots) throws IOException {
    Path all = region.resolve("store/snapshots");
    Path first = Directories.list(all).get(0);
    List<Path> files = Directories.list(first);
    String name = first.getFileName().toString();
    for (int i = 1; i < snapshots; i++) {
      String counter = Integer.toString(1_000_000 + i);
      Path other =
          Files.createDirectory(
              all.resolve(name.substring(0, name.length() - counter.length()) + counter));
      List<Path> linked = new ArrayList<>();
      for (Path file : files) {
        Path copy = other.resolve(file.getFileName());
        if (i % MAX_LINKS == 0) {
          linked.add(Files.copy(file, copy));
        } else {
          Files.createLink(copy, file);
        }
      }
      files = linked.isEmpty() ? files : linked;
      Files.setLastModifiedTime(other, OLD);
    }
    Files.setLastModifiedTime(all, OLD);
  }

  /**
   * Needs the addresses of Kafka, the region's directory, and the seconds before the measurement.
   * The result is in percent of one core.
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    OperatingSystemMXBean system =
        (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    BenchAgent unused =
        BenchAgent.start(
            BenchCluster.SOURCE, Path.of(arguments[1]), KafkaSettings.of(arguments[0]));
    long settled = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.parseLong(arguments[2]));
    ChildProcess.awaitParent();
    TimeUnit.NANOSECONDS.sleep(settled - System.nanoTime());
    long before = system.getProcessCpuTime();
    TimeUnit.SECONDS.sleep(MEASURED_SECONDS);
    double seconds = (system.getProcessCpuTime() - before) / 1e9;
    ChildProcess.finish(PERCENT * seconds / MEASURED_SECONDS);
  }
}
