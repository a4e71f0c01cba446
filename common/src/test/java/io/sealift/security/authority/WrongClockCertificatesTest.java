package io.sealift.security.authority;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Certificates work after the clock that has dated them is corrected. */
class WrongClockCertificatesTest {
  private static final Instant NOW = Instant.parse("2026-06-01T00:00:00Z");
  private static final Duration YEAR = Duration.ofDays(365);

  @ParameterizedTest
  @ValueSource(strings = {"1970-01-01T00:00:09Z", "2026-12-01T00:00:00Z", "2099-01-01T00:00:00Z"})
  void aClusterThatWasSetUpWithAWrongClockRenewsItself(Instant wrong, @TempDir Path root)
      throws IOException {
    setUp(root, wrong);
    CertificateDirectory corrected = new CertificateDirectory(root, NOW, YEAR);

    corrected.renewAll();

    for (X509Certificate each :
        List.of(corrected.role("a").read(), corrected.authorities().get(0))) {
      assertThatNoException().isThrownBy(() -> each.checkValidity(Date.from(NOW)));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"1970-01-01T00:00:09Z", "2026-12-01T00:00:00Z", "2099-01-01T00:00:00Z"})
  void aRenewalByAWrongClockLeavesAValidCertificate(Instant wrong, @TempDir Path root)
      throws IOException {
    RoleCertificateFiles role = setUp(root, NOW);

    new CertificateDirectory(root, wrong, YEAR).renewAll();

    assertThat(role.read().getNotBefore().toInstant()).isBefore(NOW);
    assertThat(role.expiresAt()).isAfterOrEqualTo(NOW.plus(YEAR));
  }

  private static RoleCertificateFiles setUp(Path root, Instant now) throws IOException {
    CertificateDirectory directory = new CertificateDirectory(root, now, YEAR);
    directory.createAuthority();
    directory.issue("a", Set.of());
    directory.writeAuthorities(List.of("a"));
    return directory.role("a");
  }
}
