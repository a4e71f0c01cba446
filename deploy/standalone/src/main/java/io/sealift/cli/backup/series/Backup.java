package io.sealift.cli.backup.series;

import io.sealift.cipher.Passphrase;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One file of a {@link BackupSeries}.
 *
 * @param kept whether the file is never deleted
 */
public record Backup(Path file, Instant at, boolean kept) {
  private static final Pattern NAME =
      Pattern.compile("(\\d{4}-\\d\\d-\\d\\dT\\d\\d)-(\\d\\d)-(\\d\\dZ)(\\.kept)?\\.backup");

  /**
   * Names a backup. Some file systems allow no colon in a name.
   *
   * @param at in whole seconds
   */
  static Backup in(Path directory, Instant at, boolean kept) {
    return new Backup(
        directory.resolve(at.toString().replace(':', '-') + (kept ? ".kept" : "") + ".backup"),
        at,
        kept);
  }

  /** Returns empty for a file with another name. */
  static Optional<Backup> of(Path file) {
    Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
    try {
      return name.matches()
          ? Optional.of(
              new Backup(
                  file,
                  Instant.parse(String.join(":", name.group(1), name.group(2), name.group(3))),
                  name.group(4) != null))
          : Optional.empty();
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  /** Opens the file for reading from its {@link BackupContents} on. */
  public InputStream open(Passphrase passphrase) throws IOException {
    return passphrase.decrypt(file.toString(), Files.newInputStream(file));
  }

  public BackupContents contents(Passphrase passphrase) throws IOException {
    try (InputStream input = open(passphrase)) {
      return BackupContents.readFrom(input);
    }
  }

  /** Reads the whole file, so it also finds damage after the contents. */
  public BackupContents verified(Passphrase passphrase) throws IOException {
    try (InputStream input = open(passphrase)) {
      BackupContents contents = BackupContents.readFrom(input);
      input.transferTo(OutputStream.nullOutputStream());
      return contents;
    }
  }
}
