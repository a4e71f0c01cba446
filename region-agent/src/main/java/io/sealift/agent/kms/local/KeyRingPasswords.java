package io.sealift.agent.kms.local;

import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.security.cipher.RandomPassword;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The passwords of a key ring that Vault does not protect, one per line. Each of them can open the
 * ring, and the first one seals it.
 *
 * <p>The password file is reloaded when it changes. Passwords from a systemd credential or a
 * command are read only once; they take precedence, and make the file optional. Safe for use by
 * many threads.
 */
final class KeyRingPasswords {
  private static final int MAX_BYTES = 1024;

  private final KeyRingSettings settings;
  private final Path file;
  private List<String> suppliedPasswords = List.of();
  private List<String> filePasswords = List.of();
  private String fileStamp = "";

  KeyRingPasswords(KeyRingSettings settings) {
    this.settings = settings;
    this.file = settings.passwordFile();
  }

  /**
   * Whether the key ring's password comes from the password file, rather than from a systemd
   * credential, a command or Vault.
   */
  boolean areInFile() {
    return !areSupplied() && settings.vault().isEmpty();
  }

  private boolean areSupplied() {
    return settings.credential().isPresent() || settings.command().isPresent();
  }

  /**
   * Returns all configured passwords, starting with the one that encrypts the ring. The list is
   * never empty.
   */
  synchronized List<String> all() throws IOException {
    return areSupplied() && !Files.exists(file)
        ? suppliedPasswords()
        : Stream.concat(suppliedPasswords().stream(), filePasswords().stream()).toList();
  }

  /**
   * Returns the key ring's passwords from the configured command or systemd credential, and from
   * the password file. Meant for a backup or restore, so it tolerates a file that is missing,
   * damaged or readable by other users.
   */
  synchronized List<String> readLeniently() throws IOException {
    List<String> passwords = new ArrayList<>(suppliedPasswords());
    if (Files.exists(file)) {
      passwords.addAll(parseLines(Files.readAllBytes(file)));
    }
    return passwords;
  }

  private List<String> suppliedPasswords() throws IOException {
    if (suppliedPasswords.isEmpty() && settings.command().isPresent()) {
      String name = "keys.password.command";
      suppliedPasswords =
          parsePasswords(
              "the output of " + name,
              PasswordCommand.run(name, "/bin/sh", "-c", settings.command().get()));
    } else if (suppliedPasswords.isEmpty() && settings.credential().isPresent()) {
      String name = settings.credential().get();
      suppliedPasswords =
          parsePasswords(
              "the credential " + name,
              PasswordCommand.loadCredential(
                  name, Optional.ofNullable(System.getenv("CREDENTIALS_DIRECTORY"))));
    }
    return suppliedPasswords;
  }

  private List<String> filePasswords() throws IOException {
    if (!Files.exists(file)) {
      throw new IOException(missingFileMessage());
    }
    String currentStamp = DirectoryKeyRingStorage.stamp(file);
    if (!currentStamp.equals(fileStamp)) {
      if (Directories.isOpenToOthers(file)) {
        throw new IOException(describeFile() + " can be read by other users; set its mode to 0600");
      }
      try (InputStream input = Files.newInputStream(file)) {
        filePasswords = parsePasswords(describeFile(), input.readNBytes(MAX_BYTES + 1));
      } catch (AccessDeniedException e) {
        throw new IOException(describeFile() + " must belong to the agent's user", e);
      }
      fileStamp = currentStamp;
    }
    return filePasswords;
  }

  TpmBinding tpm() {
    return new TpmBinding(file);
  }

  String missingFileMessage() {
    if (tpm().isLocked()) {
      return TpmBinding.LOCKED;
    }
    return describeFile()
        + " is missing"
        + (isBesideRing()
            ? ""
            : "; copy it from another agent of the region with mode 0600, or restore it from a"
                + " backup");
  }

  private String describeFile() {
    return isBesideRing() ? "the file 'password' next to it" : "its password file " + file;
  }

  private boolean isBesideRing() {
    return file.equals(KeyRingSettings.in(settings.directory()).passwordFile());
  }

  private static List<String> parsePasswords(String source, byte[] text) throws IOException {
    if (text.length > MAX_BYTES) {
      throw new IOException(source + " has more than 1024 bytes");
    }
    List<String> passwords = parseLines(text);
    if (passwords.isEmpty()) {
      throw new IOException(source + " is empty");
    }
    if (passwords.stream().anyMatch(line -> line.indexOf(0xFFFD) >= 0)) {
      throw new IOException(source + " is no text");
    }
    return passwords;
  }

  /**
   * Creates the password file with a random password, if a file is needed and missing, and returns
   * that password. If another agent creates the file first, the file keeps that agent's password.
   */
  Optional<RandomPassword> create(SecureRandom random) throws IOException {
    if (!areInFile() || Files.exists(file)) {
      return Optional.empty();
    }
    RandomPassword password = RandomPassword.generate(random);
    createDirectory();
    if (tpm().isLocked()) {
      // The region has given up the ring that this password opened.
      Files.delete(file);
    }
    AtomicFile.createPrivate(file, password.text() + "\n");
    return Optional.of(password);
  }

  void write(List<String> passwords) throws IOException {
    createDirectory();
    AtomicFile.writePrivate(file, encodeLines(passwords));
  }

  private void createDirectory() throws IOException {
    Directories.create(
        file.toAbsolutePath().resolveSibling(""),
        PosixFilePermissions.asFileAttribute(Directories.OWNER_ONLY));
  }

  /**
   * Deletes the password file once Vault protects the key ring. A password file outside the ring's
   * directory is kept, because another ring may use it.
   */
  void deleteIfObsolete() throws IOException {
    if (settings.vault().isPresent() && isBesideRing()) {
      Files.deleteIfExists(file);
    }
  }

  static List<String> parseLines(byte[] text) {
    return new String(text, StandardCharsets.UTF_8)
        .lines()
        .map(String::strip)
        .filter(line -> !line.isEmpty())
        .toList();
  }

  static byte[] encodeLines(List<String> lines) {
    return (String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8);
  }
}
