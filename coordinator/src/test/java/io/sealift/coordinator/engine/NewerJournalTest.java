package io.sealift.coordinator.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.coordinator.state.Entity;
import io.sealift.model.release.ProgramRelease;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.runtime.json.StrictJson;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * A coordinator beside which a newer one decides: it shows what it understands, and does not decide
 * itself, for it would write the records again without what it does not understand.
 */
class NewerJournalTest {
  private final Entity entity = Objects.requireNonNull(TestEntities.all().get("job"));

  private ObjectNode newer() throws Exception {
    return ((ObjectNode) StrictJson.mapper().readTree(JournalCodec.encode(entity)))
        .put("fieldOfTheNextRelease", 1);
  }

  private static byte[] bytes(ObjectNode json) throws Exception {
    return StrictJson.mapper().writeValueAsBytes(json);
  }

  @Test
  void aNewFieldIsPassedOverByWhoShowsAndRefusedByWhoDecides() throws Exception {
    byte[] record = bytes(newer());

    assertThat(JournalCodec.decodeLeniently(record)).contains(entity);
    assertThatExceptionOfType(MessageFormatException.class)
        .isThrownBy(() -> JournalCodec.decode(record))
        .withMessage("needs a newer Sealift than " + ProgramRelease.CURRENT.version());
  }

  @Test
  void anEntityOfANewKindIsNotShown() throws Exception {
    byte[] record = bytes(newer().put("type", "kind-of-the-next-release"));

    assertThat(JournalCodec.decodeLeniently(record)).isEmpty();
    assertThatExceptionOfType(MessageFormatException.class)
        .isThrownBy(() -> JournalCodec.decode(record));
  }

  @Test
  void noNewConstantOrKindEndsTheReadingOfTheJournal() throws Exception {
    for (Entity each : TestEntities.all().values()) {
      String known = new String(JournalCodec.encode(each), StandardCharsets.UTF_8);
      Matcher word =
          Pattern.compile("(?<=:\")(?!UTC|A+\")[A-Z_]{3,}(?=\")|(?<=\"(type|kind)\":\")[a-z-]+")
              .matcher(known);
      while (word.find()) {
        String next = known.substring(0, word.start()) + "NEXT" + known.substring(word.end());
        assertThatCode(() -> JournalCodec.decodeLeniently(next.getBytes(StandardCharsets.UTF_8)))
            .as(next)
            .doesNotThrowAnyException();
      }
    }
  }
}
