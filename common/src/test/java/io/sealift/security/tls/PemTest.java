package io.sealift.security.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.testing.Prerequisites;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PemTest {
  @TempDir Path work;

  @ParameterizedTest
  @ValueSource(strings = {"EC", "RSA", "Ed25519"})
  void aPrivateKeyIsReadBack(String algorithm) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    if (algorithm.equals("RSA")) {
      // Finding primes of the default size takes up to seconds.
      generator.initialize(1024);
    }
    PrivateKey key = generator.generateKeyPair().getPrivate();
    Path file = Files.writeString(work.resolve("tls.key"), Pem.of(key));

    assertThat(Pem.privateKey(file).getEncoded()).isEqualTo(key.getEncoded());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "hello",
        "-----BEGIN EC PRIVATE KEY-----\nMAA=\n-----END EC PRIVATE KEY-----\n",
        "-----BEGIN RSA PRIVATE KEY-----\nMAA=\n-----END RSA PRIVATE KEY-----\n",
        "-----BEGIN PRIVATE KEY-----\n-----END PRIVATE KEY-----\n",
        "-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n",
        "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n"
      })
  void whatIsNoPrivateKeyIsRefusedByNameAndNotQuoted(String text) throws Exception {
    Path file = Files.writeString(work.resolve("tls.key"), text);

    assertThatThrownBy(() -> Pem.privateKey(file))
        .isInstanceOf(IOException.class)
        .hasMessage("%s: has no unencrypted private key", file);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "hello", "-----BEGIN CERTIFICATE-----\nAAAA\n"})
  void whatIsNoCertificateIsRefusedByName(String text) throws Exception {
    Path file = Files.writeString(work.resolve("tls.pem"), text);

    assertThatThrownBy(() -> Pem.certificates(file))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith(file.toString());
  }

  @Test
  void aCertificateIsReadThoughItsKeyStandsBeforeIt() throws Exception {
    TlsCertificate made = Keytool.certificate(work, "one", "-1H");
    Path file =
        Files.writeString(work.resolve("kafka.pem"), Pem.of(made.key()) + Pem.of(made.chain()));

    assertThat(Pem.certificates(file)).isEqualTo(made.chain());
    assertThat(Pem.privateKey(file).getEncoded()).isEqualTo(made.key().getEncoded());
  }

  @ParameterizedTest
  @CsvSource({
    "ecparam -genkey -name prime256v1, EC",
    "ecparam -genkey -name secp384r1, EC",
    "genrsa -traditional 1024, RSA"
  })
  void anOlderKeyFormatIsReadBesideUnknownBlocks(String command, String algorithm)
      throws Exception {
    Prerequisites.requirePrograms("openssl");
    Process openssl = new ProcessBuilder(("openssl " + command).split(" ", -1)).start();
    String key = new String(openssl.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    String other = "-----BEGIN DH PARAMETERS-----\nAAAA\n-----END DH PARAMETERS-----\n";
    Path file = Files.writeString(work.resolve("tls.key"), other + key.replace("\n", "\r\n"));

    assertThat(key).contains("BEGIN %s PRIVATE KEY".formatted(algorithm));
    assertThat(Pem.privateKey(file).getAlgorithm()).isEqualTo(algorithm);
  }

  @Test
  void aMissingFileIsNamed() {
    assertThatThrownBy(() -> Pem.certificates(work.resolve("none.pem")))
        .hasMessage("%s: there is no such file", work.resolve("none.pem"));
  }
}
