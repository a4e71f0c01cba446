package io.sealift.runtime.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class InterningDeserializerTest {
  record Copy(RegionId region, Optional<RegionId> source, Instant since, Instant until) {}

  private static <T> T read(String text, Class<T> type) throws IOException {
    return StrictJson.mapper().readValue('"' + text + '"', type);
  }

  @Test
  void equalIdsAndTimesAreOneObject() throws IOException {
    String json =
        """
        {"region":"north","source":"north",
         "since":"2026-01-01T00:00:00Z","until":"2026-01-01T00:00:00Z"}
        """;

    Copy copy = StrictJson.mapper().readValue(json, Copy.class);

    assertThat(copy.source()).containsSame(copy.region());
    assertThat(copy.until()).isSameAs(copy.since());
  }

  @Test
  void moreIdsThanPlacesAreNotConfused() throws IOException {
    for (int i = 0; i < 5_000; i++) {
      assertThat(read("m-" + i, ImageId.class).value()).isEqualTo("m-" + i);
    }
  }

  @Test
  void aTextIsCheckedForEachType() throws IOException {
    assertThat(read("north", RegionId.class)).isEqualTo(new RegionId("north"));
    assertThat(read("north", AccountId.class)).isEqualTo(new AccountId("north"));
    assertThatThrownBy(() -> read("north", ImageId.class))
        .isInstanceOf(JsonProcessingException.class);
  }
}
