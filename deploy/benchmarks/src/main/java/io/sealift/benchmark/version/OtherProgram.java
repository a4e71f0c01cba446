package io.sealift.benchmark.version;

import io.sealift.benchmark.image.TestImage;
import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.Stopwatch;
import io.sealift.benchmark.peer.Programs;
import io.sealift.file.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A program that sends the differences between two versions of a disk. */
public enum OtherProgram {
  RSYNC("rsync -z"),
  RSYNC_4096("rsync -z -B 4096"),
  RESTIC("restic copy"),
  CASYNC("casync"),
  ZSTD("zstd --patch-from");

  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  /** The sent bytes hardly vary, so one round is enough by default. */
  private static final int INTERVAL = 5;

  private final String label;

  OtherProgram(String label) {
    this.label = label;
  }

  public String label() {
    return label;
  }

  /**
   * Returns the case in which the program sends the newer version. Nothing is sent over a network.
   * So the time is at least the one that the counted bytes need at this rate.
   */
  public Case send(
      String name, TestImage older, TestImage newer, Path directory, long bytesPerSecond) {
    return new Case(name, () -> measure(older, newer, directory, bytesPerSecond))
        .warmUps(0)
        .every(INTERVAL)
        .atEnd(() -> Directories.delete(directory));
  }

  private Sample measure(TestImage older, TestImage newer, Path directory, long bytesPerSecond)
      throws IOException, InterruptedException {
    String executable = label.split(" ", 2)[0];
    Optional<String> missing = Programs.missing(executable, executable);
    if (missing.isPresent()) {
      throw new IOException(missing.get());
    }
    Directories.delete(directory);
    Files.createDirectories(directory);
    run("prepare", older, newer, directory);
    Stopwatch watch = Stopwatch.start();
    run("copy", older, newer, directory);
    Directories.syncAll(directory.resolve("copy"));
    Sample sample = watch.stop();
    run("count", older, newer, directory);
    long sent = Long.parseLong(Files.readString(directory.resolve("sent")).strip());
    double seconds = Math.max(sample.seconds(), (double) sent / bytesPerSecond);
    return new Sample(seconds, sample.cpuSeconds(), sent);
  }

  private void run(String step, TestImage older, TestImage newer, Path directory)
      throws IOException, InterruptedException {
    List<String> arguments =
        List.of(
            name().toLowerCase(Locale.ROOT),
            step,
            older.file().toString(),
            newer.file().toString());
    Programs.script(OtherProgram.class, "send-new-version.sh", directory, arguments, TIMEOUT);
  }
}
