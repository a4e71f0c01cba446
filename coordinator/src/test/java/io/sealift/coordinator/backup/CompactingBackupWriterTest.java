package io.sealift.coordinator.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.engine.JournalCodec;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.EngineClaim;
import io.sealift.model.EngineGeneration;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.api.Test;

class CompactingBackupWriterTest {
  /** Each record is a generation, a key, and a value unless it is a tombstone. */
  private static List<String> saved(String... records) throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    CompactingBackupWriter writer = new CompactingBackupWriter(new JournalBackupWriter(file));
    for (String record : records) {
      String[] parts = record.split(" ", -1);
      EngineGeneration generation = new EngineGeneration(Long.parseLong(parts[0]));
      byte[] value = parts.length > 2 ? parts[2].getBytes(StandardCharsets.UTF_8) : null;
      writer.write(
          parts[1],
          parts[1].equals(EngineClaim.KEY)
              ? JournalCodec.encode(new EngineClaim(generation, "c", Instant.EPOCH))
              : value,
          new RecordHeaders().add(JournalCodec.GENERATION_HEADER, JournalCodec.encode(generation)));
    }
    writer.end();
    List<String> read = new ArrayList<>();
    JournalBackupReader.read(
        "backup",
        new ByteArrayInputStream(file.toByteArray()),
        record ->
            read.add(
                record.key()
                    + (record.value() == null || record.key().equals(EngineClaim.KEY)
                        ? ""
                        : " " + new String(record.value(), StandardCharsets.UTF_8))));
    return read;
  }

  @Test
  void aHostCannotInflateABackupByRepetition() throws IOException {
    assertThat(
            saved(
                "1 follower/a x",
                "1 hold/b x",
                "1 image/c x",
                "1 hold/b",
                "1 follower/a y",
                "1 " + CommandOutcome.key("d") + " x"))
        .containsExactly("image/c x", "follower/a y");
  }

  @Test
  void aFormerOwnerNeitherRevivesNorDeletesARecord() throws IOException {
    assertThat(
            saved(
                "1 hold/a x",
                "1 hold/b x",
                "2 " + EngineClaim.KEY,
                "2 hold/a",
                "1 hold/a late",
                "1 hold/b"))
        .containsExactly("hold/b x", EngineClaim.KEY);
  }

  @Test
  void onlyLiveRecordsAreSavedInTheOrderOfTheirLastChange() throws IOException {
    assertThat(
            saved("1 job/a x", "1 task/b x", "1 image/c x", "2 task/b", "2 job/a y", "2 image/d"))
        .containsExactly("image/c x", "job/a y");
  }

  @Test
  void aRecordThatHasLeftTheBufferIsStillReplacedOrDeleted() throws IOException {
    List<String> records = new ArrayList<>(List.of("1 job/a x", "1 job/b x"));
    IntStream.range(0, 40).forEach(i -> records.add("1 image/" + i + " " + "x".repeat(500_000)));
    records.addAll(List.of("1 job/a", "1 job/b y", "1 job/c x", "1 job/c"));

    assertThat(saved(records.toArray(String[]::new)))
        .hasSize(44)
        .filteredOn(record -> record.startsWith("job/"))
        .containsExactly("job/a x", "job/b x", "job/a", "job/b y");
  }
}
