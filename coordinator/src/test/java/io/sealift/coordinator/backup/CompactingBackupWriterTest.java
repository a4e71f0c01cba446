package io.sealift.coordinator.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.engine.JournalCodec;
import io.sealift.coordinator.state.CommandOutcome;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.api.Test;

class CompactingBackupWriterTest {
  /** Each record is a generation, a key, and a value unless it is a tombstone. */
  private static List<String> saved(String... records) throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    CompactingBackupWriter writer = new CompactingBackupWriter(new JournalBackupWriter(file));
    for (String record : records) {
      String[] parts = record.split(" ", -1);
      writer.write(
          parts[1],
          parts.length > 2 ? parts[2].getBytes(StandardCharsets.UTF_8) : null,
          new RecordHeaders()
              .add(JournalCodec.GENERATION_HEADER, parts[0].getBytes(StandardCharsets.UTF_8)));
    }
    writer.end();
    List<String> read = new ArrayList<>();
    JournalBackupReader.read(
        "backup",
        new ByteArrayInputStream(file.toByteArray()),
        record ->
            read.add(
                record.key()
                    + (record.value() == null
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
  void theRecordsOfDifferentOwnersKeepTheirOrder() throws IOException {
    assertThat(saved("1 hold/a x", "2 hold/a", "1 hold/a late"))
        .containsExactly("hold/a x", "hold/a", "hold/a late");
  }
}
