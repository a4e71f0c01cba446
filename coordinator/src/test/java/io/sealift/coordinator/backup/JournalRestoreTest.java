package io.sealift.coordinator.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.coordinator.engine.BrokerClients;
import io.sealift.coordinator.engine.JournalCodec;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.EngineClaim;
import io.sealift.coordinator.state.Entity;
import io.sealift.model.EngineGeneration;
import io.sealift.model.release.ProgramRelease;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.protocol.api.AccountRole;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The records that a restore writes. */
class JournalRestoreTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final Account.StoredAccessKey NEW_KEY =
      new Account.StoredAccessKey("ak-new", "sealed", true);

  private record Entry(String key, @Nullable String value, long generation) {
    static Entry of(Entity entity, long generation) {
      return new Entry(
          entity.key(),
          new String(JournalCodec.encode(entity), StandardCharsets.UTF_8),
          generation);
    }

    static Entry claim(long generation) {
      return of(new EngineClaim(new EngineGeneration(generation), "c-1", NOW), generation);
    }
  }

  private static JournalRestore backup(Entry... entries) throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    JournalBackupWriter writer = new JournalBackupWriter(file);
    for (Entry entry : entries) {
      String value = entry.value();
      writer.write(
          entry.key(),
          value == null ? null : value.getBytes(StandardCharsets.UTF_8),
          new RecordHeaders()
              .add(
                  JournalCodec.GENERATION_HEADER,
                  JournalCodec.encode(new EngineGeneration(entry.generation()))));
    }
    assertThat(writer.end()).isEqualTo(entries.length);
    return new JournalRestore("backup", () -> new ByteArrayInputStream(file.toByteArray()));
  }

  /** Reads the restored journal as a coordinator does. */
  private static JournalSummary restore(
      JournalRestore backup, long seen, Map<String, Optional<Entity>> state) throws IOException {
    JournalSummary journal = new JournalSummary();
    backup.copy(
        new EngineGeneration(seen),
        NEW_KEY,
        NOW,
        record -> journal.read(record.key(), record.value(), record.headers(), state::put));
    return journal;
  }

  private static Account administrator(Account.StoredAccessKey... keys) {
    return new Account(
        Account.FIRST_ADMINISTRATOR, AccountRole.ADMINISTRATOR, List.of(keys), Instant.EPOCH);
  }

  @Test
  void onlyTheNewKeyWorksAndTheJournalIsMarked() throws Exception {
    Account.StoredAccessKey old = new Account.StoredAccessKey("ak-old", "sealed", true);
    Map<String, Optional<Entity>> state = new HashMap<>();

    JournalSummary journal =
        restore(backup(Entry.claim(7), Entry.of(administrator(old), 7)), 7, state);

    assertThat(state.values())
        .contains(Optional.of(administrator(old.withEnabled(false), NEW_KEY)));
    assertThat(journal.isUnconfirmed()).isTrue();
    assertThat(journal.createdAt()).contains(Instant.EPOCH);
  }

  @Test
  void theGenerationIsAboveEveryOneThatACoordinatorCanHaveSeen() throws Exception {
    long ahead = NOW.getEpochSecond() + 1000;

    assertThat(restore(backup(Entry.claim(7)), 0, new HashMap<>()).generation().number())
        .isGreaterThan(NOW.getEpochSecond());
    assertThat(restore(backup(Entry.claim(7)), ahead, new HashMap<>()).generation().number())
        .isGreaterThan(ahead);
    assertThat(restore(backup(Entry.claim(ahead)), 0, new HashMap<>()).generation().number())
        .isGreaterThan(ahead);
  }

  @Test
  void aLateRecordOfAnOldOwnerDoesNotBecomeValid() throws Exception {
    Entry late = Entry.of(administrator(new Account.StoredAccessKey("ak-late", "sealed", true)), 6);
    Map<String, Optional<Entity>> state = new HashMap<>();

    restore(backup(Entry.claim(7), Entry.of(administrator(), 7), late), 7, state);

    assertThat(state.values()).contains(Optional.of(administrator(NEW_KEY)));
  }

  @Test
  void aRecordThatThisVersionCannotReadIsRefused() {
    assertThatThrownBy(
            () -> backup(new Entry("planet/p-1", "{\"version\":2,\"type\":\"planet\"}", 7)))
        .hasMessage(
            "backup: cannot read record planet/p-1 (needs a newer Sealift than "
                + ProgramRelease.CURRENT.version()
                + "): restore the file with the"
                + " version of Sealift that wrote the journal");
  }

  /** As after a return from a newer release. Coordinators accept such a journal. */
  @Test
  void anUnreadableRecordThatWasReplacedIsRestored() throws Exception {
    Entry newer = new Entry("planet/p-1", "{\"version\":1,\"type\":\"planet\"}", 7);

    assertThat(backup(newer, new Entry(newer.key(), null, 7)).summary().unreadable()).isEmpty();
  }

  @Test
  void aReplacedRecordThatWouldEndEachReplayIsRefused() {
    Entry incomplete = new Entry("image/m-1", "{\"version\":1,\"type\":\"image\"}", 7);

    assertThatThrownBy(() -> backup(incomplete, new Entry(incomplete.key(), null, 7)))
        .hasMessageContaining("cannot read record image/m-1");
  }

  @Test
  void aRestoreThatACoordinatorHasFencedSaysSo() {
    JournalTopicClient journal =
        new JournalTopicClient(
            new BrokerClients(KafkaSettings.of("localhost:1")), SystemRuntime.INSTANCE);

    assertThat(
            journal.toIoException(
                "restore", new KafkaException(new InvalidProducerEpochException("old epoch"))))
        .hasMessageStartingWith("a coordinator is running");
  }
}
