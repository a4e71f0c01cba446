package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.client.ClientSettings;
import io.sealift.net.dial.ServerCertificateProbe;
import io.sealift.protocol.message.Endpoint;
import io.sealift.security.authority.CertificateAuthority;
import io.sealift.security.tls.Pem;
import io.sealift.security.tls.TlsCertificate;
import io.sealift.system.harness.JoinedSites;
import io.sealift.system.harness.Role;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A head office whose API has the files of certbot, which are missing at first, as after a restore.
 */
class PublicCertificateIT {
  private static final String HOST = "127.0.0.1";
  private static final Duration VALID = Duration.ofDays(90);
  private final TlsCertificate world = CertificateAuthority.create("world", Instant.now(), VALID);
  @TempDir Path work;

  @Test
  void browsersGetThePublicCertificateWhileLoginsAndJoinsKeepWorking() throws Exception {
    try (JoinedSites sites = new JoinedSites(work, HOST, "365d")) {
      String init = "server init --region north --host " + HOST;
      Path live = work.resolve("live.pem");
      sites.run(
          sites.on(
              JoinedSites.SERVER,
              "%s --set coordinator.tls-certificate=%s --set coordinator.tls-key=%s"
                  .formatted(init, live, live)));
      sites.run(sites.on(JoinedSites.SERVER, init));
      sites.start(Role.KAFKA, Role.COORDINATOR);
      assertThat(sites.terminal().runHere("status", "--json").out())
          .contains("CERTIFICATE_UNUSABLE", "live.pem: there is no such file");

      URI api = sites.login().endpoint();
      String login =
          sites.run("account", "key-create", "administrator", "--allow=all").path("login").asText();
      renew(live, api);
      renew(live, api);
      Terminal.runHere(Map.of(ClientSettings.LOGIN, login), "", "region", "list").succeeded();
      Map<String, String> host = Map.of("HOME", work.resolve("host").toString());
      Terminal.runHere(host, login, "login").succeeded();
      Terminal.runHere(host, "", "region", "list").succeeded();

      assertThat(sites.terminal().runHere("status", "--json").out())
          .contains("north")
          .doesNotContain("CERTIFICATE_");
      sites.join("south");
      sites.run("join", api.toString(), "--dir", sites.directory("south").toString());
      Map<String, String> runner = new HashMap<>(sites.login().variables());
      runner.remove(ClientSettings.AUTHORITIES);
      runner.put(
          "SSL_CERT_FILE",
          Files.writeString(work.resolve("world.pem"), Pem.of(world.chain())).toString());
      try (SealiftProcess list =
          SealiftProcess.startUnder(List.of(), work, runner, List.of("region", "list"))) {
        list.awaitExit();
        assertThat(list.out()).contains("south");
      }
    }
  }

  private void renew(Path link, URI api) throws IOException {
    TlsCertificate next =
        new CertificateAuthority(world).issue("web", List.of(HOST), Instant.now(), VALID);
    Path file =
        Files.writeString(
            work.resolve(next.sha256()),
            Pem.of(next.key()) + Pem.of(next.chain()) + Pem.of(world.chain()));
    Files.deleteIfExists(link);
    Files.createSymbolicLink(link, file);
    Endpoint address = new Endpoint("127.0.0.1", api.getPort());
    Duration limit = Duration.ofMinutes(1);
    Awaitility.await()
        .atMost(limit)
        .pollInterval(Duration.ofSeconds(1))
        .until(() ->
            ServerCertificateProbe.of(address, Optional.empty(), limit).equals(next.certificate()));
  }
}
