package io.sealift.benchmark.scale;

import io.sealift.benchmark.peer.Programs;
import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Measures the processor time of an agent without any work, in a region with many images. The agent
 * is a process of {@code sealift region-agent}. No coordinator runs, because it would delete the
 * snapshots that it does not know.
 */
final class IdleAgentBenchmark {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final double PERCENT = 100;

  /** Ext4 allows 65,000 links to a file. */
  private static final int MAX_LINKS = 50_000;

  private static final FileTime OLD = FileTime.from(Instant.parse("2026-01-01T00:00:00Z"));

  private IdleAgentBenchmark() {}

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

  /** Starts the agent with this command, lets it settle, and returns its use of one core. */
  static double percentOfCore(List<String> command, Path work, ClusterSize size)
      throws IOException, InterruptedException {
    try (Programs.RunningPipeline agent = Programs.start(work, command)) {
      agent.awaitText("ready ", TIMEOUT);
      TimeUnit.SECONDS.sleep(size.settling().toSeconds());
      double before = agent.cpuSeconds();
      long seconds = size.rest().toSeconds();
      TimeUnit.SECONDS.sleep(seconds);
      return PERCENT * (agent.cpuSeconds() - before) / seconds;
    }
  }
}
