package io.sealift.security.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TlsErrorClassifierTest {
  private static Optional<String> causedBy(Exception cause) {
    return TlsErrorClassifier.of(new IOException(new CertificateException(cause)));
  }

  @Test
  void datesAndUnreadableFilesAreToldFromWrongAuthorities() {
    assertThat(causedBy(new CertificateExpiredException("May")))
        .contains("has expired (May); renew it, or check the clocks");
    assertThat(causedBy(new CertificateNotYetValidException("May")))
        .contains("is not valid yet (May); check the clocks");
    assertThat(causedBy(new IOException("no ca.pem"))).contains("cannot be checked: no ca.pem");
    assertThat(causedBy(new CertificateException("no path"))).isEmpty();
  }
}
