package io.sealift.agent.site;

import io.sealift.agent.envelope.Salts;
import io.sealift.security.signature.Hmacs;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;

/**
 * Issues and verifies stateless challenges for the authentication of hosts. A challenge contains
 * its time and a MAC, so nothing is stored, and unauthenticated clients cannot exhaust memory. Safe
 * for use by many threads.
 */
final class ChallengeIssuer {

  private static final Duration VALIDITY = Duration.ofMinutes(30);

  private final byte[] secret = Salts.generate();
  private final InstantSource monotonicClock;
  private final Instant start;

  ChallengeIssuer(InstantSource monotonicClock) {
    this.monotonicClock = monotonicClock;
    this.start = monotonicClock.instant();
  }

  /**
   * Returns a new challenge: {@code <certificateSha256>-<time>.<MAC>}. A host can compare that hash
   * with the TLS certificate that it sees, and so detect a man in the middle who relays the agent's
   * challenge.
   */
  String issue(String certificateSha256) {
    return withMac(
        certificateSha256 + "-" + Duration.between(start, monotonicClock.instant()).toNanos());
  }

  boolean isValid(String challenge) {
    String text = challenge.split("\\.", 2)[0];
    String nanos = text.substring(text.indexOf('-') + 1);
    return MessageDigest.isEqual(
            withMac(text).getBytes(StandardCharsets.UTF_8),
            challenge.getBytes(StandardCharsets.UTF_8))
        && monotonicClock.instant().isBefore(start.plusNanos(Long.parseLong(nanos)).plus(VALIDITY));
  }

  private String withMac(String text) {
    return text + "." + HexFormat.of().formatHex(Hmacs.hmacSha256(secret, text));
  }
}
