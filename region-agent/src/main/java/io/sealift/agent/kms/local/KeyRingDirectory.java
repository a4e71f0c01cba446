package io.sealift.agent.kms.local;

import io.sealift.agent.kms.KmsException;
import io.sealift.copy.FailureCode;
import io.sealift.file.AtomicFile;
import io.sealift.file.Directories;
import io.sealift.schedule.Backoff;
import io.sealift.schedule.Retries;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory of a key ring, which the agents of one region share. It contains {@code
 * keys.sealed}, {@code password} and {@code lock}.
 *
 * <p>Each change is made under the file lock, starts from the newest ring, and replaces the file.
 * Readers need no lock: they read the file again when it has changed.
 *
 * <p>{@code password} contains one password per line. Each of them can open the ring, and the first
 * one seals it. An agent that finds the ring sealed under another password re-seals it.
 *
 * <p>Safe for use by many threads: this object guards everything that changes.
 */
final class KeyRingDirectory {
  private static final String RING = "keys.sealed";
  private static final int PASSWORD_BYTES = 32;
  private static final int MAX_PASSWORD_BYTES = 1024;
  private static final Duration LOCK_WAIT = Duration.ofSeconds(20);

  private static final Logger LOG = LoggerFactory.getLogger(KeyRingDirectory.class);

  private final Path directory;
  private final Path ringPath;
  private final Path passwordPath;
  private final KeyRingFile ringFile;
  private final SecureRandom random;

  private @Nullable KeyRing ring;
  private Stamp ringStamp = Stamp.NONE;
  private Stamp passwordStamp = Stamp.NONE;

  private record Stamp(@Nullable Object fileKey, FileTime modified, long length) {
    static final Stamp NONE = new Stamp(null, FileTime.fromMillis(0), -1);

    static Stamp of(Path file) throws IOException {
      BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
      return new Stamp(attributes.fileKey(), attributes.lastModifiedTime(), attributes.size());
    }
  }

  @FunctionalInterface
  interface Change {
    KeyRing apply(KeyRing newest) throws KmsException;
  }

  /** Reads and creates nothing yet. */
  KeyRingDirectory(Path directory, SecureRandom random) {
    this.directory = directory;
    this.ringPath = directory.resolve(RING);
    this.passwordPath = directory.resolve("password");
    this.random = random;
    this.ringFile = new KeyRingFile(ringPath, List.of(), random);
  }

  static boolean isThere(Path directory) {
    return Files.exists(directory.resolve(RING));
  }

  /** Creates the directory, its password and this ring, unless they exist. */
  synchronized void create(KeyRing first) throws KmsException {
    try {
      Directories.create(directory, PosixFilePermissions.asFileAttribute(Directories.OWNER_ONLY));
      try (FileChannel channel = openLock();
          FileLock lock = lock(channel)) {
        requireHeld(lock);
        if (!Files.exists(ringPath)) {
          makePassword();
          ringFile.use(passwords());
          ringFile.save(first);
        }
      }
    } catch (IOException e) {
      throw unavailable(e);
    }
  }

  /** Returns the ring that is in the file now. Writes nothing. */
  synchronized KeyRing read() throws KmsException {
    try {
      return refresh();
    } catch (IOException | GeneralSecurityException e) {
      throw unavailable(e);
    }
  }

  /**
   * Returns the ring that is in the file now, and seals it under a new password if there is one.
   */
  synchronized KeyRing current() throws KmsException {
    KeyRing newest = read();
    return ringFile.isUnderOldPassword() ? change(same -> same) : newest;
  }

