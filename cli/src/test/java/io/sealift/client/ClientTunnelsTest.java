package io.sealift.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.net.dial.DialRoute;
import io.sealift.net.dial.Dialer;
import io.sealift.net.dial.ProxySettings;
import io.sealift.net.http.HttpTarget;
import io.sealift.net.tunnel.TunnelException;
import io.sealift.protocol.message.Endpoint;
import io.sealift.security.authority.CertificateAuthority;
import io.sealift.security.signature.AccessKey;
import java.io.IOException;
import java.net.URI;
import java.security.cert.CertPathBuilderException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

class ClientTunnelsTest {
  private static final String API = "https://127.0.0.1:1";
  private final IOException untrusted = new SSLException(new CertPathBuilderException());

  private static ClientTunnels login(String url, String... authorities) {
    return new ClientTunnels(
        URI.create(url),
        Stream.of(authorities)
            .map(name ->
                CertificateAuthority.create(name, Instant.now(), Duration.ofDays(1)).certificate())
            .toList(),
        ProxySettings.NONE,
        new AccessKey("ak-1", "secret"));
  }

  private static Dialer control(String url, boolean offered) {
    return login(url)
        .agentDialers(
            new Endpoint("north.example", 9102), Optional.empty(), offered, Optional.empty())
        .control();
  }

  @Test
  void onlyAnOfferedTunnelIsTriedAndItComesLast() {
    assertThat(control(API, true).routes())
        .as("the agent's address, loopback, and the tunnel")
        .map(DialRoute::isDirect)
        .containsExactly(true, true, false);
    assertThat(control(API, false).routes()).hasSize(1);
    assertThat(control("http://127.0.0.1:1", true).routes()).allMatch(DialRoute::isDirect);
  }

  @Test
  void theDialersOfOneLoginShareTheirLastRoute() {
    Dialer first = control(API, true);

    assertThat(control(API, true)).isEqualTo(first);
  }

  @Test
  void onlyAForeignCertificateInPlaceOfTheClustersLeadsIntoTheApisTunnel() throws IOException {
    HttpTarget direct = HttpTarget.of(URI.create(API), Optional.empty(), ProxySettings.NONE);
    ClientTunnels pinned = login(API, "sealift-ca-1");

    assertThat(login(API).trySwitchToTunnel(direct, untrusted)).isFalse();
    assertThat(login(API, "sealift-ca-1", "company").trySwitchToTunnel(direct, untrusted))
        .isFalse();
    assertThat(pinned.trySwitchToTunnel(direct, new IOException("refused"))).isFalse();
    assertThatThrownBy(() -> pinned.trySwitchToTunnel(direct, untrusted))
        .isInstanceOf(TunnelException.class);
    assertThat(pinned.apiDialer()).isEmpty();
  }
}
