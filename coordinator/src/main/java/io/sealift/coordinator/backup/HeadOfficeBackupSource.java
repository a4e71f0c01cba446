package io.sealift.coordinator.backup;

import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.engine.JournalHighWaterMark;
import io.sealift.model.EngineGeneration;
import io.sealift.operations.backup.BackupContents;
import io.sealift.operations.backup.HeadOfficeBackupParts;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Collects the content of the head office's backup: its journal, secrets and settings, and the last
 * backup of each key ring. Agents have encrypted the key ring backups, so a coordinator never sees
 * their keys.
 */
public record HeadOfficeBackupSource(
    CoordinatorDataDirectory dataDirectory, JournalTopicClient journal, MachineFiles machineFiles)
    implements BackupSource {
  /**
   * The name of the backup's section with the coordinator's own files, such as {@code secrets.key}.
   */
  public static final String PART = "journal";

  public static final String SECRETS = "secrets.key";
  public static final String ADMINISTRATOR = "administrator.env";
  public static final String RECOVERY = "recovery.json";
  public static final String EXTENT = "extent.json";

  /** Supplies further backup parts by name, such as the machine's settings and certificates. */
  @FunctionalInterface
  public interface MachineFiles {
    Map<String, BackupContents> read() throws IOException;
  }

  @Override
  public Map<String, BackupContents> parts() throws IOException {
    Map<String, byte[]> coordinatorFiles = new HashMap<>();
    coordinatorFiles.put(SECRETS, Files.readAllBytes(dataDirectory.secretsFile()));
    // Omit checkedAt, so that testing the recovery key does not trigger a new backup. A restore
    // sets the field again.
    PublicRecoveryKeyFile.read(dataDirectory)
        .ifPresent(recovery ->
            coordinatorFiles.put(
                RECOVERY, StrictJson.bytes(recovery.withCheckedAt(Optional.empty()))));
    if (Files.exists(dataDirectory.administratorFile())) {
      coordinatorFiles.put(ADMINISTRATOR, Files.readAllBytes(dataDirectory.administratorFile()));
    }
    Map<String, BackupContents> parts = new HashMap<>(machineFiles.read());
    parts.put(PART, new BackupContents(coordinatorFiles));
    return parts;
  }

  @Override
  public SealedBackup.Content withJournal(Map<String, BackupContents> parts)
      throws IOException, InterruptedException {
    EngineGeneration newestGeneration =
        JournalHighWaterMark.open(dataDirectory.journalMark()).newest();
    JournalTopicClient.OffsetRange extent =
        journal
            .offsetRange()
            .filter(range -> range.first() == 0)
            .orElseThrow(() -> new IOException("the journal is missing or has lost records"));
    BackupContents coordinatorPart = Objects.requireNonNull(parts.get(PART));
    SecretSealer sealer =
        SecretSealer.of(dataDirectory.secretsFile(), keysIn(coordinatorPart.text(SECRETS)));
    Map<String, byte[]> withExtent = new HashMap<>(coordinatorPart.files());
    withExtent.put(EXTENT, StrictJson.bytes(extent));
    Map<String, BackupContents> allParts = new HashMap<>(parts);
    allParts.put(PART, new BackupContents(withExtent));
    return plaintext ->
        new HeadOfficeBackupParts(allParts)
            .writeTo(plaintext, output -> journal.backUp(output, newestGeneration, sealer));
  }

  /**
   * Returns the lines of a {@code secrets.key} file that hold a 256-bit key in base64. Skips all
   * other lines.
   */
  public static List<String> keysIn(String text) {
    return text.lines()
        .map(String::strip)
        .filter(line -> line.matches("[A-Za-z0-9+/]{43}=?"))
        .toList();
  }
}
