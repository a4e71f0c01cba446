package io.sealift.runtime.schedule;

import io.sealift.model.IdSource;
import java.util.random.RandomGenerator;

/**
 * Everything that a role takes from its machine and that differs between two runs: time, threads
 * and random numbers. Production uses {@link SystemRuntime}, and a simulation derives all three
 * from its seed. Thread-safe.
 */
public interface RoleRuntime extends Time, Scheduler {
  /**
   * Returns random numbers for jitter and load balancing, for the calling thread. Never use them
   * for secrets.
   */
  RandomGenerator random();

  /** Returns the source of unique ids. */
  IdSource ids();

  /** Returns a name that all processes of this machine share until it restarts. */
  String bootId();
}
