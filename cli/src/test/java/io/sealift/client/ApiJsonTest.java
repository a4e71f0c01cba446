package io.sealift.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.BandwidthCalendar;
import io.sealift.protocol.api.ErrorJson;
import io.sealift.protocol.api.ImageApi;
import io.sealift.protocol.api.ImageHoldApi;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.KeyApi;
import io.sealift.protocol.api.OpenEnum;
import io.sealift.protocol.api.RecoveryApi;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.RegionChange;
import io.sealift.protocol.api.RegionChangeBuilder;
import io.sealift.protocol.api.SiteApi;
import io.sealift.protocol.api.TargetJson;
import io.sealift.protocol.api.TransferApi;
import io.sealift.protocol.api.VersionApi;
import io.sealift.protocol.api.WeeklyHours;
import io.sealift.protocol.message.Endpoint;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApiJsonTest {
  private static final List<Class<?>> APIS =
      List.of(
          AccountApi.class,
          ImageApi.class,
          JobApi.class,
          KeyApi.class,
          RecoveryApi.class,
          RegionApi.class,
          SiteApi.class,
          TransferApi.class,
          VersionApi.class,
          ImageHoldApi.class);

  private record Sample(
      OpenEnum<JobState> state,
      Optional<OpenEnum<KeyReference>> key,
      List<OpenEnum<Endpoint>> addresses,
      Map<String, OpenEnum<JobKind>> kinds,
      WeeklyHours hours,
      List<Part> parts) {}

  private record Part(RegionId region, long bytes) {}

  private static <T> T decode(String json, Class<T> type) throws IOException {
    return ApiJson.decode(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), type);
  }

  @Test
  void valuesOfANewerReleaseKeepTheirText() throws IOException {
    Sample sample =
        decode(
            """
            {'state':'ARCHIVING','key':'hsm://7','addresses':['quic://a'],'kinds':{'NEW':'MOVE'},
             'hours':'holidays','parts':[],'more':{'of':[null]}}
            """,
            Sample.class);

    assertThat(sample.state().isAnyOf(JobState.values())).isFalse();
    assertThat(
            List.of(
                sample.state(),
                sample.key().orElseThrow(),
                sample.addresses(),
                sample.kinds(),
                sample.hours().text()))
        .hasToString("[ARCHIVING, hsm://7, [quic://a], {NEW=MOVE}, holidays]");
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
  void aRequestIsWrittenAsTheCoordinatorReadsIt() throws IOException {
    RegionChange change =
        RegionChangeBuilder.builder()
            .unlimited(Optional.of(true))
            .windows(
                Optional.of(
                    List.of(
                        new BandwidthCalendar.RateWindow(WeeklyHours.parse("sat,sun"), 1L << 40))))
            .build();

    assertThat(StrictJson.mapper().readValue(ApiJson.encode(change), RegionChange.class))
        .isEqualTo(change);
  }

  @Test
  void noAnswerHasAClosedEnumOrKeyReference() throws IllegalAccessException {
    Set<Class<?>> types = new HashSet<>();
    collect(ErrorJson.class, types);
    for (Class<?> api : APIS) {
      for (Field route : api.getFields()) {
        collect(((ApiRoute<?, ?>) route.get(null)).responseType(), types);
      }
    }

    assertThat(types)
        .contains(TargetJson.class)
        .doesNotContain(KeyReference.class)
        .noneMatch(Class::isEnum);
  }

  private static void collect(Type type, Set<Class<?>> types) {
    if (type instanceof ParameterizedType container) {
      if (container.getRawType() != OpenEnum.class) {
        Stream.of(container.getActualTypeArguments()).forEach(each -> collect(each, types));
      }
    } else if (type instanceof Class<?> plain
        && types.add(plain)
        && plain.isRecord()
        && plain != WeeklyHours.class) {
      Stream.of(plain.getRecordComponents()).forEach(each -> collect(each.getGenericType(), types));
    }
  }
}
