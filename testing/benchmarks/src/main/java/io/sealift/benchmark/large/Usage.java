package io.sealift.benchmark.large;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The resources that one role has used for one version.
 *
 * @param writtenBytes to files on a disk, including files that were deleted before their sync
 * @param peakBytes the most resident memory
 */
public record Usage(double cpuSeconds, long writtenBytes, long peakBytes) {
  /** The format for GNU time that {@link #parse} reads. */
  static final String TIME_FORMAT = "%U %S %O %M";

  private static final int SECTOR_BYTES = 512;

  static Usage parse(String timeOutput) {
    String[] fields = timeOutput.strip().split(" ", -1);
    return new Usage(
        Double.parseDouble(fields[0]) + Double.parseDouble(fields[1]),
        Long.parseLong(fields[2]) * SECTOR_BYTES,
        Long.parseLong(fields[3]) << 10);
  }

  /** Returns the sums for running processes. The peak is that since the previous call. */
  static Usage readAndResetPeak(List<Process> processes) throws IOException {
    long written = 0;
    long peak = 0;
    for (Process process : processes) {
      Path files = Path.of("/proc/" + process.pid());
      written += field(files.resolve("io"), "write_bytes");
      peak += field(files.resolve("status"), "VmHWM") << 10;
      Files.writeString(files.resolve("clear_refs"), "5");
    }
    return new Usage(cpuSecondsOf(processes), written, peak);
  }

  static double cpuSecondsOf(List<Process> processes) {
    return processes.stream()
            .mapToLong(process -> process.info().totalCpuDuration().orElseThrow().toMillis())
            .sum()
        / 1e3;
  }

  private static long field(Path file, String name) throws IOException {
    return Long.parseLong(
        Files.readString(file).replaceFirst("(?s).*\n" + name + ":\\s*(\\d+).*", "$1"));
  }

  Usage since(Usage earlier) {
    return new Usage(
        cpuSeconds - earlier.cpuSeconds, writtenBytes - earlier.writtenBytes, peakBytes);
  }
}
