package io.sealift.system.fault;

import io.sealift.system.harness.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The events, faults and problems of a run, with their times. Safe for use by many threads. */
final class RunLog {
  private final long start = System.nanoTime();
  private final Path file;
  private String last = "";
  private final List<String> faults = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private final CountDownLatch failed = new CountDownLatch(1);

  /** A log that is written to this file. */
  RunLog(Path file) throws IOException {
    Files.createDirectories(file.getParent());
    this.file = Files.writeString(file, "");
  }

  /** Records an event. Repetitions of the last event are left out. */
  synchronized void note(String what) {
    if (!what.equals(last)) {
      last = what;
      var _ = append(what);
    }
  }

  private synchronized String append(String what) {
    String line = String.format(Locale.ROOT, "%6.1f s  %s%n", seconds(), what);
    Unchecked.run(() -> Files.writeString(file, line, StandardOpenOption.APPEND));
    return line;
  }

  /** Records a fault or its repair. */
  synchronized void fault(String what) {
    faults.add(append("FAULT " + what));
  }

  /** Records something that must not happen. The run stops early. */
  synchronized void problem(String what) {
    note("PROBLEM " + what);
    problems.add(what);
    failed.countDown();
  }

  /** Lets time pass; less of it when a problem is found. */
  void pause(Duration time) throws InterruptedException {
    boolean early = failed.await(time.toMillis(), TimeUnit.MILLISECONDS);
    if (early) {
      note("the rest of a pause was skipped");
    }
  }

  synchronized List<String> problems() {
    return List.copyOf(problems);
  }

  double seconds() {
    return (System.nanoTime() - start) / 1e9;
  }

  /** The faults with their times. */
  synchronized List<String> faults() {
    return List.copyOf(faults);
  }
}
