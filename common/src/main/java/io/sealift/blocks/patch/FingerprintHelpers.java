package io.sealift.blocks.patch;

import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.runtime.schedule.RoleRuntime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Further threads for a {@link FingerprintResponder}, so that it reads the older version on all
 * processors.
 *
 * @param pool limits how many processors all patches of this process use together
 * @param opener opens the older version once more, because each thread needs its own reader
 */
public record FingerprintHelpers(RoleRuntime runtime, PatchBufferPool pool, Opener opener) {
  private static final Logger LOGGER = LoggerFactory.getLogger(FingerprintHelpers.class);

  /** Opens a reader of the older version. May be called on any thread. */
  @FunctionalInterface
  public interface Opener {
    DeltaBase open() throws FailureException;
  }

  /** Takes blocks from a shared queue until that is empty. */
  interface Work {
    void run(DeltaBase base, StopSignal stop) throws FailureException;
  }

  /**
   * Starts the work on one thread less than the pool has places, and does not wait for it. A helper
   * that fails or hangs harms nothing, because the responder then computes its blocks itself.
   */
  void start(Work work, StopSignal stop) {
    for (int number = 1; number < pool.capacity(); number++) {
      runtime.start(
          "fingerprints-" + number,
          () -> {
            try {
              pool.lenderFor(stop)
                  .lend(unusedBuffers -> {
                    try (DeltaBase base = opener.open()) {
                      work.run(base, stop);
                    }
                  });
            } catch (FailureException e) {
              LOGGER
                  .atDebug()
                  .addKeyValue("reason", e.getMessage())
                  .log("a helper for fingerprints has ended early");
            }
          });
    }
  }
}
