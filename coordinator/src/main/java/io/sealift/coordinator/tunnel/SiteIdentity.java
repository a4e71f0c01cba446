package io.sealift.coordinator.tunnel;

import io.sealift.model.IdFormat;
import io.sealift.model.ReadableTime;
import io.sealift.model.RegionId;
import io.sealift.net.dial.LoopbackSockets;
import io.sealift.net.kafka.Principals;
import io.sealift.net.tunnel.TunnelRequest;
import io.sealift.security.tls.CertificateExpiry;
import io.sealift.security.tls.TlsCertificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A site that has proved that it has the key of an agent's certificate.
 *
 * @param principal the certificate's name, which includes the region's generation
 */
record SiteIdentity(RegionId region, String principal) {
  private static final Pattern PRINCIPAL_PATTERN =
      Pattern.compile(Principals.AGENT_PREFIX + "(" + IdFormat.NAME + ")(\\.\\d+)?");

  static SiteIdentity of(
      TunnelRequest request, String challenge, List<X509Certificate> authorities, Instant now)
      throws TunnelRefusedException {
    Optional<X509Certificate> certificate =
        request
            .proof()
            .flatMap(proof -> proof.certificate(authorities, challenge, request.target()));
    Matcher matcher =
        PRINCIPAL_PATTERN.matcher(certificate.map(TlsCertificate::commonNameOf).orElse(""));
    if (!matcher.matches()) {
      throw new TunnelRefusedException("it does not accept this certificate", true);
    }
    if (now.isBefore(certificate.orElseThrow().getNotBefore().toInstant())
        || now.isAfter(CertificateExpiry.of(certificate.orElseThrow()))) {
      throw new TunnelRefusedException(
          "the site's certificate is not valid at the head office's time, " + ReadableTime.utc(now),
          true);
    }
    return new SiteIdentity(new RegionId(matcher.group(1)), matcher.group());
  }

  TunnelGrant grant(TunnelGrant.Destination destination, BooleanSupplier isValid) {
    return new TunnelGrant(LoopbackSockets.CallerKind.SITE, region.value(), destination, isValid);
  }
}
