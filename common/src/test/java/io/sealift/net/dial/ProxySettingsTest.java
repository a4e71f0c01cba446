package io.sealift.net.dial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The choice of a proxy. */
class ProxySettingsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          https://a.example       | ''                  | true
          http://a.example        | ''                  | false
          https://localhost:8080  | ''                  | false
          https://127.0.0.2       | ''                  | false
          https://[::1]           | ''                  | false
          https://a.example       | *                   | false
          https://a.example       | b, EXAMPLE          | false
          https://a.example       | .example            | false
          https://a.example       | *.example           | false
          https://a.example       | ample               | true
          https://a.example       | a.example:443       | false
          https://a.example       | a.example:8443      | true
          https://10.1.2.3        | 10.0.0.0/8          | false
          https://11.1.2.3        | 10.0.0.0/8,2.3      | true
          https://[fd00::1]       | fd00::/8            | false
          """)
  void noProxyNamesHostsDomainsAndNetworks(URI target, String exempt, boolean isProxied)
      throws IOException {
    ProxySettings proxies =
        new ProxySettings(Map.of("https_proxy", "me:secret@proxy:3128", "NO_PROXY", exempt));

    assertThat(proxies.describeRoute(target))
        .isEqualTo(isProxied ? " through the proxy proxy:3128" : "");
  }

  @ParameterizedTest
  @ValueSource(strings = {"socks5://me:secret@proxy", "http://me:secret@pro xy"})
  void aMalformedProxyIsRefusedWithoutItsPassword(String value) {
    assertThatThrownBy(() ->
            new ProxySettings(Map.of("HTTPS_PROXY", value))
                .proxyFor(URI.create("https://a.example")))
        .hasMessageStartingWith("HTTPS_PROXY: must be")
        .hasMessageNotContaining("secret");
  }

  @Test
  void allProxyCountsOnlyForAnHttpProxy() throws IOException {
    URI target = URI.create("https://north.example");

    assertThat(new ProxySettings(Map.of("all_proxy", "http://p:1")).proxyFor(target)).isPresent();
    assertThat(new ProxySettings(Map.of("ALL_PROXY", "socks5://p:1")).proxyFor(target)).isEmpty();
  }
}
