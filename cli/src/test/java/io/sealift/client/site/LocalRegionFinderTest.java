package io.sealift.client.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.security.authority.CertificateAuthority;
import io.sealift.security.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LocalRegionFinderTest {
  private static List<X509Certificate> authority(Path file) throws IOException {
    return Pem.certificates(
        Files.writeString(
            file,
            Pem.of(CertificateAuthority.create("ca", Instant.now(), Duration.ofDays(1)).chain())));
  }

  @Test
  void onlyAnAgentOfTheSameClusterCounts(@TempDir Path settings) throws IOException {
    List<X509Certificate> own =
        authority(Files.createDirectories(settings.resolve("tls/agent")).resolve("ca.pem"));
    assertThat(LocalRegionFinder.ofAgent(settings, own)).isEmpty();

    Files.writeString(settings.resolve("region-agent.properties"), "agent.region = north");

    assertThat(LocalRegionFinder.ofAgent(settings, own)).contains("north");
    assertThat(LocalRegionFinder.ofAgent(settings, authority(settings.resolve("other.pem"))))
        .isEmpty();
  }
}
