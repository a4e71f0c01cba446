package io.sealift.net.dial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WebUrlTest {
  private static String credentials(WebUrl url) {
    return url.authorization()
        .map(value ->
            new String(Base64.getDecoder().decode(value.substring("Basic ".length())), UTF_8))
        .orElse("");
  }

  @ParameterizedTest
  @ValueSource(strings = {"private_token=s3", "ref=main&job_token=s3", "apiKey=s3", "password=s3"})
  void aTokenInTheQueryLeavesThisMachineOnlyWithTls(String query) {
    assertThatThrownBy(WebUrl.parse("http://host/a?" + query)::requireConfidentialLogin)
        .hasMessageContaining("must begin with https://")
        .hasMessageNotContaining("s3");
    for (String allowed :
        List.of(
            "https://host/a?" + query, "http://127.0.0.1/a?" + query, "http://host/a?f=token")) {
      assertThat(WebUrl.parse(allowed).requireConfidentialLogin().uri()).hasToString(allowed);
    }
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
              HTTP://file_server:8000/a, http://file_server:8000/a, ''
              http://host:/a, http://host/a, ''
              https:/me:pw@host/a, https://host/a, me:pw
              https://b\u00fccher.example/\u00fc[1]|100%, https://xn--bcher-kva.example/%C3%BC%5B1%5D%7C100%25, ''
              http://127.0.0.1:8000/disk@2.img, http://127.0.0.1:8000/disk@2.img, ''
              https://cdn.example:8443/web@1.2/a?to=me@b, https://cdn.example:8443/web@1.2/a?to=me@b, ''
              https://me:p@ss+100%@[::1]:1/a#part, https://[::1]:1/a, me:p@ss+100%
              https://token@host/a, https://host/a, token:
          """)
  void whatCurlAcceptsIsRead(String text, URI uri, String credentials) {
    WebUrl url = WebUrl.parse(text);

    assertThat(url.uri()).isEqualTo(uri);
    assertThat(credentials(url)).isEqualTo(credentials);
    assertThat(credentials(WebUrl.parse(url.uriWithCredentials().toString())))
        .isEqualTo(credentials);
  }

  @ParameterizedTest
  @ValueSource(strings = {"2024#Winter", "p@ss:w/rd?", "a\\b \u00fc", "100%"})
  void aProxyTakesAnyRawPassword(String password) throws IOException {
    var settings = new ProxySettings(Map.of("HTTPS_PROXY", "me:" + password + "@squid_proxy:3128"));

    HttpProxy proxy = settings.proxyFor(URI.create("https://head_office")).orElseThrow();

    assertThat(proxy).hasToString("squid_proxy:3128");
    assertThat(proxy.authorization())
        .contains(
            "Basic " + Base64.getEncoder().encodeToString(("me:" + password).getBytes(UTF_8)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://me:2024#Winter@host/a",
        "https://j.doe:2024/Winter@host.example/a",
        "https://j.doe:2024?Winter@10.0.0.1/a",
        "https://me:x@2024/Winter@host/a",
        "https://j.doe:Winter/2024@host",
        "https://me:Winter@host:20240000/a",
        "ftp://me:2024/Winter@host"
      })
  void noPartOfAPasswordIsShown(String text) {
    assertThatThrownBy(() -> WebUrl.parse(text))
        .hasNoCause()
        .message()
        .doesNotContain("2024", "Winter");
    assertThat(WebUrl.withoutSecrets("--url=" + text))
        .doesNotContain("Winter", ":2024/", ":2024?", "@2024");
  }
}
