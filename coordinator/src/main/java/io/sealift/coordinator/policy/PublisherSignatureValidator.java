package io.sealift.coordinator.policy;

import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.publisher.PublisherKey;
import io.sealift.protocol.publisher.PublisherSignature;
import io.sealift.protocol.publisher.PublisherStatement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Verifies publishers' signatures, and limits how many a version stores. Has no side effects. */
public record PublisherSignatureValidator(ImageVersions versions) {
  /**
   * The maximum number of signatures per version. Every site downloads all signatures, so the limit
   * keeps an attacker with a stolen key from flooding the sites.
   */
  static final int MAX_SIGNATURES = 8;

  /**
   * A scoped access key cannot add a signature beyond this number, unless the rule trusts the
   * signer. A stolen key therefore always leaves room for the owner.
   */
  static final int MAX_SIGNATURES_FOR_SCOPED_KEYS = 4;

  private static final int MAX_KEYS = 32;
  private static final String FIELD = "signature";

  /** Parses the SSH public keys that a replication rule trusts, and drops duplicates. */
  public static List<PublisherKey> parseKeys(List<String> lines) {
    if (lines.size() > MAX_KEYS) {
      throw RefusedException.invalid(
          "trust", "must have at most %d keys, not %d".formatted(MAX_KEYS, lines.size()));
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
  public PublisherSignature check(
      PublisherStatement statement, String signatureText, Optional<String> accessKeyId) {
    Optional<PublisherSignature> verified;
    try {
      verified = PublisherSignature.verify(statement, signatureText);
    } catch (IllegalArgumentException e) {
      throw RefusedException.invalid(FIELD, String.valueOf(e.getMessage()));
    }
    PublisherSignature signature =
        verified.orElseThrow(
            () -> new RefusedException(RefusalReason.SIGNATURE_MISMATCH, FIELD, statement.text()));
    Version version = Version.of(versions.state(), versions.id().version(statement.version()));
    boolean isLimited =
        accessKeyId.filter(versions.state().accessKeys()::isScoped).isPresent()
            && !isTrustedByRule(signature);
    int limit =
        isLimited
            ? Math.max(MAX_SIGNATURES_FOR_SCOPED_KEYS, version.signatures().size())
            : MAX_SIGNATURES;
    if (addSignature(version, signature)
        .filter(signed -> signed.signatures().size() <= limit)
        .isEmpty()) {
      throw RefusedException.conflict(
              FIELD,
              "%s has %d signatures, and takes more only from the keys of its rule"
                  .formatted(version.id(), version.signatures().size()))
          .remedy(
              "to name your key there", "image replicate", versions.id().name(), "--trust", "FILE");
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
  public Optional<Version> addSignature(Version version, PublisherSignature signature) {
    List<PublisherSignature> signatures = new ArrayList<>(version.signatures());
    if (signatures.stream()
        .anyMatch(existing ->
            existing.signer().equals(signature.signer())
                && existing.text().equals(signature.text()))) {
      return Optional.of(version);
    }
    if (signatures.size() >= MAX_SIGNATURES && isTrustedByRule(signature)) {
      version.signatures().stream()
          .filter(existing -> !isTrustedByRule(existing))
          .reduce((earlier, later) -> later)
          .ifPresent(signatures::remove);
    }
    signatures.add(signature);
    return signatures.size() <= MAX_SIGNATURES
        ? Optional.of(version.withSignatures(signatures))
        : Optional.empty();
  }

  private boolean isTrustedByRule(PublisherSignature signature) {
    return versions.rule().flatMap(rule -> rule.signerOf(signature)).isPresent();
  }
}
