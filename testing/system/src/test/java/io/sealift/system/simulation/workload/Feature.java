package io.sealift.system.simulation.workload;

import io.sealift.model.RegionId;
import java.io.IOException;
import java.util.List;

/** A part of the mixed workload: its actions, its invariants, and its condition for the end. */
public interface Feature {
  default List<Action> actions() {
    return List.of();
  }

  /** Checks invariants after each transaction of the journal. It must not block. */
  default void check() {}

  /** Follows the remedies after the faults have ended. It is called until all work is finished. */
  default void heal() throws IOException, InterruptedException {}

  /** Describes the work that must still finish. */
  default List<String> unfinished() {
    return List.of();
  }

  /** Runs expensive checks once, after all work has finished. */
  default void checkAtEnd() throws IOException, InterruptedException {}

  /** Announces that the head office goes back to an older state, and so may forget requests. */
  default void stateWasRestored() {}

  /** Announces that the site's machine has lost all its files. */
  default void siteWasReplaced(RegionId region) {}
}
