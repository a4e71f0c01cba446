package io.sealift.benchmark.large;

import io.sealift.benchmark.measure.ResultGroupBuilder;
import io.sealift.benchmark.measure.Sample;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * The cost of a release, or of a pass of {@code image follow}.
 *
 * @param linkBytes between the head office and the branch, in both directions
 * @param roles in the order in which they are shown
 * @param phases the step's timeline
 */
public record StepCost(
    double seconds, long linkBytes, Map<String, Usage> roles, List<Timeline.Phase> phases) {
  private static final double MIB = 1 << 20;
  private static final double GIB = 1 << 30;

  public double cpuSeconds(String role) {
    return usage(role).cpuSeconds();
  }

  public Usage usage(String role) {
    return Objects.requireNonNull(roles.get(role), role);
  }

  /** Returns the CPU time of both sites' agents. */
  public double agentsCpuSeconds() {
    return cpuSeconds(TwoSites.OFFICE) + cpuSeconds(TwoSites.BRANCH);
  }

  /** Returns the time, the CPU time of all roles, and the traffic. */
  public Sample total() {
    return new Sample(
        seconds, roles.values().stream().mapToDouble(Usage::cpuSeconds).sum(), linkBytes);
  }

  /** Adds the values of each role to a table. */
  public void addRoles(ResultGroupBuilder table, long dataBytes) {
    roles.forEach((role, used) -> {
      table.add(role + ", CPU time", used.cpuSeconds(), "s");
      table.add(role + ", CPU time per GiB", used.cpuSeconds() * GIB / dataBytes, "s");
      table.add(role + ", disk writes", used.writtenBytes() / MIB, "MiB");
      table.add(role + ", peak memory", used.peakBytes() / MIB, "MiB");
    });
  }

  /** Returns all values as a progress line. */
  public String line() {
    StringBuilder line =
        new StringBuilder(
            String.format(
                Locale.ROOT,
                "%.1f s, link %.2f MiB; CPU s/written MiB/peak MiB",
                seconds,
                linkBytes / MIB));
    roles.forEach((role, used) ->
        line.append(
            String.format(
                Locale.ROOT,
                ", %s %.1f/%.0f/%.0f",
                role,
                used.cpuSeconds(),
                used.writtenBytes() / MIB,
                used.peakBytes() / MIB)));
    return line.toString();
  }
}
