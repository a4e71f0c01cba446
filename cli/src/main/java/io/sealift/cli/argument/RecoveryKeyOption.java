package io.sealift.cli.argument;

import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.BackupApi;
import io.sealift.runtime.privilege.SymlinkSafeFile;
import io.sealift.security.recovery.RecoveryKey;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The option {@code --recovery-key}. It takes a file and not the key itself, because other users
 * can read a process's arguments.
 */
public final class RecoveryKeyOption {
  private static final int MAX_BYTES = 16 << 10;

  @Option(
      names = "--recovery-key",
      paramLabel = "KEYFILE",
      description =
          "File with the recovery key; - for standard input. Never use it at a remote site.",
      converter = PathConverter.Unrestricted.class)
  private @Nullable Path file;

  /**
   * Reads the recovery key, for a command that cannot work without it.
   *
   * @throws CommandFailure with {@code USAGE} if the option is absent or gives no valid key
   */
  public RecoveryKey require(InputStream input) throws IOException, CommandFailure {
    return read(input).orElseThrow(RecoveryKeyOption::missing);
  }

  /** Like {@link #readCopy}, for a command that cannot work without the key. */
  public RecoveryKey requireCopy(InputStream input, BackupApi.BackupsJson backups)
      throws IOException, CommandFailure {
    return readCopy(input, backups).orElseThrow(RecoveryKeyOption::missing);
  }

  private static CommandFailure missing() {
    return CommandFailure.usage(
        "--recovery-key: is missing; name a file with your copy of the key");
  }

  /**
   * Reads the key for a command that makes the coordinator delete its own file. The label in that
   * file shows the key's origin also behind a pipe, {@code ssh} or a container.
   *
   * @throws CommandFailure with {@code REFUSED} if the key may come straight from that file
   */
  public Optional<RecoveryKey> readCopy(InputStream input, BackupApi.BackupsJson backups)
      throws IOException, CommandFailure {
    if (file == null || backups.recoveryKeyFile().isEmpty()) {
      return read(input);
    }
    Path source = file.toString().equals("-") ? Path.of("/dev/stdin") : file;
    Path original = Path.of(backups.recoveryKeyFile().get());
    // Look at the source first, because reading closes the standard input.
    boolean isOtherFile =
        Files.isRegularFile(source)
            && !(Files.exists(original) && Files.isSameFile(source, original));
    String text = readText(file, input);
    if (!isOtherFile && text.contains(RecoveryKey.HEAD_OFFICE_LABEL)) {
      throw CommandFailure.refused(
          "--recovery-key: this command deletes %s; put only the key (%s…) into your password manager, and name a copy from there"
              .formatted(original, RecoveryKey.PREFIX));
    }
    return Optional.of(parse(file, text));
  }

  /**
   * Reads the recovery key, or returns empty if the option is absent. Error messages never contain
   * the key.
   *
   * @throws CommandFailure with {@code USAGE} if the file has no valid key, or the argument is the
   *     key itself
   */
  public Optional<RecoveryKey> read(InputStream input) throws IOException, CommandFailure {
    return file == null ? Optional.empty() : Optional.of(parse(file, readText(file, input)));
  }

  private static String readText(Path file, InputStream input) throws IOException, CommandFailure {
    if (file.toString().contains(RecoveryKey.PREFIX) && Files.notExists(file)) {
      throw CommandFailure.usage(
          "--recovery-key: takes a file, not the key itself; use - to paste the key");
    }
    try (InputStream source =
        file.toString().equals("-") ? input : SymlinkSafeFile.newInputStream(file)) {
      // Stop reading after the key's line, so that a pasted key needs no Ctrl-D.
      StringBuilder text = new StringBuilder();
      for (int next = source.read(); next >= 0 && text.length() < MAX_BYTES; next = source.read()) {
        if (next == '\n' && text.indexOf(RecoveryKey.PREFIX) >= 0) {
          break;
        }
        text.append((char) next);
      }
      return text.toString();
    }
  }

  private static RecoveryKey parse(Path file, String text) throws CommandFailure {
    return RecoveryKey.findIn(text)
        .orElseThrow(() ->
            CommandFailure.usage(
                "--recovery-key: %s has no recovery key, or one with a typo; a key is %s and 68 digits and letters"
                    .formatted(file, RecoveryKey.PREFIX)));
  }
}
