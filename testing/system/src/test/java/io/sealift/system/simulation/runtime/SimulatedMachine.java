package io.sealift.system.simulation.runtime;

import java.time.Duration;

/** The clock and the uplink of a machine, which outlast its processes. */
public final class SimulatedMachine {
  private final String name;
  private Duration clockError = Duration.ZERO;
  private boolean isCutOff;

  public SimulatedMachine(String name) {
    this.name = name;
  }

  public String name() {
    return name;
  }

  public Duration clockError() {
    return clockError;
  }

  /** Sets how far the wall clock is ahead of the true time. */
  public void setClockError(Duration error) {
    clockError = error;
  }

  public void cutOff(boolean isCut) {
    isCutOff = isCut;
  }

  public boolean isCutOff() {
    return isCutOff;
  }

  public boolean reaches(SimulatedMachine other) {
    return equals(other) || (!isCutOff && !other.isCutOff);
  }
}
