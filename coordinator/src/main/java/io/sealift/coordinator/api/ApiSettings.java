package io.sealift.coordinator.api;

import io.sealift.connection.ConnectionGuard;
import io.sealift.coordinator.account.OldSignature;
import io.sealift.copy.RegionId;
import io.sealift.tls.TlsCertificate;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Optional;

/**
 * The address and the limits of the API.
 *
 * @param port 0 chooses a free port
 * @param limits if there are more connections, one is closed at once
 * @param maxEventStreams how many event streams may be open at once
 * @param oldSignature whether the older {@code HMAC-SHA1} signature is accepted
 * @param kmsRegion the region of KMS requests that name none
 * @param certificate the certificate for HTTPS; empty for HTTP
 */
@RecordBuilder
public record ApiSettings(
    String bindHost,
    int port,
    ConnectionGuard.Limits limits,
    int maxEventStreams,
    OldSignature oldSignature,
    Optional<RegionId> kmsRegion,
    Optional<TlsCertificate> certificate)
    implements ApiSettingsBuilder.With {
  private static final int MAX_PORT = 65_535;

  public ApiSettings {
    if (port < 0 || port > MAX_PORT) {
      throw new IllegalArgumentException("port must be 0 to 65535: " + port);
    }
    if (limits.connections() < 1 || maxEventStreams < 1) {
      throw new IllegalArgumentException(
          "limits of connections and event streams must be 1 or more: %d, %d"
              .formatted(limits.connections(), maxEventStreams));
    }
    if (limits.head().toMillis() < 1 || limits.idle().toMillis() < 1) {
      throw new IllegalArgumentException(
          "deadlines must be a millisecond or more: %s, %s"
              .formatted(limits.head(), limits.idle()));
    }
  }

  public ApiSettings(
      String bindHost,
      int port,
      int maxConnections,
      int maxEventStreams,
      Duration headDeadline,
      Duration idleTimeout) {
    this(
        bindHost,
        port,
        new ConnectionGuard.Limits(maxConnections, headDeadline, idleTimeout),
        maxEventStreams,
        OldSignature.ACCEPTED,
        Optional.empty(),
        Optional.empty());
  }

  public static ApiSettings listeningOn(String bindHost, int port) {
    return new ApiSettings(
        bindHost, port, 1000, 200, Duration.ofSeconds(10), Duration.ofSeconds(30));
  }
}
