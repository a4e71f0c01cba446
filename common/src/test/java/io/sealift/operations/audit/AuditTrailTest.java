package io.sealift.operations.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.protocol.audit.AuditEntry;
import io.sealift.protocol.audit.AuditEntry.Outcome;
import io.sealift.protocol.audit.AuditEntry.UsedKey;
import io.sealift.protocol.audit.AuditEntry.What;
import io.sealift.protocol.audit.AuditEntry.Who;
import io.sealift.protocol.audit.AuditSearch.Question;
import io.sealift.runtime.config.ByteSize;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.telemetry.MetricNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One record, one line, whatever was in the request. */
class AuditTrailTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");

  private final List<String> lines = new ArrayList<>();
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

  private AuditTrail trail(AuditDestination destination) {
    return new AuditTrail(
        new AuditTrail.Destinations(destination), "coordinator-1", meters, () -> "id-1", () -> NOW);
  }

  private static AuditEntry entry(String resource) {
    return entry(List.of(resource), Outcome.DENIED);
  }

  private static AuditEntry entry(List<String> resources, Outcome outcome) {
    return new AuditEntry(
        new Who(
            Optional.of("acme"),
            Optional.of("OPERATOR"),
            Optional.of("ak-1"),
            Optional.of("10.0.0.7")),
        new What(
            "ecs:CopyImage",
            Optional.empty(),
            false,
            Optional.empty(),
            Optional.of("REQUEST"),
            Optional.of("4bf92f3577b34da6a3ce929d0e0e4736"),
            Optional.of("j-1"),
            Optional.empty(),
            resources,
            List.of("south"),
            Optional.empty()),
        List.of(new UsedKey("key-1", Optional.of("south"))),
        outcome,
        Optional.of("Forbidden"),
        Optional.empty());
  }

  @Test
  void aRecordSaysWhoDidWhatWithWhichKeyAndWhatCameOfIt() {
    trail(lines::add).record(entry("m-1"));

    assertThat(lines)
        .containsExactly(
            "{\"time\":\"2026-03-01T12:00:00Z\",\"id\":\"id-1\",\"recordedBy\":\"coordinator-1\","
                + "\"who\":{\"account\":\"acme\",\"role\":\"OPERATOR\",\"accessKeyId\":\"ak-1\","
                + "\"address\":\"10.0.0.7\"},\"what\":{\"action\":\"ecs:CopyImage\","
                + "\"requestId\":\"REQUEST\","
                + "\"traceId\":\"4bf92f3577b34da6a3ce929d0e0e4736\",\"jobId\":\"j-1\",\"resources\":[\"m-1\"],"
                + "\"regions\":[\"south\"]},\"keys\":[{\"keyId\":\"key-1\",\"region\":\"south\"}],"
                + "\"outcome\":\"DENIED\",\"code\":\"Forbidden\"}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "line\nbreak\r\n",
        "\u001b[2Jcleared",
        "\u009b31mred",
        "\u2028separated\u2029",
        "\u202ereversed",
        "\u007fdeleted\u0000",
        "quote\"and\\slash"
      })
  void noTextBreaksOutOfItsLine(String hostile) throws IOException {
    trail(lines::add).record(entry(hostile));

    String line = lines.get(0);
    assertThat(line).matches("[\\x20-\\x7e]+");
    JsonNode read = StrictJson.mapper().readTree(line);
    assertThat(read.path("what").path("resources").path(0).asText()).isEqualTo(hostile);
  }

  @Test
  void aRecordThatIsNotWrittenIsCountedAndNobodyIsStopped() {
    AuditTrail trail =
        trail(line -> {
          throw new IOException("No space left on device");
        });

    trail.record(entry("m-1"));
    trail.record(entry("m-2"));

    assertThat(meters.counter(MetricNames.AUDIT_FAILURES).count()).isEqualTo(2);
  }

  @Test
  void recordsGoIntoTheFileOfTheSettings(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("audit.jsonl");
    try (AuditTrail trail =
        AuditTrail.open(
            new AuditSettings(
                Optional.of(file),
                AuditSettings.IN_LOG.size(),
                AuditSettings.IN_LOG.maxRotatedFiles()),
            "agent-1",
            meters,
            SystemRuntime.INSTANCE)) {
      trail.record(entry("m-1"));
    }

    assertThat(Files.readAllLines(AuditSettings.files(file).get(1)))
        .singleElement()
        .asString()
        .contains("\"m-1\"");
  }

  @Test
  void aRecordWithManyLongIdsHasFourKibibytesAndSaysHowManyItOmits() throws IOException {
    List<String> hostile = IntStream.range(0, 200).mapToObj(i -> i + "\u202e".repeat(120)).toList();

    trail(lines::add).record(entry(hostile, Outcome.FAILED));

    JsonNode read = StrictJson.mapper().readTree(lines.get(0));
    int named = read.at("/what/resources").size();
    assertThat(lines.get(0).length()).isLessThanOrEqualTo(AuditTrail.MAX_LINE_BYTES);
    assertThat(named).isPositive();
    assertThat(read.at("/what/omitted").asInt()).isEqualTo(200 - named);
  }

  @ParameterizedTest
  @EnumSource(Outcome.class)
  void noAccountPushesAnEarlierActionOutOfTheLog(Outcome flood, @TempDir Path directory)
      throws IOException {
    AuditSettings small =
        new AuditSettings(Optional.of(directory.resolve("audit.jsonl")), ByteSize.parse("1MiB"), 1);
    List<String> many = IntStream.range(0, 50).mapToObj(i -> "m-" + i).toList();

    try (AuditTrail trail =
        AuditTrail.open(small, "coordinator-1", meters, SystemRuntime.INSTANCE)) {
      trail.record(entry(List.of("stolen"), Outcome.ACCEPTED));
      trail.record(entry(List.of("tried"), Outcome.DENIED));
      for (int i = 0; i < 5_000; i++) {
        trail.record(entry(many, flood));
      }
    }

    AuditReader reader = AuditReader.of(small).orElseThrow();
    assertThat(reader.find(question("stolen")).records()).hasSize(1);
    assertThat(reader.find(question("tried")).records()).hasSize(1);
    assertThat(reader.find(question("\"count\":")).records()).hasSize(1);
  }

  private static Question question(String text) {
    return new Question(
        Optional.empty(), Optional.of(text), Optional.empty(), Optional.empty(), Optional.empty());
  }

  @Test
  void aRoleIsToldWhichSettingNamesAFileThatCannotBeWritten(@TempDir Path directory)
      throws IOException {
    Path file = Files.writeString(directory.resolve("plain"), "").resolve("audit.jsonl");
    AuditSettings settings = new AuditSettings(Optional.of(file), ByteSize.parse("1MiB"), 1);

    assertThatThrownBy(() -> AuditTrail.open(settings, "a", meters, SystemRuntime.INSTANCE))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith("log.audit-file: cannot write ");
  }
}
