package io.sealift.benchmark.measure;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/** Work that can be measured repeatedly. */
public interface Case extends AutoCloseable {
  String name();

  /**
   * Does the work once, and deletes its results.
   *
   * @return the time of the work itself, without preparation and cleanup
   */
  Sample run() throws IOException, InterruptedException, TimeoutException;

  /** The bytes that a run moves, if they are not those of its group. */
  default Optional<Long> bytes() {
    return Optional.empty();
  }

  /** Whether a run fills much new memory, which must be touched before. */
  default boolean writesImage() {
    return true;
  }

  /** Number of warm-ups until the speed is stable. */
  default int warmUps() {
    return 1;
  }

  /** Does what {@link #run} does, perhaps with less data. */
  default void warmUp() throws IOException, InterruptedException, TimeoutException {
    run();
  }

  /**
   * Runs the case only in the first and then in every n-th round; 1 means every round. Larger
   * values are for slow cases and for cases without a requirement.
   */
  default int interval() {
    return 1;
  }

  /** Releases resources that the case keeps between runs. */
  @Override
  default void close() throws IOException {}
}