  /** Changes the ring. On return, the change is durable and all agents of the region see it. */
  synchronized KeyRing change(Change change) throws KmsException {
    read(); // Without a ring, no lock file is created.
    try (FileChannel channel = openLock();
        FileLock lock = lock(channel)) {
      requireHeld(lock);
      KeyRing newest = refresh();
      KeyRing changed = change.apply(newest);
      boolean newPassword = ringFile.isUnderOldPassword();
      if (!changed.equals(newest) || newPassword) {
        ringFile.save(changed);
        ringStamp = Stamp.of(ringPath);
        ring = changed;
      }
      if (newPassword) {
        LOG.atInfo()
            .addKeyValue("region", changed.region())
            .addKeyValue("file", ringPath)
            .log("key ring sealed under its new password");
      }
      return changed;
    } catch (IOException | GeneralSecurityException e) {
      throw unavailable(e);
    }
  }

  private KeyRing refresh() throws IOException, GeneralSecurityException {
    if (!Files.exists(ringPath)) {
      throw new IOException("the file is missing");
    }
    if (!Files.exists(passwordPath)) {
      throw new IOException("the file 'password' next to it is missing");
    }
    // Read these before the files: if a file is replaced meanwhile, the next call notices it.
    Stamp newestPassword = Stamp.of(passwordPath);
    Stamp newestRing = Stamp.of(ringPath);
    if (!newestPassword.equals(passwordStamp)) {
      ringFile.use(passwords());
      passwordStamp = newestPassword;
      ringStamp = Stamp.NONE;
    }
    if (ring == null || !newestRing.equals(ringStamp)) {
      // The agent that wrote the file may have died before this step. If a power cut then removed a
      // new key, all data sealed under it would be lost.
      Directories.sync(directory);
      ring = ringFile.load();
      ringStamp = newestRing;
    }
    return ring;
  }

  private void makePassword() throws IOException {
    if (Files.exists(passwordPath)) {
      return;
    }

    byte[] bytes = new byte[PASSWORD_BYTES];
    random.nextBytes(bytes);
    AtomicFile.writePrivate(passwordPath, Base64.getEncoder().encodeToString(bytes) + "\n");
  }

  private List<String> passwords() throws IOException {
    if (Directories.isOpenToOthers(passwordPath)) {
      throw new IOException(
          "the file 'password' next to it can be read by other users; set its mode to 0600");
    }
    if (Files.size(passwordPath) > MAX_PASSWORD_BYTES) {
      throw new IOException("the file 'password' next to it has more than 1024 bytes");
    }
    List<String> passwords =
        Files.readString(passwordPath)
            .lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty())
            .toList();
    if (passwords.isEmpty()) {
      throw new IOException("the file 'password' next to it is empty");
    }
    return passwords;
  }

  private FileChannel openLock() throws IOException {
    return FileChannel.open(
        directory.resolve("lock"),
        Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
        PosixFilePermissions.asFileAttribute(AtomicFile.PRIVATE));
  }

  /**
   * Waits for the lock, which another process or another ring in this process may hold. Returns
   * null if it takes too long.
   */
  private static @Nullable FileLock lock(FileChannel channel) throws IOException {
    Retries retries = new Retries(Backoff.NEARBY, LOCK_WAIT);
    try {
      while (!retries.isOver() && !Thread.currentThread().isInterrupted()) {
        FileLock lock = tryLock(channel);
        if (lock != null) {
          return lock;
        }
        retries.pause();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return null;
  }

  private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock();
    } catch (OverlappingFileLockException e) {
      // Another ring in this process holds the lock.
      return null;
    }
  }

  private static void requireHeld(@Nullable FileLock lock) throws IOException {
    if (lock == null) {
      throw new IOException(
          "another agent has held its lock for more than %d s".formatted(LOCK_WAIT.toSeconds()));
    }
  }

  private KmsException unavailable(Exception cause) {
    String reason =
        cause instanceof GeneralSecurityException
            ? "the password is wrong, or the file is damaged"
            : String.valueOf(cause.getMessage());
    return new KmsException(
        FailureCode.KEY_SERVICE_UNAVAILABLE,
        "cannot open key ring %s: %s".formatted(ringPath, reason),
        cause);
  }
}
