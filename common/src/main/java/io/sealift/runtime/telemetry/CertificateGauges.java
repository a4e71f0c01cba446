package io.sealift.runtime.telemetry;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Supplier;

/** Registers gauges for the seconds that remain until each of a process's certificates expires. */
public final class CertificateGauges {
  private CertificateGauges() {}

  /**
   * Adds a gauge for a certificate.
   *
   * @param name the certificate's purpose, for example {@code api}
   * @param expiresAt called at each scrape
   */
  public static void register(
      MeterRegistry meters, String name, InstantSource clock, Supplier<Instant> expiresAt) {
    Gauge.builder(
            MetricNames.CERTIFICATE_REMAINING,
            () -> Duration.between(clock.instant(), expiresAt.get()).toSeconds())
        .baseUnit("seconds")
        .tag("certificate", name)
        .register(meters);
  }
}
