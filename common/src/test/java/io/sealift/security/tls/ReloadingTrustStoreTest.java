package io.sealift.security.tls;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReloadingTrustStoreTest {
  @Test
  void onlyTheCurrentContentOfTheFileIsTrusted(@TempDir Path work) throws Exception {
    TlsCertificate server = Keytool.certificate(work, "one", "-1H");
    TlsCertificate other = Keytool.certificate(work, "two", "-1H");
    X509Certificate[] chain = {server.certificate()};
    Path file = Files.writeString(work.resolve("ca.pem"), Pem.of(other.chain()));
    ReloadingTrustStore trust = new ReloadingTrustStore(file);
    assertThatThrownBy(() -> trust.checkServerTrusted(chain, "UNKNOWN"))
        .isInstanceOf(CertificateException.class);

    Files.writeString(file, Pem.of(server.chain()));
    trust.checkServerTrusted(chain, "UNKNOWN");

    Files.delete(file);
    assertThatThrownBy(() -> trust.checkServerTrusted(chain, "UNKNOWN"))
        .isInstanceOf(CertificateException.class);
  }
}
