package io.sealift.system.fault;

import java.io.IOException;

/** Ends a fault. */
@FunctionalInterface
interface Repair {
  void repair() throws IOException;

  /** Checks that the cluster has recovered from this fault, when all faults are over. */
  default void verify() {}
}
