package io.sealift.coordinator.api;

import io.sealift.coordinator.account.LegacySignaturePolicy;
import io.sealift.model.RegionId;
import io.sealift.net.server.ConnectionGuard;
import io.sealift.security.tls.ApiCertificateSelector;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Optional;

/**
 * The address and the limits of the API.
 *
 * @param port 0 chooses a free port
 * @param limits the maximum number of connections, and their timeouts
 * @param maxEventStreams how many event streams may be open at once
 * @param oldSignature whether the older {@code HMAC-SHA1} signature is accepted
 * @param kmsRegion the region of KMS requests that name none
 * @param certificate chooses the certificate for HTTPS; empty for HTTP
 * @param proxyProtocol whether connections from other machines name their client in a header
 */
@RecordBuilder
public record ApiSettings(
    String bindHost,
    int port,
    ConnectionGuard.Limits limits,
    int maxEventStreams,
    LegacySignaturePolicy oldSignature,
    Optional<RegionId> kmsRegion,
    Optional<ApiCertificateSelector> certificate,
    boolean proxyProtocol)
    implements ApiSettingsBuilder.With {

  public static ApiSettings listeningOn(String bindHost, int port) {
    var limits = new ConnectionGuard.Limits(1000, Duration.ofSeconds(20), Duration.ofSeconds(30));
    return new ApiSettings(
        bindHost,
        port,
        limits,
        200,
        LegacySignaturePolicy.ACCEPTED,
        Optional.empty(),
        Optional.empty(),
        false);
  }
}
