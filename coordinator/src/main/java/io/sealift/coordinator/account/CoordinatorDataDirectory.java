package io.sealift.coordinator.account;

import io.sealift.model.IdSource;
import io.sealift.model.RegionId;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/** The files in a coordinator's data directory. */
public record CoordinatorDataDirectory(Path directory) {
  public static final String SECRET_RECOVERY_FILE = "recovery.key";

  private static final int MAX_BYTES = 4096;

  public Path secretsFile() {
    return directory.resolve("secrets.key");
  }

  public Path administratorFile() {
    return directory.resolve("administrator.env");
  }

  public Path recoveryFile() {
    return directory.resolve("recovery.json");
  }

  /** The file with a new recovery key, until an administrator takes it. It is not backed up. */
  public Path secretRecoveryFile() {
    return directory.resolve(SECRET_RECOVERY_FILE);
  }

  /** Returns the directory with the backups of the head office and of all key rings. */
  public Path backups() {
    return directory.resolve("backups");
  }

  public Path backupsOfHeadOffice() {
    return backups().resolve("head-office");
  }

  public Path backupsOf(RegionId region) {
    return backups().resolve("key-ring-" + region);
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
  public String readOrCreateId(IdSource ids) throws IOException {
    Path file = directory.resolve("coordinator.id");
    if (!Files.exists(file)) {
      AtomicFile.writePrivate(file, "coordinator-" + ids.next());
    }
    return Files.readString(file).strip();
  }

  /**
   * Reads a small secret file that only its owner may read. A missing file is first created
   * atomically, with the text from {@code initialContent}. The file is never replaced, so processes
   * that start concurrently all read the same secret.
   */
  static String readOrCreate(Path path, Supplier<String> initialContent) throws IOException {
    if (!Files.exists(path)) {
      Directories.create(path.toAbsolutePath().resolveSibling(""));
      AtomicFile.createPrivate(path, initialContent.get());
    }
    if (Directories.isOpenToOthers(path)) {
      throw new IOException(
          "cannot use %s: it must be readable by its owner only (mode 0600)".formatted(path));
    }
    if (Files.size(path) > MAX_BYTES) {
      throw new IOException("cannot use %s: it is too long for a key file".formatted(path));
    }
    return Files.readString(path);
  }

  /** The directory with each site's last doctor results and log. It is not backed up. */
  public Path diagnoses() {
    return directory.resolve("diagnoses");
  }

  /** The file with the coordinators that last ran together. It is not backed up. */
  public Path coordinators() {
    return directory.resolve("coordinators.json");
  }

  /** The file with the start of each current problem. It is not backed up. */
  public Path problemStarts() {
    return directory.resolve("problems.json");
  }
}
