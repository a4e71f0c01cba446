package io.sealift.benchmark.large;

import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.Stopwatch;
import io.sealift.benchmark.peer.Programs;
import io.sealift.benchmark.version.BaselineDeltaTool;
import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Another program that brings each version of one file to a second directory. */
public enum WeeklyPeer {
  RESTIC("restic backup and copy", "restic_weekly"),
  RSYNC("rsync -z", "rsync");

  private static final Duration TIMEOUT = Duration.ofHours(1);

  private final String label;
  private final String nameInScript;

  WeeklyPeer(String label, String nameInScript) {
    this.label = label;
    this.nameInScript = nameInScript;
  }

  public String label() {
    return label;
  }

  /** Why the program cannot run. Empty if it can. */
  public Optional<String> missing() {
    String program = name().toLowerCase(Locale.ROOT);
    return Programs.missing(program, program);
  }

  /** Stores the disk as the previous version, in a directory beside it. */
  public void prepare(Path disk) throws IOException, InterruptedException {
    Files.createDirectory(directory(disk));
    run("prepare", disk);
    Directories.syncAll(directory(disk));
  }

  /** Sends the disk, which then counts as the previous version. */
  public Sample send(Path disk) throws IOException, InterruptedException {
    Stopwatch watch = Stopwatch.start();
    run("copy", disk);
    if (this == RSYNC) {
      // Sealift and restic sync their files themselves.
      Directories.syncAll(directory(disk));
    }
    Sample time = watch.stop();
    run("count", disk);
    long sent = Long.parseLong(Files.readString(directory(disk).resolve("sent")).strip());
    return new Sample(time.seconds(), time.cpuSeconds(), sent);
  }

  Path directory(Path disk) {
    return disk.resolveSibling(nameInScript);
  }

  private void run(String step, Path disk) throws IOException, InterruptedException {
    Programs.script(
        BaselineDeltaTool.class,
        "send-new-version.sh",
        directory(disk),
        List.of(nameInScript, step, disk.toString(), disk.toString()),
        TIMEOUT);
  }
}
