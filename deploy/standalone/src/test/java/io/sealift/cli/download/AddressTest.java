package io.sealift.cli.download;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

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
}
