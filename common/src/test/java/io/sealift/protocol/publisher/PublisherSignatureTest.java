package io.sealift.protocol.publisher;

import static io.sealift.testing.Prerequisites.requireSoftware;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.model.AccountId;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.Build;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Signatures and keys as the real {@code ssh-keygen} writes them. */
class PublisherSignatureTest {
  private static final Build BUILD =
      new Build(
          new ImageDigest("sl1-" + "0".repeat(64)),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());
  private static final PublisherStatement WEB =
      new PublisherStatement(new AccountId("acme"), "web", 7, BUILD);
  private static final String KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI" + "A".repeat(43);

  @TempDir Path directory;

  private String shell(String line) throws Exception {
    Process process =
        new ProcessBuilder("sh", "-c", line)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    requireSoftware(process.waitFor() != 127, "ssh-keygen is not installed");
    assertThat(process.exitValue()).as(said).isZero();
    return said;
  }

  private String signed(String type, String namespace) throws Exception {
    Files.write(directory.resolve("text"), PublisherSignature.message(WEB));
    return shell(
        "ssh-keygen -q -N '' -C ci -f key -t %s && ssh-keygen -q -Y sign -f key -n %s <text"
            .formatted(type, namespace));
  }

  @Test
  void theSignedTextIsFrozen() {
    assertThat(WEB.text())
        .isEqualTo(
            "sealift/1/image name=acme/web version=7 digest=%s boot-mode=BIOS architecture=x86_64 platform=others+linux"
                .formatted(BUILD.digest()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"ed25519", "ecdsa -b 256", "ecdsa -b 384", "ecdsa -b 521", "rsa -b 2048"})
  void aSignatureFitsOnlyItsStatementAndNamesItsKey(String type) throws Exception {
    String armored = signed(type, "sealift");

    PublisherSignature signature = PublisherSignature.verify(WEB, armored).orElseThrow();

    assertThat(signature.armored()).isEqualTo(armored.strip());
    assertThat(shell("ssh-keygen -l -f key")).contains(" %s ci ".formatted(signature.signer()));
    assertThat(PublisherKey.parse(Files.readString(directory.resolve("key.pub"))).fingerprint())
        .isEqualTo(signature.signer());
    assertThat(
            PublisherSignature.verify(
                new PublisherStatement(WEB.owner(), "web", 8, BUILD), armored))
        .isEmpty();
  }

  @Test
  void aSignatureOfAGitCommitIsNoneOfAnImage() throws Exception {
    assertThat(PublisherSignature.verify(WEB, signed("ed25519", "git"))).isEmpty();
  }

  @Test
  void aWeakKeyIsRefused() throws Exception {
    String armored = signed("rsa -b 1024", "sealift");

    assertThatThrownBy(() -> PublisherSignature.verify(WEB, armored))
        .hasMessageContaining("2048 to 8192 bits");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ed25519", "ecdsa"})
  void noChangedOrCutSignatureIsAccepted(String type) throws Exception {
    byte[] whole =
        Base64.getDecoder()
            .decode(PublisherSignature.verify(WEB, signed(type, "sealift")).orElseThrow().value());

    for (int i = 0; i < whole.length; i++) {
      byte[] changed = whole.clone();
      changed[i] ^= (byte) (1 << (i % 8));
      assertThat(Stream.of(changed, Arrays.copyOf(whole, i)))
          .as("byte %d", i)
          .allMatch(bytes ->
              PublisherSignature.tryVerify(WEB, Base64.getEncoder().encodeToString(bytes))
                  .isEmpty());
    }
  }

  @Test
  void noValueCanHideASecondStatement() {
    Build hostile =
        new Build(
            BUILD.digest(),
            Optional.of("BIOS architecture=arm64"),
            Optional.empty(),
            Optional.of("x\nversion=1"));

    assertThat(
            new PublisherStatement(WEB.owner(), "web version=1", 7, hostile)
                .text()
                .split("[\\s=]", -1))
        .hasSameSizeAs(WEB.text().split("[\\s=]", -1));
  }

  @Test
  void aKeyIsNamedByItsPrincipalOrItsComment() {
    assertThat(PublisherKey.parse(KEY + " the ssh-key of CI").name()).contains("the ssh-key of CI");
    assertThat(PublisherKey.parse("ci@example.org " + KEY + " laptop").line())
        .isEqualTo(KEY + " ci@example.org");
    assertThat(PublisherKey.parse(KEY).name()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ci valid-before=\"20200101\" ",
        "ci cert-authority ",
        "cert-authority ",
        "from=\"10.0.0.1\" "
      })
  void anOptionIsNotIgnored(String start) {
    assertThatThrownBy(() -> PublisherKey.parse(start + KEY)).hasMessageContaining("has options");
  }

  @Test
  void aSecondKeyInALineIsNotIgnored() {
    assertThatThrownBy(() -> PublisherKey.parse(KEY + " ci" + KEY))
        .hasMessageContaining("two keys");
  }
}
