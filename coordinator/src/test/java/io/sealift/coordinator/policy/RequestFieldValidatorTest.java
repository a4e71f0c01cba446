package io.sealift.coordinator.policy;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.TextSanitizer;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fields of requests over REST and from Kafka. */
class RequestFieldValidatorTest {
  @ParameterizedTest
  @ValueSource(strings = {"web\n1", "web\u009b31m", "web\u202egnp", "web\u200b"})
  void noTextSteersATerminalOrAPage(String hostile) {
    assertThatThrownBy(() -> RequestFieldValidator.description("description", Optional.of(hostile)))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("description: " + TextSanitizer.UNSAFE_TEXT_MESSAGE);
    assertThatThrownBy(() -> RequestFieldValidator.newTags("tags", Map.of(hostile, "1")))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("tags key: " + TextSanitizer.UNSAFE_TEXT_MESSAGE);
    assertThatThrownBy(() -> RequestFieldValidator.newTags("tags", Map.of("k", hostile)))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("tags value: " + TextSanitizer.UNSAFE_TEXT_MESSAGE);
    assertThatThrownBy(() -> RequestFieldValidator.name("name", hostile))
        .isInstanceOf(RefusedException.class);
  }

  @Test
  void textOfAllLanguagesIsTaken() {
    RequestFieldValidator.newTags("tags", Map.of("部署", "本番", "Größe", "groß 👍"));
  }
}
