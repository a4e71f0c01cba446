package io.sealift.benchmark.measure;

/**
 * One run.
 *
 * @param seconds elapsed time
 * @param cpuSeconds processor time of all cores, in this process and in the programs that it ran
 * @param sentBytes bytes that crossed the network; 0 if they were not counted
 */
public record Sample(double seconds, double cpuSeconds, long sentBytes) {
  public Sample(double seconds, double cpuSeconds) {
    this(seconds, cpuSeconds, 0);
  }
}
