package io.sealift.security.tls;

import static io.sealift.testing.Prerequisites.requireSoftware;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ApiCertificateSelectorTest {
  private static final String NAME = "north.example.org";
  private final TlsCertificate cluster = TlsPort.authority("sealift-ca-1");
  private final TlsCertificate own = TlsPort.issue(cluster, NAME, "north.lan", "127.0.0.1");

  private static SSLSocketFactory browser(TlsCertificate authority) throws IOException {
    return TrustedAuthorities.context(authority.chain()).getSocketFactory();
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void eachClientGetsTheCertificateThatItCanCheck(String version) throws IOException {
    TlsCertificate world = TlsPort.authority("world");
    TlsCertificate open = TlsPort.issue(world, "*.example.org");
    var duringRotation =
        List.of(TlsPort.authority("sealift-ca-2").certificate(), cluster.certificate());
    ApiCertificateSelector both = new ApiCertificateSelector(() -> open, () -> own);
    try (TlsPort port = TlsPort.showing(both);
        TlsPort metrics = TlsPort.showing(both.clusterOnly())) {
      assertThat(
              List.of(
                  port.shownTo(browser(world), NAME, version),
                  port.shownTo(new ClusterSocketFactory(world.chain()), NAME, version)))
          .containsOnly(open.certificate());
      assertThat(
              List.of(
                  port.shownTo(new ClusterSocketFactory(duringRotation), NAME, version),
                  port.shownTo(browser(cluster), "north.lan", version),
                  port.shownTo(browser(cluster), "127.0.0.1", version),
                  metrics.shownTo(browser(cluster), NAME, version)))
          .containsOnly(own.certificate());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "genrsa -traditional 2048",
        "ecparam -genkey -name prime256v1",
        "ecparam -genkey -name secp384r1",
        "genpkey -algorithm ed25519"
      })
  void theKeysOfOpenSslAreShown(String command, @TempDir Path work) throws Exception {
    String script =
        "openssl %s >key && openssl req -x509 -key key -subj /CN=a -addext subjectAltName=DNS:%s >pem"
            .formatted(command, NAME);
    int exit = new ProcessBuilder("sh", "-c", script).directory(work.toFile()).start().waitFor();
    requireSoftware(exit != 127, "needs openssl");
    TlsCertificate open =
        new CertificateFiles(work.resolve("pem"), work.resolve("key")).load(Instant.now());
    try (TlsPort port = TlsPort.showing(new ApiCertificateSelector(() -> open, () -> own))) {
      for (String version : List.of("TLSv1.2", "TLSv1.3")) {
        assertThat(port.shownTo(browser(open), NAME, version)).isEqualTo(open.certificate());
        assertThat(port.shownTo(new ClusterSocketFactory(cluster.chain()), NAME, version))
            .isEqualTo(own.certificate());
      }
    }
  }
}
