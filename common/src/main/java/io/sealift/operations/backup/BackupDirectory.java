package io.sealift.operations.backup;

import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A directory with the stored backups of one machine. A file's name has a running number and the
 * time of its arrival, so neither the sender nor a wrong clock decides the order. Thread-safe.
 * Several processes may share the directory; at worst, they store a backup twice.
 */
public final class BackupDirectory {
  private static final Pattern FILE_NAME =
      Pattern.compile("(\\d{9})_(\\d{4}-\\d\\d-\\d\\dT\\d\\d)-(\\d\\d)-(\\d\\dZ)\\.backup");
  private static final int MAX_NUMBER = 999_999_999;
  private static final String TEMP_PREFIX = ".unfinished-";
  private static final Duration TEMP_FILE_MAX_AGE = Duration.ofDays(1);
  private static final Duration VERIFICATION_TTL = Duration.ofDays(1);

  /**
   * An intact backup.
   *
   * @param storedAt when the backup arrived, by the clock of the machine that stores it, in whole
   *     seconds
   */
  public record StoredBackup(Path file, Instant storedAt, SealedBackup backup) {}

  private record FileVersion(Path file, FileTime changedAt, long size) {}

  private final Path directory;

  /**
   * Caches the result of each file's signature check, because files may be large. A result expires
   * when the file changes, or after a day.
   */
  private volatile Map<FileVersion, Optional<StoredBackup>> verificationCache = Map.of();

  private volatile Instant cacheResetAt = Instant.MIN;

  /** Uses this directory, without reading or creating it yet. */
  public BackupDirectory(Path directory) {
    this.directory = directory;
  }

  /** Returns the files, also damaged ones, the newest first. */
  public List<Path> files() throws IOException {
    return Directories.list(directory).stream()
        .filter(file -> matchName(file).matches())
        .sorted(Comparator.reverseOrder())
        .toList();
  }

  private static Matcher matchName(Path file) {
    return FILE_NAME.matcher(String.valueOf(file.getFileName()));
  }

  /** Returns the intact backups, the newest first. */
  public List<StoredBackup> list() throws IOException {
    Map<FileVersion, Optional<StoredBackup>> results = new LinkedHashMap<>();
    for (Path file : files()) {
      try {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        FileVersion version =
            new FileVersion(file, attributes.lastModifiedTime(), attributes.size());
        results.put(
            version,
            Objects.requireNonNullElseGet(verificationCache.get(version), () -> verify(file)));
      } catch (NoSuchFileException e) {
        // Skip the file: another process has deleted it since the directory was listed.
      }
    }
    verificationCache = results;
    return results.values().stream().flatMap(Optional::stream).toList();
  }

  private static Optional<StoredBackup> verify(Path file) {
    try {
      return Optional.of(
          new StoredBackup(
              file,
              Instant.parse(matchName(file).replaceFirst("$2:$3:$4")),
              SealedBackup.read(file)));
    } catch (IOException | DateTimeParseException e) {
      return Optional.empty();
    }
  }

  /**
   * Reads a small backup into memory. If the file is now damaged, returns empty and drops the
   * backup from later listings.
   */
  public Optional<byte[]> read(StoredBackup stored) {
    try {
      byte[] bytes = Files.readAllBytes(stored.file());
      SealedBackup.read(stored.file().toString(), bytes);
      return Optional.of(bytes);
    } catch (IOException e) {
      verificationCache = Map.of();
      return Optional.empty();
    }
  }

  /**
   * Stores a copy of the backup, unless the newest file in the directory is already this backup.
   */
  public void add(SealedBackup backup, Instant now) throws IOException {
    if (list().stream().limit(1).noneMatch(stored -> stored.backup().id().equals(backup.id()))) {
      write(backup::copyTo, now);
    }
  }

  /**
   * Stores a new backup. It is written to a temporary file, verified, and then renamed, so a
   * failure leaves no partial backup.
   *
   * @throws IOException also if the written file is not an intact backup
   */
  public void write(SealedBackup.Content content, Instant now) throws IOException {
    Directories.createMissingPrivate(directory);
    Path tempFile = directory.resolve(TEMP_PREFIX + UUID.randomUUID());
    try {
      AtomicFile.writePrivate(
          tempFile,
          output -> {
            content.writeTo(output);
            return tempFile;
          });
      SealedBackup.read(tempFile);
      int lastNumber =
          files().stream()
              .findFirst()
              .map(newest -> Integer.parseInt(matchName(newest).replaceFirst("$1")))
              .orElse(0);
      if (lastNumber == MAX_NUMBER) {
        throw new IOException(
            "%s has the highest possible number; rename it".formatted(files().get(0)));
      }
      // Some file systems allow no colon in a name.
      String time = now.truncatedTo(ChronoUnit.SECONDS).toString().replace(':', '-');
      Files.move(
          tempFile,
          directory.resolve(String.format(Locale.ROOT, "%09d_%s.backup", lastNumber + 1, time)),
          StandardCopyOption.ATOMIC_MOVE);
      Directories.sync(directory);
    } finally {
      Files.deleteIfExists(tempFile);
    }
  }

  /** The step of {@link #pruneAround} that stores the new backup. */
  @FunctionalInterface
  public interface Addition {
    void run() throws IOException;
  }

  /**
   * Deletes expired backups, runs {@code addition} to store a new backup, and deletes expired
   * backups again. The first pass makes room on a full disk.
   *
   * @param nowLowerBound a time that has certainly passed, so that a clock that is ahead deletes
   *     nothing early
   * @param retainedIds the ids of backups that stay in any case
   */
  public void pruneAround(Instant nowLowerBound, List<String> retainedIds, Addition addition)
      throws IOException {
    prune(nowLowerBound, retainedIds);
    addition.run();
    prune(nowLowerBound, retainedIds);
  }

  /**
   * Deletes the backups that {@link BackupRetention} does not keep, and unfinished files left by
   * crashes.
   *
   * @param nowLowerBound a lower bound of the current time, so that a clock that is ahead deletes
   *     nothing early
   */
  public void prune(Instant nowLowerBound) throws IOException {
    prune(nowLowerBound, List.of());
  }

  private void prune(Instant nowLowerBound, List<String> retainedIds) throws IOException {
    // Verify all files daily, because bit rot changes neither a file's time nor its size.
    if (cacheResetAt.plus(VERIFICATION_TTL).isBefore(nowLowerBound)) {
      cacheResetAt = nowLowerBound;
      verificationCache = Map.of();
    }
    // Drop the cached failures, so that files are read again after a temporary error.
    Map<FileVersion, Optional<StoredBackup>> intact = new HashMap<>(verificationCache);
    intact.values().removeIf(Optional::isEmpty);
    verificationCache = intact;
    for (StoredBackup expired : BackupRetention.expired(list(), nowLowerBound)) {
      if (!retainedIds.contains(expired.backup().id())) {
        Files.deleteIfExists(expired.file());
      }
    }
    for (Path file : Directories.list(directory)) {
      if (String.valueOf(file.getFileName()).startsWith(TEMP_PREFIX)
          && Instant.ofEpochMilli(file.toFile().lastModified())
              .plus(TEMP_FILE_MAX_AGE)
              .isBefore(nowLowerBound)) {
        Files.deleteIfExists(file);
      }
    }
  }
}
