package io.sealift.coordinator;

import io.sealift.runtime.config.ConfigCheck;
import io.sealift.runtime.config.ConfigKey;
import io.sealift.runtime.config.ConfigType;
import io.sealift.runtime.config.ConfigValues;
import java.util.List;

/**
 * Where a coordinator serves its metrics.
 *
 * @param port 0 means any free port
 */
public record MetricsAddress(String bindHost, int port) {
  public static final MetricsAddress LOCAL = new MetricsAddress("127.0.0.1", 0);

  static final ConfigKey<String> BIND_HOST =
      ConfigKey.withDefault(
          "coordinator.metrics-bind-host",
          ConfigType.TEXT,
          LOCAL.bindHost(),
          "Address for metrics. They need no login and show the jobs of all accounts.");
  public static final ConfigKey<Integer> PORT =
      ConfigKey.withDefault(
          "coordinator.metrics-port",
          ConfigType.integer(0, 65_535),
          "0",
          "Port for metrics, with the API's certificate. 0 means any free port.");

  static MetricsAddress of(ConfigValues values) {
    return new MetricsAddress(values.get(BIND_HOST), values.get(PORT));
  }

  /**
   * Checks that two ports differ. Vert.x lets two servers share a port without an error, and then
   * gives them the requests in turn.
   */
  static ConfigCheck distinctPortsCheck(ConfigKey<Integer> first, ConfigKey<Integer> second) {
    return values ->
        values.find(first).orElse(0) != 0 && values.find(first).equals(values.find(second))
            ? List.of("%s: must differ from %s".formatted(first.name(), second.name()))
            : List.of();
  }
}
