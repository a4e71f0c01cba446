package io.sealift.coordinator.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.net.kafka.Topics;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The golden file pins the format. It is never edited. */
class JournalBackupFormatTest {
  private static final Path GOLDEN = Path.of("src/test/resources/golden/backup/journal.v1.bin");
  private static final List<ProducerRecord<String, byte @Nullable []>> RECORDS =
      List.of(
          record("job/j-1", "{\"type\":\"job\"}", "7"),
          record("job/j-\u00fc", null, "7"),
          record("engine", "", "8"));

  private static ProducerRecord<String, byte @Nullable []> record(
      String key, @Nullable String value, String generation) {
    ProducerRecord<String, byte @Nullable []> record =
        new ProducerRecord<>(
            Topics.DEFAULT.journal(), 0, key, value == null ? null : value.getBytes(UTF_8));
    record.headers().add("generation", generation.getBytes(UTF_8));
    return record;
  }

  private static byte[] written() throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    JournalBackupWriter writer = new JournalBackupWriter(file);
    for (ProducerRecord<String, byte @Nullable []> record : RECORDS) {
      writer.write(record.key(), record.value(), record.headers());
    }
    assertThat(writer.end()).isEqualTo(RECORDS.size());
    return file.toByteArray();
  }

  private long read(byte[] content) throws IOException {
    return JournalBackupReader.read("backup", new ByteArrayInputStream(content), record -> {});
  }

  @Test
  void recordsAreWrittenAsTheGoldenFileAndReadBackInTheirOrder() throws Exception {
    List<ProducerRecord<String, byte @Nullable []>> found = new ArrayList<>();

    assertThat(written()).isEqualTo(Files.readAllBytes(GOLDEN));
    assertThat(
            JournalBackupReader.read(
                "golden", new ByteArrayInputStream(Files.readAllBytes(GOLDEN)), found::add))
        .isEqualTo(RECORDS.size());
    assertThat(found)
        .usingRecursiveFieldByFieldElementComparatorOnFields("key", "value")
        .isEqualTo(RECORDS);
    assertThat(found).extracting(ProducerRecord::headers).isEqualTo(headers());
  }

  private static List<Object> headers() {
    return RECORDS.stream().<Object>map(ProducerRecord::headers).toList();
  }

  @Test
  void aFileThatIsCutOffAnywhereIsRefused() throws Exception {
    byte[] whole = written();
    for (int length = 0; length < whole.length; length++) {
      byte[] torn = Arrays.copyOf(whole, length);
      assertThatThrownBy(() -> read(torn))
          .as("%d bytes", length)
          .isInstanceOf(IOException.class)
          .hasMessageEndingWith("backup: is incomplete or damaged, use another backup");
    }
    byte[] longer = Arrays.copyOf(whole, whole.length + 1);
    assertThatThrownBy(() -> read(longer)).hasMessageContaining("is incomplete or damaged");
  }

  @Test
  void aFileWithAnAlteredByteIsRefused() throws Exception {
    byte[] whole = written();
    for (int place = 0; place < whole.length; place++) {
      byte[] altered = whole.clone();
      altered[place] ^= 1;
      assertThatThrownBy(() -> read(altered)).as("byte %d", place).isInstanceOf(IOException.class);
    }
  }

  @Test
  void anotherFileAndAnotherVersionAreNamed() throws Exception {
    byte[] newer = written();
    newer[4] = 2;

    assertThatThrownBy(() -> read("no backup at all".getBytes(UTF_8)))
        .hasMessageEndingWith("backup: is not a journal backup");
    assertThatThrownBy(() -> read(newer))
        .hasMessageEndingWith("backup: has version 2, but only 1 is supported");
  }
}
