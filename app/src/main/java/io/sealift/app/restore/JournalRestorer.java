package io.sealift.app.restore;

import io.sealift.app.restore.part.BackupPartRestorer;
import io.sealift.app.restore.part.RestoreContext;
import io.sealift.app.restore.part.VerifiedHeadOfficeBackup;
import io.sealift.client.report.CommandFailure;
import io.sealift.coordinator.access.RegionRemovalMarkers;
import io.sealift.coordinator.account.AccessKeyFile;
import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.backup.HeadOfficeBackupSource;
import io.sealift.coordinator.backup.JournalRestore;
import io.sealift.coordinator.backup.JournalSummary;
import io.sealift.coordinator.backup.JournalTopicClient;
import io.sealift.coordinator.backup.KeyRingBackupBundler;
import io.sealift.coordinator.backup.PublicRecoveryKeyFile;
import io.sealift.coordinator.backup.SecretRecoveryKeyFile;
import io.sealift.coordinator.engine.BrokerClients;
import io.sealift.coordinator.engine.JournalHighWaterMark;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Region;
import io.sealift.model.EngineGeneration;
import io.sealift.model.IdSource;
import io.sealift.model.ReadableTime;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.operations.backup.BackupContents;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.json.ForwardCompatibleJson;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.security.recovery.RecoveryKeys;
import io.sealift.security.signature.AccessKey;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Restores the journal, and the coordinator's secrets that belong to it. */
public record JournalRestorer(
    CoordinatorDataDirectory dataDirectory, short replicas, Connector kafka)
    implements BackupPartRestorer {
  private static final String NAME = HeadOfficeBackupSource.PART;
  private static final String SECRETS = HeadOfficeBackupSource.SECRETS;
  private static final String ADMINISTRATOR = HeadOfficeBackupSource.ADMINISTRATOR;

  /** Connects to Kafka. With {@code replace}, it may first move the broker's files away. */
  public interface Connector {
    Connection open(boolean replace) throws IOException, CommandFailure;
  }

  /** A connection to the journal. Closing stops the broker if the restore has started it. */
  public record Connection(JournalTopicClient journal, Closeable onClose) implements Closeable {
    Connection(KafkaSettings settings, Closeable onClose) {
      this(new JournalTopicClient(new BrokerClients(settings), SystemRuntime.INSTANCE), onClose);
    }

    @Override
    public void close() throws IOException {
      onClose.close();
    }
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public void restore(RestoreContext context)
      throws IOException, InterruptedException, CommandFailure {
    VerifiedHeadOfficeBackup backup = context.backup();
    BackupContents contents = backup.part(NAME);
    // Read the input files first, so that a damaged one fails before Kafka's data is touched.
    EngineGeneration lastSeenGeneration = lastSeenGeneration();
    JournalRestore restore = new JournalRestore(backup.file().toString(), backup::openJournal);
    try (Connection connection = kafka.open(context.replaceJournal())) {
      JournalTopicClient journal = connection.journal();
      Optional<JournalTopicClient.OffsetRange> offsetRange = journal.offsetRange();
      Optional<JournalSummary> existing =
          !context.replaceJournal() && offsetRange.isPresent() && offsetRange.get().first() == 0
              ? Optional.of(journal.summary())
              : Optional.empty();
      boolean isEmpty =
          existing.isPresent() && existing.get().generation().equals(EngineGeneration.NONE);
      if (existing.isPresent()
          && !isEmpty
          && isIntact(offsetRange.orElseThrow(), existing.get(), contents, restore.summary())) {
        if (!existing.get().canDecryptWith(sealer(readSecretKeys()))) {
          replaceSecrets(findBackupWithMatchingSecrets(existing.get(), context), context);
        }
        keepJournal(existing.get(), contents, context);
        return;
      }
      if (journal.hasCoordinators()) {
        throw CommandFailure.refused(
            "a coordinator is running: stop all coordinators, and run this command again");
      }
      // Recreate the topic, unless it is new and empty. An empty topic with the same id as in the
      // backup is not new: its log file was truncated, and accepts no records.
      if (!isEmpty
          || savedOffsetRange(contents).topicId().equals(offsetRange.orElseThrow().topicId())) {
        recreateTopics(journal, restore.summary());
      }
      restoreSecrets(contents, context);
      restoreBackups(context, true);
      // First record that the journal must have a higher generation, which only a complete restore
      // gives it. Coordinators and backups then refuse a half-restored journal.
      JournalHighWaterMark.open(dataDirectory.journalMark())
          .recordGeneration(
              Collections.max(List.of(lastSeenGeneration, restore.summary().generation())).next());
      // Save the administrator's new access key before writing the journal. Otherwise a crash could
      // lose the key, because a rerun skips a journal that is already restored.
      Account.StoredAccessKey key = newAdministratorKey(journal.runtime().ids());
      try {
        restore.writeTo(journal, lastSeenGeneration(), key, context.now());
      } catch (IOException e) {
        throw new IOException(
            "%s; start no coordinator before a restore has succeeded%s"
                .formatted(
                    String.valueOf(e.getMessage()).replaceFirst("\\.$", ""),
                    context.replaceJournal()
                        ? ""
                        : "; if Kafka's files are damaged, add --replace-journal"),
            e);
      }
      context
          .report()
          .changed(
              NAME,
              "restored (backup of %s)".formatted(ReadableTime.withSeconds(backup.createdAt())));
      context.report().markNeedsConfirmation();
    }
  }

  /**
   * Recreates the Kafka topics, with ACLs only for the regions that the coordinator's settings
   * list. Regions added with {@code region add} get ACLs once an administrator confirms the
   * restore; removed regions get none.
   */
  private void recreateTopics(JournalTopicClient journal, JournalSummary saved)
      throws IOException, InterruptedException {
    List<Region> removed = new RegionRemovalMarkers(dataDirectory.removedRegions()).read();
    journal.recreate(
        saved.regions().stream().map(Region::region).toList(),
        saved.regions().stream()
            .filter(region ->
                region.status() == Region.Status.CONFIGURED && !removed.contains(region.removed()))
            .map(Region::region)
            .toList(),
        replicas);
  }

  /**
   * Whether the journal in Kafka needs no restore: it is not older than the backup, and has reached
   * the last engine generation that this coordinator has seen. {@code offsetRange} and {@code
   * existing} describe Kafka's journal; {@code contents} and {@code saved} describe the backup.
   */
  private boolean isIntact(
      JournalTopicClient.OffsetRange offsetRange,
      JournalSummary existing,
      BackupContents contents,
      JournalSummary saved)
      throws IOException, CommandFailure {
    if (!existing.createdAt().equals(saved.createdAt())) {
      throw CommandFailure.refused(
          "Kafka holds another journal than the backup%s; to replace it, stop all coordinators and add --replace-journal"
              .formatted(
                  existing
                      .createdAt()
                      .map(at -> ", begun at " + ReadableTime.withSeconds(at))
                      .orElse("")));
    }
    boolean isTruncated =
        savedOffsetRange(contents).topicId().equals(offsetRange.topicId())
            && offsetRange.end() < savedOffsetRange(contents).end();
    return !isTruncated
        && existing.generation().compareTo(lastSeenGeneration()) >= 0
        && existing.generation().compareTo(saved.generation()) >= 0;
  }

  private void keepJournal(JournalSummary existing, BackupContents contents, RestoreContext context)
      throws IOException {
    restoreBackups(context, false);
    // Restore secrets.key only if it has no keys: merging would bring back keys removed on purpose.
    if (readSecretKeys().isEmpty()) {
      restoreSecrets(contents, context);
    }
    if (!Files.exists(dataDirectory.administratorFile())) {
      restoreAdministrator(contents, context);
    }
    context
        .report()
        .unchanged(NAME, "is intact and was kept; --replace-journal goes back to the backup");
    if (existing.isUnconfirmed()) {
      context.report().markNeedsConfirmation();
    }
  }

  /**
   * Finds a backup whose {@code secrets.key} can decrypt the journal's secrets, and returns its
   * journal part. Tries the newest backup first, then the backup that the user chose.
   */
  private BackupContents findBackupWithMatchingSecrets(
      JournalSummary journal, RestoreContext context) throws IOException, CommandFailure {
    for (VerifiedHeadOfficeBackup backup : List.of(context.newest(NAME), context.backup())) {
      if (journal.canDecryptWith(
          sealer(HeadOfficeBackupSource.keysIn(backup.part(NAME).text(SECRETS))))) {
        return backup.part(NAME);
      }
    }
    throw CommandFailure.refused(
        "the backup lacks the journal's secrets.key: copy it from another coordinator, or add"
            + " --replace-journal");
  }

  /**
   * Puts the backup's keys at the start of {@code secrets.key}, whose keys encrypt the secrets in
   * the journal. Needed if a coordinator lost its data directory and generated new keys, which
   * cannot decrypt those secrets. The new keys stay at the end of the file.
   */
  private void replaceSecrets(BackupContents contents, RestoreContext context) throws IOException {
    Directories.createMissingPrivate(dataDirectory.directory());
    // Restore the administrator's access key first, because a repeated restore skips this method
    // once secrets.key is correct.
    restoreAdministrator(contents, context);
    List<String> mergedKeys =
        Stream.concat(
                HeadOfficeBackupSource.keysIn(contents.text(SECRETS)).stream(),
                readSecretKeys().stream())
            .distinct()
            .toList();
    AtomicFile.writePrivate(dataDirectory.secretsFile(), String.join("\n", mergedKeys) + "\n");
    context.report().changed(NAME, "restored " + dataDirectory.secretsFile());
  }

  private void restoreAdministrator(BackupContents contents, RestoreContext context)
      throws IOException {
    if (contents.files().containsKey(ADMINISTRATOR)) {
      AtomicFile.writePrivate(dataDirectory.administratorFile(), contents.text(ADMINISTRATOR));
      context.report().changed(NAME, "restored " + dataDirectory.administratorFile());
    }
  }

  private SecretSealer sealer(List<String> lines) throws IOException {
    return SecretSealer.of(dataDirectory.secretsFile(), lines);
  }

  private EngineGeneration lastSeenGeneration() throws IOException {
    return JournalHighWaterMark.open(dataDirectory.journalMark()).newest();
  }

  /**
   * Returns the valid keys in the coordinator's {@code secrets.key}; none if the file is missing.
   */
  private List<String> readSecretKeys() throws IOException {
    return Files.exists(dataDirectory.secretsFile())
        ? HeadOfficeBackupSource.keysIn(
            Files.readString(dataDirectory.secretsFile(), StandardCharsets.ISO_8859_1))
        : List.of();
  }

  /**
   * Appends the backup's keys to {@code secrets.key}, whose first key encrypts new secrets in the
   * journal. That key must stay first, because other coordinators may have no other key to decrypt
   * with.
   */
  private void restoreSecrets(BackupContents contents, RestoreContext context) throws IOException {
    List<String> existingKeys = readSecretKeys();
    List<String> mergedKeys =
        Stream.concat(
                existingKeys.stream(),
                HeadOfficeBackupSource.keysIn(contents.text(SECRETS)).stream())
            .distinct()
            .toList();
    if (!mergedKeys.equals(existingKeys)) {
      Directories.createMissingPrivate(dataDirectory.directory());
      AtomicFile.writePrivate(dataDirectory.secretsFile(), String.join("\n", mergedKeys) + "\n");
      context
          .report()
          .changed(
              NAME,
              existingKeys.isEmpty()
                  ? "restored " + dataDirectory.secretsFile()
                  : "added the saved keys to %s; copy this file to all other coordinators"
                      .formatted(dataDirectory.secretsFile()));
    }
  }

  private Account.StoredAccessKey newAdministratorKey(IdSource ids) throws IOException {
    AccessKey key = AccessKey.random(ids, Account.FIRST_ADMINISTRATOR.value());
    String sealed = SecretSealer.open(dataDirectory.secretsFile()).seal(key.id(), key.secret());
    AtomicFile.writePrivate(dataDirectory.administratorFile(), AccessKeyFile.format(key));
    return new Account.StoredAccessKey(key.id(), sealed, true);
  }

  private static JournalTopicClient.OffsetRange savedOffsetRange(BackupContents contents)
      throws IOException {
    return ForwardCompatibleJson.read(
        contents.bytes(HeadOfficeBackupSource.EXTENT), JournalTopicClient.OffsetRange.class);
  }

  /**
   * Restores the public recovery key and the backups of the key rings.
   *
   * <p>This machine's existing recovery key is kept in two cases. Either it has superseded the
   * backup's key; going back would be unsafe, because the old key may have been replaced after a
   * theft. Or the two keys are unrelated, and {@code replacesJournal} is false.
   */
  private void restoreBackups(RestoreContext context, boolean replacesJournal) throws IOException {
    PublicRecoveryKeyFile saved = context.backup().recovery();
    if (existingRecoveryKeys()
        .filter(existingKeys ->
            (!replacesJournal && !saved.keys().includes(existingKeys.current().fingerprint()))
                || existingKeys.includes(saved.keys().current().fingerprint()))
        .isEmpty()) {
      saved.withCheckedAt(Optional.of(context.now())).write(dataDirectory);
      new SecretRecoveryKeyFile(dataDirectory).deleteUnlessCurrent();
      context.report().changed(NAME, "restored " + dataDirectory.recoveryFile());
    }
    KeyRingBackupBundler.restore(context.backup().parts(), dataDirectory, context.now());
  }

  private Optional<RecoveryKeys> existingRecoveryKeys() {
    try {
      return PublicRecoveryKeyFile.read(dataDirectory).map(PublicRecoveryKeyFile::keys);
    } catch (IOException e) {
      // Treat a damaged recovery key file as missing, so that the restore replaces it.
      return Optional.empty();
    }
  }
}
