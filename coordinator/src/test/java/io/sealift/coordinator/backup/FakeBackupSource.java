package io.sealift.coordinator.backup;

import io.sealift.operations.backup.BackupContents;
import io.sealift.operations.backup.HeadOfficeBackupParts;
import io.sealift.operations.backup.SealedBackup;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** A head office without Kafka. A test chooses the bytes of its journal, or a failure. */
public final class FakeBackupSource implements BackupSource {
  volatile byte[] journal = new byte[0];
  volatile Optional<String> failure = Optional.empty();

  @Override
  public Map<String, BackupContents> parts() {
    return Map.of();
  }

  @Override
  public SealedBackup.Content withJournal(Map<String, BackupContents> parts) {
    return plain ->
        new HeadOfficeBackupParts(parts)
            .writeTo(
                plain,
                output -> {
                  if (failure.isPresent()) {
                    throw new IOException(failure.get());
                  }
                  output.write(journal);
                });
  }
}
