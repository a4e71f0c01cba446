package io.sealift.coordinator.account;

import java.nio.file.Path;

/** The files in a coordinator's data directory that a backup or a restore uses. */
public record CoordinatorFiles(Path directory) {
  /** The keys of {@link SecretSealer}. */
  public Path secrets() {
    return directory.resolve("secrets.key");
  }

  /** The first administrator's {@link AccessKeyFile}. */
  public Path administrator() {
    return directory.resolve("administrator.env");
  }

  /** The newest generation of the journal that the coordinator has seen. */
  public Path journalMark() {
    return directory.resolve("journal.generation");
  }
}
