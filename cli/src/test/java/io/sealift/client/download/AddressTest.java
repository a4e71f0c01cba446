package io.sealift.client.download;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AddressTest {
  @Test
  void theSecretOfImageServeIsSentButNeverShown() {
    String url = "http://host:9180/%s/1/web.qcow2".formatted("0a".repeat(16));
    String shown = "http://host:9180/SECRET/1/web.qcow2";

    assertThat(Address.parse(url).target()).hasToString(url);
    assertThat(Address.parse(url)).hasToString(shown);
    assertThat(Address.parse("http://other/").redirected(url)).hasToString(shown);
    assertThat(Address.withoutSecrets("--checksum=" + url)).isEqualTo("--checksum=" + shown);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"latest/web.qcow2", "7/web.raw", "sl1-0a/web.raw", "m-abc/web.qcow2.sha256", ""})
  void soIsASecretThatAUserChose(String path) {
    assertThat(Address.parse("http://host/%s/%s".formatted("a9".repeat(32), path)))
        .hasToString("http://host/SECRET/" + path);
  }

  @Test
  void aCommitInTheUrlOfAnotherServerIsShown() {
    String url = "https://host/%s/images/web.qcow2".formatted("a9".repeat(20));

    assertThat(Address.parse(url)).hasToString(url);
  }

  @Test
  void aCreatedSecretIsHiddenInAMistypedUrl() {
    assertThat(Address.parse("http://host/%s/web.qcow2".formatted("0a".repeat(16))))
        .hasToString("http://host/SECRET/web.qcow2");
  }
}
