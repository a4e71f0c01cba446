package io.sealift.coordinator.account;

import io.sealift.copy.IdSource;
import io.sealift.file.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The files in a coordinator's data directory that a backup or a restore uses. */
public record CoordinatorFiles(Path directory) {
  public Path secrets() {
    return directory.resolve("secrets.key");
  }

  public Path administrator() {
    return directory.resolve("administrator.env");
  }

  public Path removedRegions() {
    return directory.resolve("removed-regions");
  }

  public Path journalMark() {
    return directory.resolve("journal.generation");
  }

  /**
   * Returns the coordinator's stored id. The first call creates one that differs from all others.
   */
  public String ownId(IdSource ids) throws IOException {
    Path file = directory.resolve("coordinator.id");
    if (!Files.exists(file)) {
      AtomicFile.writePrivate(file, "coordinator-" + ids.next());
    }
    return Files.readString(file).strip();
  }
}
