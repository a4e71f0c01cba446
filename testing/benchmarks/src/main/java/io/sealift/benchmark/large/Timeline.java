package io.sealift.benchmark.large;

import io.sealift.benchmark.measure.ResultGroupBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * Divides one step into phases. It takes the processor time and the writes of the whole machine, so
 * they include every child process, and the machine must be idle otherwise. Confined to one thread.
 */
public final class Timeline {
  private static final double TICKS_PER_SECOND = 100;
  private static final int PAGE_BYTES = 4096;

  /**
   * A part of a step.
   *
   * @param writtenBytes to the page cache of any file system with a disk
   */
  public record Phase(String name, double seconds, double cpuSeconds, long writtenBytes) {}

  private final List<Phase> phases = new ArrayList<>();
  private Phase totals = readTotals();

  /** Starts the first phase. */
  Timeline() throws IOException {}

  /** Ends the current phase, gives it this name, and starts the next one. */
  void lap(String name) throws IOException {
    Phase now = readTotals();
    phases.add(
        new Phase(
            name,
            now.seconds() - totals.seconds(),
            now.cpuSeconds() - totals.cpuSeconds(),
            now.writtenBytes() - totals.writtenBytes()));
    totals = now;
  }

  List<Phase> phases() {
    return List.copyOf(phases);
  }

  private static Phase readTotals() throws IOException {
    // The fields are user, nice, system, idle, iowait, irq and softirq; see proc_stat(5).
    String[] ticks = Files.readAllLines(Path.of("/proc/stat")).get(0).split(" +", -1);
    long busyTicks =
        IntStream.of(1, 2, 3, 6, 7).mapToLong(field -> Long.parseLong(ticks[field])).sum();
    long dirtiedPages =
        Long.parseLong(
            Files.readString(Path.of("/proc/vmstat"))
                .replaceFirst("(?s).*\nnr_dirtied (\\d+).*", "$1"));
    return new Phase(
        "", System.nanoTime() / 1e9, busyTicks / TICKS_PER_SECOND, dirtiedPages * PAGE_BYTES);
  }

  /** Returns the total time of the phases, in seconds. */
  public static double seconds(List<Phase> phases) {
    return phases.stream().mapToDouble(Phase::seconds).sum();
  }

  /** Adds each phase to a table, with its start and the number of cores that it kept busy. */
  public static void addTo(ResultGroupBuilder table, String program, List<Phase> phases) {
    double start = 0;
    for (Phase phase : phases) {
      table.add(
          String.format(
              Locale.ROOT,
              "%s from %.1f s, %.1f cores: %s",
              program,
              start,
              phase.cpuSeconds() / phase.seconds(),
              phase.name()),
          phase.seconds(),
          "s");
      start += phase.seconds();
    }
  }
}
