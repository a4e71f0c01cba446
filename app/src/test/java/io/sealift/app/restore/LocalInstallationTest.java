package io.sealift.app.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.app.broker.KafkaAdminOptions;
import io.sealift.security.authority.CertificateDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The steps after a restore. */
class LocalInstallationTest {
  @Test
  void theLoginHasTheAddressAndTheAuthorityOfTheSettings(@TempDir Path tls) throws Exception {
    CertificateDirectory certificates =
        new CertificateDirectory(tls, Instant.now(), Duration.ofDays(1));
    certificates.createAuthority();
    certificates.issue("coordinator", Set.of("north.example"));
    certificates.writeAuthorities(List.of("coordinator"));
    Map<String, String> settings =
        Map.of(
            "SEALIFT_REGIONS",
            "north",
            "SEALIFT_KAFKA_BOOTSTRAP_SERVERS",
            "localhost:1",
            "SEALIFT_COORDINATOR_DATA_DIRECTORY",
            "/data",
            "SEALIFT_COORDINATOR_TLS_CERTIFICATE",
            tls + "/coordinator/tls.pem",
            "SEALIFT_COORDINATOR_TLS_KEY",
            tls + "/coordinator/tls.key",
            "SEALIFT_AUTHORITY_DIRECTORY",
            tls.toString(),
            "SEALIFT_AUTHORITY_JOIN_URL",
            "https://north.example:8080");

    assertThat(
            new LocalInstallation(
                    List.of(), Optional.empty(), List.of(), settings, new KafkaAdminOptions())
                .nextSteps("sealift", true))
        .contains(
            "sealift login https://north.example:8080 --ca %s/coordinator/ca.pem </data/administrator.env"
                .formatted(tls));
  }
}
