package io.sealift.benchmark.scale;

import java.time.Duration;

/** The size of a measured cluster. Everything grows with the number of its images. */
public record ClusterSize(int images) {
  public static final ClusterSize FULL = new ClusterSize(1_000_000);
  public static final ClusterSize QUICK = new ClusterSize(2_000);

  static final int REGIONS = 30;

  /** Scales a quantity of the full cluster to this size, with a minimum. */
  private int share(int full, int min) {
    return (int) Math.max(min, (long) full * images / FULL.images);
  }

  /** The agents of all regions. */
  int agents() {
    return share(1_000, REGIONS);
  }

  int waitingTargets() {
    return share(100_000, 1_000);
  }

  /** The tasks whose decisions are measured. */
  int decidedTasks() {
    return share(200_000, 5_000);
  }

  /** The agents that join one region. Kafka allows 1,000. */
  int joiningAgents() {
    return Math.min(900, share(900, 2));
  }

  /** The snapshots in the store of the agent at rest. */
  int snapshots() {
    return share(100_000, 1);
  }

  /**
   * How long an agent runs before it counts as at rest. Java compiles code after about 250 calls,
   * and an idle agent makes most calls every two seconds. So the result of a smaller cluster
   * includes some work of the compiler.
   */
  Duration settling() {
    return Duration.ofSeconds(share(600, 0));
  }

  /** How long the agent at rest is measured. */
  Duration rest() {
    return Duration.ofSeconds(share(120, 5));
  }

  /** The options that docs/reference/operations.md recommends, with a heap for this size. */
  String coordinatorOptions() {
    int mebibytes = share(12 << 10, 1 << 10);
    return "-Xms%dm -Xmx%dm -XX:+UseTransparentHugePages -XX:MaxTenuringThreshold=0"
        .formatted(mebibytes, mebibytes);
  }

  /**
   * Whether the cluster is large enough for the goals to apply. In a smaller one, the fixed costs
   * and Java's compiler would decide the results.
   */
  boolean hasGoals() {
    return images >= FULL.images / 10;
  }
}
