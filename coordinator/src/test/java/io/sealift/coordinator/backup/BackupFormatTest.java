package io.sealift.coordinator.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The backups that this version can restore. */
class BackupFormatTest {
  private static final Headers HEADERS = new RecordHeaders().add("generation", new byte[] {'7'});

  @TempDir private Path work;

  private record Entry(String key, @Nullable String value) {}

  private static Entry golden(String key, String name) throws IOException {
    return new Entry(key, Files.readString(Path.of("src/test/resources/golden", name + ".json")));
  }

  private static Entry current(String key, String name) throws IOException {
    return golden(key, "journal/" + name + ".v1");
  }

  private Path backup(Entry... entries) throws IOException {
    Path file = work.resolve("backup");
    try (OutputStream output = Files.newOutputStream(file)) {
      BackupWriter writer = new BackupWriter(output);
      for (Entry entry : entries) {
        String value = entry.value();
        writer.write(entry.key(), value == null ? null : value.getBytes(UTF_8), HEADERS);
      }
      assertThat(writer.end()).isEqualTo(entries.length);
    }
    return file;
  }

  private List<Entry> restored(Entry... entries) throws IOException {
    Path file = backup(entries);
    List<Entry> written = new ArrayList<>();
    JournalRestore.requireUsable(file);
    BackupReader.read(
        file,
        record -> {
          assertThat(record.headers()).isEqualTo(HEADERS);
          byte[] value = record.value();
          written.add(new Entry(record.key(), value == null ? null : new String(value, UTF_8)));
        });

    return written;
  }

  @Test
  void aRecordThatThisVersionCannotReadIsRefused() throws Exception {
    Path file = backup(new Entry("planet/p-1", "{\"version\":2,\"type\":\"planet\"}"));

    assertThatThrownBy(() -> JournalRestore.requireUsable(file))
        .hasMessageEndingWith(
            "backup: cannot read record planet/p-1 (version: must be 1): restore the file with the"
                + " version of Sealift that wrote the journal");
  }

  /** As after a return from a newer release. Coordinators accept such a journal. */
  @Test
  void anUnreadableRecordThatWasReplacedIsRestored() throws Exception {
    Entry newer = new Entry("planet/p-1", "{\"version\":1,\"type\":\"planet\"}");
    Entry deleted = new Entry(newer.key(), null);

    assertThat(restored(newer, deleted)).containsExactly(newer, deleted);
  }

  @Test
  void aReplacedRecordThatWouldEndEachReplayIsRefused() throws Exception {
    Entry incomplete = new Entry("image/m-1", "{\"version\":1,\"type\":\"image\"}");
    Path file = backup(incomplete, new Entry(incomplete.key(), null));

    assertThatThrownBy(() -> JournalRestore.requireUsable(file))
        .hasMessageContaining("cannot read record image/m-1");
  }

  @Test
  void aDirectoryIsRefusedByItsName() {
    assertThatThrownBy(() -> JournalRestore.requireUsable(work))
        .hasMessage("%s: is a directory, not a journal backup", work);
  }

  @Test
  void aDamagedRecordIsNotBlamedOnTheVersion() throws Exception {
    Path file = backup(current("snapshot/s-2", "snapshot"));
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] = 0;
    Files.write(file, bytes);

    assertThatThrownBy(() -> JournalRestore.requireUsable(file))
        .hasMessageContaining("is incomplete or damaged");
  }
}
