package io.sealift.site.backup.series;

import io.sealift.cipher.Passphrase;
import java.io.DataInputStream;
import java.io.DataOutputStream;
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

  /** Starts the file's data with its time, so that an old backup cannot pose as a newer one. */
  OutputStream create(OutputStream target, Passphrase passphrase) throws IOException {
    OutputStream output = passphrase.encrypt(target);
    new DataOutputStream(output).writeLong(at.getEpochSecond());
    return output;
  }

  /**
   * Opens the file for reading from its {@link BackupContents} on.
   *
   * @throws Passphrase.DamagedException also if the file was renamed to another time
   */
  public InputStream open(Passphrase passphrase) throws IOException {
    InputStream input = passphrase.decrypt(file.toString(), Files.newInputStream(file));
    try {
      if (new DataInputStream(input).readLong() != at.getEpochSecond()) {
        throw new Passphrase.DamagedException(
            file.toString(), "was not made at the time in its name");
      }
      return input;
    } catch (IOException e) {
      input.close();
      throw e;
    }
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
