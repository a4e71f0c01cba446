package io.sealift.security.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SystemTrustStoreTest {
  private static final String NAME = "files.example";
  private static final String DEBIAN = "etc/ssl/certs/ca-certificates.crt";
  private final TlsCertificate company = TlsPort.authority("company");
  private final TlsCertificate shown = TlsPort.issue(company, NAME);
  private final TlsPort port =
      TlsPort.showing(new ApiCertificateSelector(() -> shown, () -> shown));
  private final String pem = Pem.of(company.chain());
  private final String other = Pem.of(TlsPort.authority("other").chain());
  @TempDir Path root;

  @AfterEach
  void close() {
    port.close();
  }

  private String write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).resolveSibling(""));
    return Files.writeString(root.resolve(name), text).toString();
  }

  private SSLContext machine(Map<String, String> environment) {
    return new SystemTrustStore(environment, root).context();
  }

  private void connect(SSLContext client, String name) throws IOException {
    assertThat(port.shownTo(client.getSocketFactory(), name, "TLSv1.3"))
        .isEqualTo(shown.certificate());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        DEBIAN,
        "etc/pki/tls/certs/ca-bundle.crt",
        "etc/ssl/ca-bundle.pem",
        "etc/ssl/cert.pem",
        "etc/ssl/certs/0123abcd.0"
      })
  void anAuthorityCountsOnlyWhileTheStoreHasIt(String store) throws IOException {
    SSLContext running = machine(Map.of());
    write(
        store,
        "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"
            + other.repeat(600)
            + "# Büro\n"
            + pem);
    connect(running, NAME);
    assertThatThrownBy(() -> connect(running, "wrong.example"))
        .hasMessageContaining("No subject alternative")
        .matches(TlsErrorClassifier::hasWrongName)
        .matches(e -> !TlsErrorClassifier.isUntrusted(e));

    write(store, other);
    write("etc/ssl/certs/forgotten.pem", pem);
    assertThatThrownBy(() -> connect(running, NAME))
        .hasMessageContaining("PKIX")
        .matches(TlsErrorClassifier::isUntrusted)
        .matches(e -> !TlsErrorClassifier.hasWrongName(e));
  }

  @Test
  void theVariablesReplaceTheDistributionsPaths() throws IOException {
    connect(machine(Map.of("SSL_CERT_FILE", write("own/0123abcd.0", pem))), NAME);
    connect(machine(Map.of("SSL_CERT_DIR", "/nowhere:" + root.resolve("own"))), NAME);
    write(DEBIAN, pem);
    SSLContext replaced = machine(Map.of("SSL_CERT_FILE", write("other.pem", other)));
    assertThatThrownBy(() -> connect(replaced, NAME))
        .hasMessageContaining("PKIX")
        .matches(TlsErrorClassifier::isUntrusted)
        .matches(e -> !TlsErrorClassifier.hasWrongName(e));
  }

  @Test
  void aMissingStoreIsNamed() {
    assertThatThrownBy(() -> connect(machine(Map.of()), NAME))
        .hasMessageContaining("install the package ca-certificates");
    assertThatThrownBy(() -> connect(machine(Map.of("SSL_CERT_FILE", "/nowhere")), NAME))
        .hasMessageContaining("SSL_CERT_FILE: /nowhere: there is no such file");
  }

  @Test
  void aLibraryGetsTheStoreOnlyIfItNamesNoAuthority() throws Exception {
    SystemTrustProvider.install();
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init((KeyStore) null);

    assertThat(factory.getTrustManagers()).singleElement().isInstanceOf(ReloadingTrustStore.class);
    assertThat(
            ((X509ExtendedTrustManager) TrustedAuthorities.trustManagers(company.chain())[0])
                .getAcceptedIssuers())
        .containsExactly(company.certificate());
  }
}
