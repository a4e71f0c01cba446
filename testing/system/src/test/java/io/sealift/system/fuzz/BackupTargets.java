package io.sealift.system.fuzz;

import io.sealift.operations.backup.SealedBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The backups that the head office and the sites send each other. */
final class BackupTargets {
  private static final Path GOLDEN =
      Path.of("../../common/src/test/resources/golden/backup.v2.bin");

  private BackupTargets() {}

  static List<FuzzTarget> all() {
    return List.of(
        FuzzTarget.of(
            "sealed-backup",
            () -> List.of(Files.readAllBytes(GOLDEN)),
            input -> SealedBackup.read("the file", input),
            IOException.class));
  }
}
