package io.sealift.protocol.message;

import io.sealift.model.RegionId;
import io.sealift.runtime.json.JsonFlag;
import java.time.Duration;
import java.util.Optional;

/**
 * Whether an agent reaches both ports of an agent in another region.
 *
 * @param source the other region
 * @param certificateSha256 the certificate hash of the probed agent, which changes when that agent
 *     restarts
 * @param address the port that is closed, or else the block port
 * @param problem absent if both ports answer; at most 200 characters
 * @param roundTripMicros the round-trip time; 0 if the probe failed
 * @param bytesPerSecond how fast this agent last received from that region
 * @param tunnel true if the link works only through the head office's port
 */
public record LinkProbeResult(
    RegionId source,
    String certificateSha256,
    Endpoint address,
    Optional<UntrustedText> problem,
    long roundTripMicros,
    Optional<Long> bytesPerSecond,
    @JsonFlag boolean tunnel) {
  /** The time between two probes of a link that seems open, although requests over it fail. */
  public static final Duration INTERVAL = Duration.ofSeconds(30);

  public LinkProbeResult {
    problem = problem.map(text -> new UntrustedText(TextSanitizer.of(text.text(), 200)));
    certificateSha256 = "%.64s".formatted(certificateSha256);
  }

  public LinkProbeResult withRate(Optional<Long> rate) {
    return new LinkProbeResult(
        source, certificateSha256, address, problem, roundTripMicros, rate, tunnel);
  }
}
