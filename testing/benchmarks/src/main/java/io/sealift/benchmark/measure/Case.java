package io.sealift.benchmark.measure;

import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;

/** Work that can be measured repeatedly. The methods change the defaults, and return this case. */
public final class Case {
  /** Does the work once, and deletes its results. */
  public interface Work {
    /** Returns the time of the work itself, without preparation and cleanup. */
    Sample run() throws IOException, InterruptedException;
  }

  /** Work that is not timed. A warm-up does what the measured work does, perhaps with less data. */
  public interface Step {
    void run() throws IOException, InterruptedException;
  }

  final String name;
  final Work work;
  Step warmUp;
  int warmUps = 1;
  int interval = 1;
  Optional<Long> bytes = Optional.empty();
  boolean writesImage = true;
  Closeable cleanUp = () -> {};

  /** By default, a case warms up once with its own work, and runs in every round. */
  public Case(String name, Work work) {
    this.name = name;
    this.work = work;
    this.warmUp = work::run;
  }

  public String name() {
    return name;
  }

  /** Sets the number of warm-ups until the speed is stable. */
  public Case warmUps(int count) {
    warmUps = count;
    return this;
  }

  public Case warmUps(int count, Step smaller) {
    warmUp = smaller;
    return warmUps(count);
  }

  /**
   * Runs the case only in the first and then in every n-th round. This is for slow cases and for
   * cases without a requirement.
   */
  public Case every(int rounds) {
    interval = rounds;
    return this;
  }

  /** Sets the bytes that a run moves, if they are not those of its group. */
  public Case moving(long count) {
    bytes = Optional.of(count);
    return this;
  }

  /** Says whether a run fills much new memory, which must be touched before. By default it does. */
  public Case writesImage(boolean writes) {
    writesImage = writes;
    return this;
  }

  /** Sets what releases the resources that the case keeps between runs. */
  public Case atEnd(Closeable release) {
    cleanUp = release;
    return this;
  }
}
