package io.sealift.agent.transfer;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.runtime.telemetry.MetricNames;
import java.time.Duration;

/** Checks how many bytes an agent has sent to others. */
public final class SentBytes {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private SentBytes() {}

  /**
   * Waits until the counter has this value. The receiver may have the last byte before the sender
   * counts it.
   */
  public static void await(MeterRegistry meters, long expected) {
    assertTimeoutPreemptively(
        TIMEOUT,
        () -> {
          while (sent(meters) != expected) {
            Thread.onSpinWait();
          }
        },
        () -> "%d bytes were sent, not %d".formatted(sent(meters), expected));
  }

  private static long sent(MeterRegistry meters) {
    return (long) meters.counter(MetricNames.BYTES, "path", "sendfile").count();
  }
}
