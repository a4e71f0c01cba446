package io.sealift.runtime.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.model.release.NewerReleaseException;
import io.sealift.model.release.ProgramRelease;
import io.sealift.protocol.message.TargetDirective;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ForwardCompatibleJsonTest {
  private static byte[] json(String text) {
    return text.replace('\'', '"').getBytes(UTF_8);
  }

  @ParameterizedTest
  @ValueSource(strings = {"'next':1", "'needsRelease':'0.1.0'", "'next':{'needsRelease':'99.0.0'}"})
  void otherFieldsAreIgnored(String field) throws IOException {
    assertThat(
            ForwardCompatibleJson.read(
                json("{'state':'RUN'," + field + "}"), TargetDirective.class))
        .isEqualTo(TargetDirective.RUN);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"{'state':'RUN','next':1}", "{'state':'NEXT'}", "{'needsRelease':'call us'}"})
  void aRefusalRepeatsNoWordsOfThePeer(String text) {
    assertThatThrownBy(() -> ForwardCompatibleJson.readStrict(json(text), TargetDirective.class))
        .isInstanceOf(NewerReleaseException.class)
        .hasMessage("needs a newer Sealift than " + ProgramRelease.CURRENT.version());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "null", "{}", "{'state':7}", "{'state':'RU", "['needsRelease']"})
  void damageIsNoNewerRelease(String text) {
    assertThatThrownBy(() -> ForwardCompatibleJson.read(json(text), TargetDirective.class))
        .isInstanceOf(IOException.class)
        .isNotInstanceOf(NewerReleaseException.class);
  }
}
