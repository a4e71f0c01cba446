package io.sealift.runtime.telemetry;

import static io.sealift.runtime.telemetry.MetricDescription.Kind.COUNTER;
import static io.sealift.runtime.telemetry.MetricDescription.Kind.GAUGE;

/** The names of the metrics about the coordinator's port. {@link MetricNames} has most others. */
public final class ApiMetricNames {
  @MetricDescription(
      kind = COUNTER,
      meaning =
          "Unauthenticated requests to this coordinator: wrong or expired signatures, unknown or"
              + " disabled keys, repeated nonces, invalid tokens.")
  public static final String AUTHENTICATION_REFUSALS = "sealift.authentication.refusals";

  @MetricDescription(
      kind = COUNTER,
      meaning =
          "Addresses that this coordinator has throttled because of too many unauthenticated"
              + " requests in a minute. Each address counts once a minute. The log contains the"
              + " address.")
  public static final String ADDRESSES_THROTTLED = "sealift.addresses.throttled";

  @MetricDescription(
      kind = GAUGE,
      tags = "kind: kafka, copies, users",
      meaning = "Open tunnels through this coordinator's port. Each carries one connection.")
  public static final String TUNNELS = "sealift.tunnels";

  private ApiMetricNames() {}
}
