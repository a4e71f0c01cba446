package io.sealift.coordinator.rules;

import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.security.publisher.PublisherKey;
import io.sealift.security.publisher.PublisherSignature;
import io.sealift.security.publisher.PublisherStatement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Verifies publishers' signatures, and limits how many a version stores. Has no side effects. */
public record PublisherSignatureValidator(ImageVersions named) {
  /**
   * The maximum number of signatures per version. Every site downloads all signatures, so the limit
   * keeps an attacker with a stolen key from flooding the sites.
   */
  static final int MOST_SIGNATURES = 8;

  private static final int MOST_KEYS = 32;
  private static final String FIELD = "signature";

  /** Parses the SSH public keys that a replication rule trusts, and drops duplicates. */
  static List<PublisherKey> keys(List<String> lines) {
    if (lines.size() > MOST_KEYS) {
      throw RefusedException.invalid(
          "trust", "must have at most %d keys, not %d".formatted(MOST_KEYS, lines.size()));
    }
    Map<String, PublisherKey> keys = new LinkedHashMap<>();
    for (int i = 0; i < lines.size(); i++) {
      try {
        PublisherKey key = PublisherKey.parse(lines.get(i));
        keys.putIfAbsent(key.fingerprint(), key);
      } catch (IllegalArgumentException e) {
        throw RefusedException.invalid("trust[%d]".formatted(i), String.valueOf(e.getMessage()));
      }
    }
    return List.copyOf(keys.values());
  }

  /**
   * Verifies a publisher's signature of the statement, and returns it.
   *
   * @throws RefusedException with {@code INVALID} if it is malformed, {@code SIGNATURE_MISMATCH} if
   *     it does not verify, or {@code CONFLICT} if the version has too many signatures
   */
  public PublisherSignature check(PublisherStatement statement, String given) {
    Optional<PublisherSignature> verified;
    try {
      verified = PublisherSignature.verify(statement, given);
    } catch (IllegalArgumentException e) {
      throw RefusedException.invalid(FIELD, String.valueOf(e.getMessage()));
    }
    PublisherSignature signature =
        verified.orElseThrow(
            () -> new RefusedException(RefusalReason.SIGNATURE_MISMATCH, FIELD, statement.text()));
    Version version = Version.of(named.state(), named.id().version(statement.version()));
    if (adding(version, signature).isEmpty()) {
      throw RefusedException.conflict(
              FIELD,
              "%s has %d signatures, and takes more only from the keys of its rule"
                  .formatted(version.id(), MOST_SIGNATURES))
          .remedy(
              "to name your key there", "image replicate", named.id().name(), "--trust", "FILE");
    }
    return signature;
  }

  /**
   * Returns the version with the signature added, unless it is a duplicate. At the limit of
   * signatures, a signature from a key that the replication rule trusts replaces the newest
   * untrusted signature.
   *
   * @return empty if there is no room
   */
  public Optional<Version> adding(Version version, PublisherSignature signature) {
    List<PublisherSignature> all = new ArrayList<>(version.signatures());
    if (all.stream()
        .anyMatch(
            old ->
                old.signer().equals(signature.signer()) && old.text().equals(signature.text()))) {
      return Optional.of(version);
    }
    if (all.size() >= MOST_SIGNATURES && isOfRule(signature)) {
      version.signatures().stream()
          .filter(old -> !isOfRule(old))
          .reduce((earlier, later) -> later)
          .ifPresent(all::remove);
    }
    all.add(signature);
    return all.size() <= MOST_SIGNATURES
        ? Optional.of(version.withSignatures(all))
        : Optional.empty();
  }

  private boolean isOfRule(PublisherSignature signature) {
    return named.rule().flatMap(rule -> rule.signerOf(signature)).isPresent();
  }
}
