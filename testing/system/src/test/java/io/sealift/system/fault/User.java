package io.sealift.system.fault;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.system.harness.Unchecked;
import io.sealift.system.process.DiskImages;
import io.sealift.system.process.Shell;
import io.sealift.system.process.Terminal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * Imports a disk, copies the image twice and exports a copy. Then imports and copies the next
 * build, both as patches. A command that ends badly is run again, as people do it; once nothing is
 * wrong any more, it must end well.
 */
final class User implements Runnable {
  private static final int MIN_SEGMENTS = 3;
  private static final int MAX_SEGMENTS = 6;
  private static final int DATA_MEBIBYTES = 2;
  private static final String COMPACT = "--transfer=compact";
  private static final Duration BEFORE_NEXT_TRY = Duration.ofSeconds(3);

  private final String name;
  private final SplittableRandom random;
  private final FaultyCluster cluster;
  private final BooleanSupplier quiet;
  private final RunLog log;
  private final Path disk;
  private final Path rebuilt;
  private final Path source;
  private final boolean isConverted;

  /**
   * A user.
   *
   * @param quiet whether all faults are over
   */
  User(
      String name,
      SplittableRandom random,
      Path files,
      FaultyCluster cluster,
      BooleanSupplier quiet,
      RunLog log) {
    this.name = name;
    this.random = random;
    this.cluster = cluster;
    this.quiet = quiet;
    this.log = log;
    disk =
        DiskImages.writeSparse(
            files.resolve(name + ".raw"),
            random.nextInt(MIN_SEGMENTS, MAX_SEGMENTS),
            DATA_MEBIBYTES,
            random.nextLong());
    rebuilt = DiskImages.writeRebuilt(files.resolve(name + "next.raw"), disk, name.hashCode());
    source = disk.resolveSibling(name + ".qcow2");
    isConverted =
        random.nextBoolean()
            && Shell.exitCode(
                    "qemu-img", "convert", "-O", "qcow2", disk.toString(), source.toString())
                == 0;
  }

  /** The names of all the user's images begin so. */
  String name() {
    return name;
  }

  /**
   * The disk of each name, and of its copies. The next build has its own name, because a restore
   * changes the numbers of versions.
   */
  Map<String, Path> disks() {
    return Map.of(name, disk, name + "next", rebuilt);
  }

  @Override
  public void run() {
    boolean first = random.nextBoolean();
    String home = first ? "a" : "b";
    String away = first ? "b" : "a";
    String image =
        insist(
                "image",
                "import",
                "--region",
                home,
                "--name",
                name,
                "--format",
                isConverted ? "qcow2" : "raw",
                "--temp-dir",
                disk.resolveSibling("").toString(),
                (isConverted ? source : disk).toString())
            .path("imageId")
            .asText();
    copy(image, home, away, name + "-default");
    JsonNode sealed = copy(image, home, away + "=alias/acs/ecs", name + "-service");
    export(sealed.path("targets").path(0).path("imageId").asText(), away);
    String next =
        insist(
                "image",
                "import",
                "--region",
                home,
                "--name",
                name + "next",
                COMPACT,
                rebuilt.toString())
            .path("imageId")
            .asText();
    copy(next, home, away, name + "next-patched", COMPACT);
  }

  private JsonNode copy(
      String image, String home, String target, String copyName, String... options) {
    String rate = (1 << random.nextInt(4)) + "MiB";
    for (int round = 1; ; round++) {
      String token = copyName + "-" + round;
      List<String> line =
          new ArrayList<>(List.of("image", "copy", image, "--region", home, "--to", target));
      line.addAll(List.of("--name", copyName, "--max-rate", rate, "--request-token", token));
      line.addAll(List.of(options));
      line.add("--wait");
      JsonNode job = insist(line.toArray(String[]::new));
      if (job.path("state").asText().equals("SUCCEEDED")) {
        return job;
      }
    }
  }

  private void export(String image, String region) {
    Path output = disk.resolveSibling(name + ".exported");
    insist("image", "export", image, "--region", region, "--force", "--output", output.toString());
    DiskImages.assertSame(output, disk);
    delete(output);
    if (isConverted) {
      delete(source);
    }
  }

  private static void delete(Path file) {
    Unchecked.run(() -> Files.delete(file));
  }

  /** Runs a command until it has a result: what it was asked for, or a job that failed. */
  private JsonNode insist(String... arguments) {
    List<String> line = new ArrayList<>(List.of(arguments));
    line.add("--json");
    while (true) {
      boolean mustWork = quiet.getAsBoolean();
      log.note(name + ": " + String.join(" ", line));
      Terminal.Ended ended = cluster.clients().run(cluster.terminal(), line);
      if (ended.exitCode() == 0) {
        return ended.json();
      }
      String told =
          "%s: exit code %d of %s: %s"
              .formatted(name, ended.exitCode(), String.join(" ", line), ended.err().strip());
      if (mustWork) {
        throw new AssertionError(told);
      }
      log.note(told);
      // With --json, a command that has no result prints its error as an object.
      if (!ended.out().isBlank() && !ended.result().has("error")) {
        return ended.result();
      }
      // Without a pause, the users' processes would take the time that the cluster needs to start.
      pause();
    }
  }

  private void pause() {
    try {
      log.pause(BEFORE_NEXT_TRY);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the run was stopped", e);
    }
  }
}
