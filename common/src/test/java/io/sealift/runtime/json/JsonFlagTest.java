package io.sealift.runtime.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonFlagTest {
  private record Sample(@JsonFlag boolean force, boolean enabled) {}

  private static Sample read(String json) throws IOException {
    return StrictJson.read(json.replace('\'', '"').getBytes(UTF_8), Sample.class);
  }

  @Test
  void aFlagIsWrittenInItsPlaceAndOnlyIfItIsTrue() {
    assertThat(StrictJson.text(new Sample(true, true)))
        .isEqualTo("{\"force\":true,\"enabled\":true}");
    assertThat(StrictJson.text(new Sample(false, false))).isEqualTo("{\"enabled\":false}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ",'force':false", ",'force':null"})
  void anAbsentFlagIsFalse(String flag) throws IOException {
    assertThat(read("{'enabled':true" + flag + "}")).isEqualTo(new Sample(false, true));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"{'force':true}", "{'enabled':true,'force':'true'}", "{'enabled':true,'force':1}"})
  void aMissingBooleanOrAFlagOfAnotherTypeIsRefused(String json) {
    assertThatIOException().isThrownBy(() -> read(json));
  }
}
