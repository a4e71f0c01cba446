package io.sealift.coordinator.certificate;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.TestRegions;
import io.sealift.model.AccountId;
import io.sealift.model.AgentId;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.KafkaRole;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.protocol.api.CertificateJson;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.runtime.schedule.ManualRuntime;
import io.sealift.security.authority.CertificateAuthority;
import io.sealift.security.tls.CertificateExpiry;
import io.sealift.security.tls.Pem;
import io.sealift.security.tls.TlsCertificate;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterCertificatesTest {
  private static final RegionId SOUTH = new RegionId("south");
  private static final Duration YEAR = Duration.ofDays(365);
  private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";

  private final ClusterStateReplica replica = TestRegions.view(SOUTH);
  private final CertificateAuthoritySettings authoritySettings;
  private final ClusterCertificates certificates;
  private final CertificateAuthority foreign;
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");

  ClusterCertificatesTest(@TempDir Path directory) throws IOException {
    authoritySettings =
        new CertificateAuthoritySettings(directory, YEAR, Optional.empty(), Optional.empty());
    authoritySettings.openDirectory(now).createAuthority();
    foreign = new CertificateAuthority(CertificateAuthority.create("other", now, YEAR));
    certificates =
        new ClusterCertificates(
            Optional.of(authoritySettings),
            KafkaSettings.of("kafka:9092"),
            replica,
            new ManualRuntime(() -> now));
  }

  private X509Certificate issue(CertificateAuthority authority, String name) {
    return authority.issue(name, List.of("a-host"), now, YEAR).certificate();
  }

  private List<X509Certificate> renewals(X509Certificate shown) throws InterruptedException {
    List<X509Certificate> sent = new ArrayList<>();
    certificates.onAgentMessage(
        new AgentMessage.CertificateHeld(new AgentId("south-1"), SOUTH, Pem.of(List.of(shown))));
    certificates.renewAgents(
        authoritySettings,
        message ->
            sent.addAll(
                Pem.certificates(
                    "", ((DirectiveMessage.CertificateRenewed) message).certificate())));
    return sent;
  }

  @Test
  void afterAThirdTheSameKeyAndNamesAreSignedAgain() throws Exception {
    X509Certificate old = issue(authoritySettings.openDirectory(now).authority(), "agent-south");
    now = now.plus(Duration.ofDays(121));
    assertThat(renewals(old)).isEmpty();
    now = now.plus(Duration.ofDays(1));

    X509Certificate renewed = renewals(old).get(0);

    assertThat(CertificateExpiry.of(renewed)).isEqualTo(now.plus(YEAR));
    assertThat(renewed.getPublicKey()).isEqualTo(old.getPublicKey());
    assertThat(TlsCertificate.hostsOf(renewed)).containsExactly("a-host");
  }

  @Test
  void otherRolesAuthoritiesAndRemovedRegionsGetNothing() throws Exception {
    CertificateAuthority authority = authoritySettings.openDirectory(now).authority();
    List<X509Certificate> wrong =
        List.of(
            issue(authority, "admin"),
            issue(authority, "agent-north"),
            issue(foreign, "agent-south"));
    X509Certificate right = issue(authority, "agent-south");
    now = now.plus(Duration.ofDays(200));

    for (X509Certificate shown : wrong) {
      assertThat(renewals(shown)).isEmpty();
    }
    for (Region region :
        List.of(
            Region.configured(SOUTH).removed(),
            new Region(SOUTH, 2, Region.Status.ADDED, Optional.empty()))) {
      replica.apply(region.key(), region);
      assertThat(renewals(right)).isEmpty();
    }
  }

  @Test
  void aProducersCertificateIsValidOnlyForAClient() throws Exception {
    String pem =
        certificates
            .forProducer(
                new KafkaRole.AccountProducer(new AccountId("alice"), Optional.empty()),
                "AK1",
                Optional.empty())
            .certificate();

    assertThat(Pem.certificates("", pem).get(0).getExtendedKeyUsage()).containsExactly(CLIENT_AUTH);
  }

  @Test
  void theWarningBeginsThirtyDaysBeforeTheEnd() throws Exception {
    assertThat(renewals(issue(foreign, "agent-south"))).isEmpty();
    now = now.plus(Duration.ofDays(334));
    assertThat(certificates.list())
        .singleElement()
        .matches(found -> !found.needsUser() && !found.renews());
    now = now.plus(Duration.ofDays(2));
    assertThat(certificates.list()).singleElement().matches(CertificateJson::needsUser);
  }
}
