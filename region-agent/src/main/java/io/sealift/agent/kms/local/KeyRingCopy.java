package io.sealift.agent.kms.local;

import io.sealift.agent.kms.KmsException;
import io.sealift.copy.KeyRingId;
import io.sealift.copy.RegionId;
import io.sealift.file.AtomicFile;
import io.sealift.file.Directories;
import io.sealift.protocol.KeyDescription;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The files of a key ring at one moment, for a backup. Shows no key material. Immutable. */
public final class KeyRingCopy {
  private static final String RING = "keys.sealed";
  private static final String PASSWORD = "password";

  private final byte[] sealed;
  private final List<String> passwords;
  private final KeyRing ring;

  /**
   * The result of {@link #restoreTo}.
   *
   * @param changes one line for each change; empty if the ring needed nothing
   * @param problems one line for each thing that the backup could not bring back
   */
  public record Restored(List<String> changes, List<String> problems) {
    public Restored {
      changes = List.copyOf(changes);
      problems = List.copyOf(problems);
    }
  }

  private KeyRingCopy(byte[] sealed, List<String> passwords) throws IOException {
    this.sealed = sealed;
    this.passwords = passwords;
    this.ring =
        open(sealed, passwords)
            .orElseThrow(
                () ->
                    new IOException(
                        "the password of the key ring is wrong, or the ring is damaged"));
  }

  /**
   * Reads a ring while its agents work, and changes nothing.
   *
   * @throws IOException also if the ring does not open
   */
  public static KeyRingCopy read(Path directory) throws IOException {
    byte[] sealed = Files.readAllBytes(directory.resolve(RING));
    return new KeyRingCopy(sealed, lines(Files.readAllBytes(directory.resolve(PASSWORD))));
  }

  /** The opposite of {@link #files}. */
  public static KeyRingCopy of(Map<String, byte[]> files) throws IOException {
    return new KeyRingCopy(
        files.getOrDefault(RING, new byte[0]).clone(),
        lines(files.getOrDefault(PASSWORD, new byte[0])));
  }

  /** The content of the files, by name. Together they give all keys of the region. */
  public Map<String, byte[]> files() {
    return Map.of(RING, sealed.clone(), PASSWORD, text(passwords));
  }

  /** Tells the agents that a backup of this time holds this copy. */
  public void noteBackup(Path directory, Instant at) throws IOException {
    BackupNote.of(ring, at).write(directory);
  }

  /** The same, unless the agents know of a backup of this ring. */
  public void noteFirstBackup(Path directory, Instant at) throws IOException {
    if (BackupNote.read(directory, ring).isEmpty()) {
      noteBackup(directory, at);
    }
  }

  public KeyRingId ringId() {
    return ring.ringId();
  }

  public RegionId region() {
    return ring.region();
  }

  public List<KeyDescription> keys() {
    return ring.keys().stream().map(entry -> entry.key().describe(ring.region())).toList();
  }

  /**
   * Brings back what the ring in the directory lacks, and removes nothing from it. A ring that no
   * password opens is renamed. Agents may run meanwhile.
   */
  public Restored restoreTo(Path directory, Instant now) throws IOException {
    Directories.create(directory, PosixFilePermissions.asFileAttribute(Directories.OWNER_ONLY));
    Path ringFile = directory.resolve(RING);
    Path passwordFile = directory.resolve(PASSWORD);
    List<String> own =
        Files.exists(passwordFile) ? lines(Files.readAllBytes(passwordFile)) : List.of();
    List<String> all =
        Stream.concat(own.stream(), passwords.stream())
            .filter(KeyRingCopy::isPassword)
            .distinct()
            .toList();
    byte[] present = Files.exists(ringFile) ? Files.readAllBytes(ringFile) : new byte[0];
    List<String> changes = new ArrayList<>();
    Optional<KeyRing> found = open(present, own);
    if (found.isEmpty()) {
      AtomicFile.writePrivate(passwordFile, text(all));
      found = open(present, all);
      found.ifPresent(unused -> changes.add("restored its password"));
    }
    if (found.isEmpty()) {
      if (Files.exists(ringFile)) {
        Path aside = directory.resolve(RING + ".unreadable-" + now.getEpochSecond());
        AtomicFile.writePrivate(aside, present);
        changes.add("no password opens the ring that was there; it is now " + aside);
      }
      AtomicFile.writePrivate(ringFile, sealed);
      changes.add("restored");
      return new Restored(changes, List.of());
    }
    KeyRingMerge merge = new KeyRingMerge(found.get(), ring);
    if (!merge.added().isEmpty()) {
      try {
        new KeyRingDirectory(directory, new SecureRandom())
            .change(newest -> new KeyRingMerge(newest, ring).result());
      } catch (KmsException e) {
        throw new IOException(e.getMessage(), e);
      }
      changes.add("brought back " + String.join(", ", merge.added()));
    }
    return new Restored(changes, merge.problems());
  }

  private static Optional<KeyRing> open(byte[] sealed, List<String> passwords) throws IOException {
    try {
      return Optional.of(
          new KeyRingFile(Path.of(RING), passwords, new SecureRandom()).parse(sealed));
    } catch (GeneralSecurityException e) {
      return Optional.empty();
    }
  }

  /** A damaged file has lines with control characters, or with bytes that are no text. */
  private static boolean isPassword(String line) {
    return line.chars().noneMatch(c -> Character.isISOControl(c) || c == 0xFFFD);
  }

  private static List<String> lines(byte[] file) {
    return new String(file, StandardCharsets.UTF_8)
        .lines()
        .map(String::strip)
        .filter(line -> !line.isEmpty())
        .toList();
  }

  private static byte[] text(List<String> lines) {
    return (String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8);
  }
}
