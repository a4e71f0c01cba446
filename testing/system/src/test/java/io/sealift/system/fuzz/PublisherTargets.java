package io.sealift.system.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.AccountId;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.publisher.PublisherKey;
import io.sealift.protocol.publisher.PublisherSignature;
import io.sealift.protocol.publisher.PublisherStatement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * The keys and signatures of publishers. The seeds are from {@code ssh-keygen}, one for each type
 * of key.
 */
final class PublisherTargets {
  private static final Path SEEDS = Path.of("src/test/resources/fuzz");
  private static final PublisherStatement SIGNED =
      new PublisherStatement(
          new AccountId("acme"),
          "web",
          7,
          new Build(
              new ImageDigest("sl1-" + "0".repeat(64)),
              Optional.empty(),
              Optional.empty(),
              Optional.empty()));

  private PublisherTargets() {}

  static List<FuzzTarget> all() {
    return List.of(
        FuzzTarget.of(
            "publisher-key",
            () -> lines("publishers.txt").stream().map(Seeds::bytes).toList(),
            PublisherTargets::key,
            IllegalArgumentException.class),
        FuzzTarget.of(
            "publisher-signature",
            () -> lines("signatures.txt").stream().map(Base64.getDecoder()::decode).toList(),
            PublisherTargets::signature,
            IllegalArgumentException.class));
  }

  private static List<String> lines(String file) throws IOException {
    return Files.readAllLines(SEEDS.resolve(file));
  }

  private static PublisherKey key(byte[] input) {
    PublisherKey key = PublisherKey.parse(Seeds.text(input));
    assertThat(PublisherKey.parse(key.line()).fingerprint()).isEqualTo(key.fingerprint());
    return key;
  }

  /** The fuzzer has no private key, so each right signature must be that of a seed's key. */
  private static Optional<PublisherSignature> signature(byte[] input) throws IOException {
    Optional<PublisherSignature> right =
        PublisherSignature.verify(SIGNED, Base64.getEncoder().encodeToString(input));
    if (right.isPresent()) {
      assertThat(lines("publishers.txt"))
          .anyMatch(line -> PublisherKey.parse(line).fingerprint().equals(right.get().signer()));
    }
    return right;
  }
}
