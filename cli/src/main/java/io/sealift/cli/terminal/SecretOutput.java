package io.sealift.cli.terminal;

import io.sealift.client.report.UserMessages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Keeps a printed secret private. Each command calls it before it prints one. */
public final class SecretOutput {
  private SecretOutput() {}

  /**
   * If standard output is redirected to a file, as in {@code >ci.login}, restricts that file to its
   * owner: it will hold a secret, and shells create files world-readable. A non-empty file could be
   * a shared log, so its group keeps its access.
   */
  public static void protect(UserMessages messages) {
    protect(Path.of("/proc/self/fd/1"), messages);
  }

  static void protect(Path output, UserMessages messages) {
    try {
      if (!Files.isRegularFile(output)) {
        return;
      }
      Set<PosixFilePermission> mode = Files.getPosixFilePermissions(output);
      if (mode.retainAll(
          PosixFilePermissions.fromString(Files.size(output) == 0 ? "rw-------" : "rwxrwx---"))) {
        Files.setPosixFilePermissions(output, mode);
      }
    } catch (IOException e) {
      messages.warn("cannot make the output file private, so other users may read the secret");
    }
  }
}
