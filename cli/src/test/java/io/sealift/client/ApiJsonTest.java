package io.sealift.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.model.RegionId;
import io.sealift.protocol.api.BandwidthCalendar;
import io.sealift.protocol.api.RegionApi.RemovalQuery;
import io.sealift.protocol.api.RegionChange;
import io.sealift.protocol.api.RegionChangeBuilder;
import io.sealift.protocol.api.WeeklyHours;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApiJsonTest {

  private record Part(RegionId region, long bytes) {}

  private static <T> T decode(String json, Class<T> type) throws IOException {
    return ApiJson.decode(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), type);
  }

  @Test
  void equalRecordsEachKeepTheirOwnUnknownFields() throws IOException {
    Part first = decode("{'region':'a','bytes':1,'more':1}", Part.class);
    Part second = decode("{'region':'a','bytes':1,'more':2}", Part.class);

    assertThat(ApiJson.line(List.of(first, second, new Part(first.region(), 1))).replace('"', '\''))
        .isEqualTo(
            "[{'region':'a','bytes':1,'more':1},{'region':'a','bytes':1,'more':2},{'region':'a','bytes':1}]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "{'region':'a'} | bytes is missing",
        "{'region':'a','bytes':null} | bytes is missing",
        "{'region':'a','bytes':'1'} | bytes has another type",
        "{'region':'a','bytes':1.5} | bytes has another type",
        "{'region':'../a','bytes':1} | region is malformed: region id must be",
        "<html> | it is not JSON"
      })
  void aMissingOrWrongValueIsNeverGuessed(String json, String reason) {
    assertThatThrownBy(() -> decode(json, Part.class))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith(reason);
  }

  @Test
  void aFlagIsAbsentUnlessItIsTrue() throws IOException {
    assertThat(decode("{}", RemovalQuery.class).force()).isFalse();
    assertThat(ApiJson.line(new RemovalQuery(false))).isEqualTo("{}");
    assertThat(ApiJson.line(new RemovalQuery(true))).isEqualTo("{\"force\":true}");
  }

  @Test
  void aRequestIsWrittenAsTheCoordinatorReadsIt() throws IOException {
    RegionChange change =
        RegionChangeBuilder.builder()
            .unlimited(true)
            .windows(
                Optional.of(
                    List.of(
                        new BandwidthCalendar.RateWindow(WeeklyHours.parse("sat,sun"), 1L << 40))))
            .build();

    assertThat(StrictJson.mapper().readValue(ApiJson.encode(change), RegionChange.class))
        .isEqualTo(change);
  }
}
