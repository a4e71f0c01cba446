package io.sealift.benchmark.version;

import io.sealift.benchmark.image.TestImage;
import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.CaseSkippedException;
import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.Stopwatch;
import io.sealift.benchmark.peer.Programs;
import io.sealift.benchmark.product.SlowLink;
import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A program that sends the differences between two versions of a disk. */
public enum BaselineDeltaTool {
  RSYNC("rsync -z"),
  RSYNC_4096("rsync -z -B 4096"),
  RESTIC("restic copy"),
  CASYNC("casync"),
  ZSTD("zstd --patch-from");

  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  /** The sent bytes hardly vary, so one round is enough by default. */
  private static final int INTERVAL = 5;

  private final String label;

  BaselineDeltaTool(String label) {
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

  /**
   * Returns the case in which rsync or restic sends the newer version through a link. The processor
   * time includes that of the server.
   */
  public Case sendThrough(SlowLink link, TestImage older, TestImage newer, Path directory) {
    return new Case(label, () -> measure(older, newer, directory, link.newRoute()))
        .warmUps(0)
        .atEnd(() -> Directories.delete(directory));
  }

  private Sample measure(TestImage older, TestImage newer, Path directory, long bytesPerSecond)
      throws IOException, InterruptedException {
    prepare(older, newer, directory);
    Stopwatch watch = Stopwatch.start();
    copy(older, newer, directory, "");
    Sample sample = watch.stop();
    long sent = count(older, newer, directory);
    double seconds = Math.max(sample.seconds(), (double) sent / bytesPerSecond);
    return new Sample(seconds, sample.cpuSeconds(), sent);
  }

  private Sample measure(TestImage older, TestImage newer, Path directory, SlowLink.Route route)
      throws IOException, InterruptedException {
    List<String> command = server(route.farPort());
    require(command.get(0));
    prepare(older, newer, directory);
    Stopwatch watch;
    double seconds;
    try (Programs.RunningPipeline server = Programs.start(directory, command)) {
      server.awaitListener(route.farPort());
      watch = Stopwatch.start();
      copy(older, newer, directory, String.valueOf(route.nearPort()));
      seconds = watch.stop().seconds();
    }
    // Linux adds a child's CPU time only after its exit, so read it after the server has stopped.
    double cpuSeconds = watch.stop().cpuSeconds();
    return new Sample(seconds, cpuSeconds, count(older, newer, directory));
  }

  private List<String> server(int port) {
    return switch (this) {
      case RSYNC, RSYNC_4096 ->
          List.of(
              "rsync",
              "--daemon",
              "--no-detach",
              "--config=rsyncd.conf",
              "--address=127.0.0.1",
              "--port=" + port);
      case RESTIC -> List.of("rclone", "serve", "restic", "--addr=127.0.0.1:" + port, "copy");
      case CASYNC, ZSTD -> throw new IllegalStateException(label + " has no server");
    };
  }

  private static void require(String executable) throws IOException {
    Optional<String> missing = Programs.missing(executable, executable);
    if (missing.isPresent()) {
      throw new CaseSkippedException(missing.get());
    }
  }

  private void prepare(TestImage older, TestImage newer, Path directory)
      throws IOException, InterruptedException {
    require(label.split(" ", 2)[0]);
    Directories.delete(directory);
    Files.createDirectories(directory);
    run("prepare", older, newer, directory, "");
  }

  private void copy(TestImage older, TestImage newer, Path directory, String port)
      throws IOException, InterruptedException {
    run("copy", older, newer, directory, port);
    Directories.syncAll(directory.resolve("copy"));
  }

  private long count(TestImage older, TestImage newer, Path directory)
      throws IOException, InterruptedException {
    run("count", older, newer, directory, "");
    return Long.parseLong(Files.readString(directory.resolve("sent")).strip());
  }

  private void run(String step, TestImage older, TestImage newer, Path directory, String port)
      throws IOException, InterruptedException {
    List<String> arguments =
        List.of(
            name().toLowerCase(Locale.ROOT),
            step,
            older.file().toString(),
            newer.file().toString(),
            port);
    Programs.script(BaselineDeltaTool.class, "send-new-version.sh", directory, arguments, TIMEOUT);
  }
}
