package io.sealift.system.simulation.runtime;

/** Unwinds a thread of a killed process, because Java cannot stop a thread. */
public final class ProcessKilledError extends Error {
  public ProcessKilledError() {
    super("the simulated process was killed", null, false, false);
  }
}
