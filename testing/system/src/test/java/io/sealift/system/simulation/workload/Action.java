package io.sealift.system.simulation.workload;

import java.io.IOException;

/**
 * One thing that a user does, or one fault.
 *
 * @param weight how often it happens on average, relative to the other actions
 */
public record Action(String name, int weight, Step step) {
  /** Runs on the test's thread, and may block. */
  @FunctionalInterface
  public interface Step {
    /**
     * Returns false if the action is impossible now, or was refused. Each exception fails the run.
     */
    boolean run() throws IOException, InterruptedException;
  }

  public Action(String name, Step step) {
    this(name, 1, step);
  }
}
