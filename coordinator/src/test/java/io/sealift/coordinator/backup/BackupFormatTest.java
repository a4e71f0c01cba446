package io.sealift.coordinator.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.protocol.JsonMessageCodec;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The records that a restore writes. Only snapshots had other fields in the older format. */
class BackupFormatTest {
  private static final JsonMessageCodec<Entity> ENTITIES = JsonMessageCodec.of(Entity.class);
  private static final Headers HEADERS = new RecordHeaders().add("generation", new byte[] {'7'});
  private static final String TARGET = "target/j-1/south-1";

  @TempDir private Path work;

  private record Entry(String key, @Nullable String value) {}

  private static Entry golden(String key, String name) throws IOException {
    return new Entry(key, Files.readString(Path.of("src/test/resources/golden", name + ".json")));
  }

  private static Entry current(String key, String name) throws IOException {
    return golden(key, "journal/" + name + ".v1");
  }

  private static Entry olderSnapshot() throws IOException {
    return golden("snapshot/s-2", "backup/older-snapshot");
  }

  private static Entry availableImage() throws IOException {
    Entry failed = current("image/m-2", "image");
    return new Entry(
        failed.key(), String.valueOf(failed.value()).replace("CREATE_FAILED", "AVAILABLE"));
  }

  private static Entity entity(Entry entry) throws Exception {
    return ENTITIES.decode(String.valueOf(entry.value()).getBytes(UTF_8));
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
    JournalRestore.Result result =
        JournalRestore.copy(
            file,
            JournalRestore.check(file),
            record -> {
              assertThat(record.headers()).isEqualTo(HEADERS);
              byte[] value = record.value();
              written.add(new Entry(record.key(), value == null ? null : new String(value, UTF_8)));
            });
    assertThat(result.records()).isEqualTo(written.size());
    return written;
  }

  @Test
  void aCurrentBackupIsNotChanged() throws Exception {
    Entry[] entries = {
      availableImage(),
      current("snapshot/s-2", "snapshot"),
      current("segment/s-2/1", "segment"),
      current(TARGET, "target-creating"),
      new Entry("segment/s-2/1", null)
    };

    assertThat(restored(entries)).containsExactly(entries);
    assertThat(JournalRestore.check(backup(entries)).isOlder()).isFalse();
  }

  @Test
  void olderSnapshotsAndTheirImagesAreLostUntilARebuild() throws Exception {
    // After compaction, an image can come before the record that shows the format.
    List<Entry> written = restored(availableImage(), olderSnapshot());

    assertThat(entity(written.get(0)))
        .isEqualTo(((Image) entity(availableImage())).with(Image.Status.LOST));
    Snapshot snapshot = (Snapshot) entity(written.get(1));
    assertThat(snapshot.status()).isEqualTo(Snapshot.Status.LOST);
    assertThat(snapshot.committed()).isEqualTo(Optional.empty());
    assertThat(snapshot)
        .usingRecursiveComparison()
        .ignoringFields("status", "committed", "transferredBytes")
        .isEqualTo(entity(current("snapshot/s-2", "snapshot")));
  }

  @Test
  void olderSegmentsAreLeftOutAndAllOtherRecordsAreKept() throws Exception {
    Entry account = current("account/acme", "account");
    Entry failed = current("image/m-2", "image");
    Entry deleted = new Entry("snapshot/s-2", null);

    List<Entry> written =
        restored(
            current("segment/s-2/1", "segment"),
            olderSnapshot(),
            account,
            failed,
            new Entry("segment/s-2/1", null),
            deleted);

    assertThat(written.subList(1, written.size())).containsExactly(account, failed, deleted);
  }

  @Test
  void anOlderBackupWithAnUnfinishedJobIsRefused() throws Exception {
    Path file = backup(current(TARGET, "target-paused"), olderSnapshot());

    assertThatThrownBy(() -> JournalRestore.check(file))
        .hasMessageEndingWith(
            "backup: has an older format, and job j-1 is not finished: finish or cancel all jobs"
                + " with the older build, then back up again");
  }

  @Test
  void onlyTheLastRecordOfATargetCounts() throws Exception {
    Entry open = current(TARGET, "target-creating");

    assertThat(restored(olderSnapshot(), open, current(TARGET, "target-available"))).hasSize(3);
    assertThat(restored(olderSnapshot(), open, new Entry(TARGET, null))).hasSize(3);
  }

  /** A user cannot cancel a deletion, and it never ends in a region without agents. */
  @Test
  void anUnfinishedDeletionIsCarriedOver() throws Exception {
    Entry garbage = current("garbage/s-1", "garbage");
    Entry task = current("task/t-1", "task-delete");

    assertThat(restored(olderSnapshot(), garbage, task)).endsWith(garbage, task);
  }

  @Test
  void aRecordThatThisVersionCannotReadIsRefused() throws Exception {
    Path file = backup(new Entry("planet/p-1", "{\"version\":2,\"type\":\"planet\"}"));

    assertThatThrownBy(() -> JournalRestore.check(file))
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

    assertThatThrownBy(() -> JournalRestore.check(file))
        .hasMessageContaining("cannot read record image/m-1");
  }

  @Test
  void aDirectoryIsRefusedByItsName() {
    assertThatThrownBy(() -> JournalRestore.check(work))
        .hasMessage("%s: is a directory, not a journal backup", work);
  }

  @Test
  void aDamagedRecordIsNotBlamedOnTheVersion() throws Exception {
    Path file = backup(olderSnapshot());
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] = 0;
    Files.write(file, bytes);

    assertThatThrownBy(() -> JournalRestore.check(file))
        .hasMessageContaining("is incomplete or damaged");
  }
}
