package io.sealift.operations.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.RandomIdSource;
import io.sealift.security.signature.AccessKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Secrets go by their form or their value, and the rest of a log stays readable. */
class SecretRedactorTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://ci:p/w@PLANTED@proxy:3128",
        "https://hooks.example/services/PLANTED",
        "https://s3.example?X-Amz-Signature=PLANTED",
        "Authorization: Bearer PLANTED",
        "X-Vault-Token: PLANTED",
        "password=\"a PLANTED\"",
        "{\"accessKeySecret\":\"PLANTED\"}",
        "AWS_SECRET_ACCESS_KEY=PLANTED",
        "sl1.abcdefgh.PLANTED",
        "slr1-01234567PLANTED",
        "sealift-link1.ak-1.2.PLANTED",
        "hvs.abcdefPLANTED",
        "-----BEGIN PRIVATE KEY-----\nPLANTED\n-----END PRIVATE KEY-----",
        "-----BEGIN EC PRIVATE KEY-----\nPLANTED",
        "wJalrXUtnFEMI/PLANTED/bPxRfiCYEXAMPLEKEY"
      })
  void aSecretIsFoundByItsForm(String text) {
    assertThat(new SecretRedactor().redact("failed with " + text))
        .startsWith("failed with ")
        .doesNotContain("PLANTED");
  }

  @Test
  void anAccessKeyKeepsOnlyItsId() {
    AccessKey key = AccessKey.random(new RandomIdSource());
    assertThat(new SecretRedactor().redact(key.id() + " " + key.secret()))
        .isEqualTo(key.id() + " [hidden]");
  }

  @Test
  void aSecretWithoutAFormIsFoundByItsValue(@TempDir Path work) throws IOException {
    Path file = Files.writeString(work.resolve("s3"), "aws_secret_access_key = apples\n");
    SecretRedactor redaction = new SecretRedactor();
    redaction.register(
        Map.of(
            "s3.credentials-file",
            file,
            "VAULT_TOKEN",
            "lemons",
            "https_proxy",
            "http://ci:grapes@proxy"));
    assertThat(redaction.redact("apples, lemons, grapes"))
        .isEqualTo("[hidden], [hidden], [hidden]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cannot reach https://north.example:8080 in time",
        "keys.password.file = /etc/sealift/key-ring/password",
        "/srv/Images/sealift/regions/north/store/snapshots is full",
        "wrong password: check the file"
      })
  void ordinaryTextStays(String text) {
    assertThat(new SecretRedactor().redact(text)).isEqualTo(text);
  }
}
