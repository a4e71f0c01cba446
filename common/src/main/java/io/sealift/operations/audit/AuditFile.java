package io.sealift.operations.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.model.WriteFailureCause;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.DiskReserve;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that only grows, and that only its owner may read. When the file is full, it is renamed
 * and a new one starts. Each record is passed to the operating system before {@link #append}
 * returns. So a record survives the end of the process, but not a power cut. Safe for use by many
 * threads of one process.
 */
final class AuditFile implements AuditDestination {
  private static final Logger LOGGER = LoggerFactory.getLogger(AuditFile.class);
  private static final char LINE_FEED = '\n';

  private final Path file;
  private final long maxBytes;
  private final int maxRotatedFiles;
  private boolean yieldsSpace;
  // A stream instead of a FileChannel, because an interrupt would close a channel and lose the
  // record.
  private @Nullable FileOutputStream output;

  private AuditFile(Path file, long maxBytes, int maxRotatedFiles) throws IOException {
    this.file = file;
    this.maxBytes = maxBytes;
    this.maxRotatedFiles = maxRotatedFiles;
    try {
      open(file).close();
    } catch (IOException e) {
      if (WriteFailureCause.ofDisk(e).isEmpty()) {
        throw e;
      }
      LOGGER
          .atWarn()
          .addKeyValue("reason", e.getMessage())
          .log("audit records go into this log until their file can be written");
    }
  }

  /**
   * Opens the file, and creates it if it does not exist.
   *
   * @param maxBytes the size at which the file is rotated
   * @param maxRotatedFiles how many rotated files to keep
   * @throws IOException if the file cannot be written, for a reason other than a read-only or full
   *     disk
   */
  static AuditFile open(Path file, long maxBytes, int maxRotatedFiles) throws IOException {
    return new AuditFile(file.toAbsolutePath(), maxBytes, maxRotatedFiles);
  }

  /** Lets a full file replace the oldest one early, once half of the disk's reserve is used. */
  synchronized AuditFile yieldingSpace() {
    yieldsSpace = true;
    return this;
  }

  @Override
  public synchronized void append(String line) throws IOException {
    long length = file.toFile().length();
    if (length == 0) {
      close(); // Another program may have moved the file away.
    } else if (length >= maxBytes) {
      close();
      rotate();
    }
    FileOutputStream stream = output;
    String prefix = "";
    if (stream == null) {
      prefix = hasIncompleteLastLine(file) ? "\n" : "";
      stream = open(file);
      output = stream;
    }
    try {
      stream.write((prefix + line + LINE_FEED).getBytes(UTF_8));
    } catch (IOException e) {
      // Close the file, so that the next append reopens it and terminates the partly written line.
      close();
      throw e;
    }
  }

  private static FileOutputStream open(Path file) throws IOException {
    Files.createDirectories(file.resolveSibling(""));
    FileChannel.open(
            file,
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
            PosixFilePermissions.asFileAttribute(AtomicFile.PRIVATE))
        .close();
    return new FileOutputStream(file.toFile(), true);
  }

  /** Whether the last line is incomplete: its writer was killed, or the disk was full. */
  private static boolean hasIncompleteLastLine(Path file) throws IOException {
    long length = file.toFile().length();
    if (length == 0) {
      return false;
    }
    try (RandomAccessFile existing = new RandomAccessFile(file.toFile(), "r")) {
      existing.seek(length - 1);
      return existing.read() != LINE_FEED;
    }
  }

  /**
   * Rotates the log: renames FILE to FILE.1, FILE.1 to FILE.2 and so on, up to the first unused
   * number. If this fails, the current file keeps growing. A failed rotation leaves a number
   * unused, and the next one stops at that number. So repeated failures do not delete one old file
   * each.
   */
  private void rotate() {
    int lastNumber = 1;
    while (lastNumber < maxRotatedFiles && Files.exists(rotatedFile(file, lastNumber))) {
      lastNumber++;
    }
    // A full store stops at the disk's reserve. Kafka and the system need the rest of it.
    File directory = file.resolveSibling("").toFile();
    if (yieldsSpace
        && lastNumber > 1
        && !Files.exists(rotatedFile(file, lastNumber))
        && directory.getUsableSpace() < DiskReserve.defaultFor(directory.getTotalSpace()) / 2) {
      lastNumber--;
      LOGGER
          .atWarn()
          .addKeyValue("file", rotatedFile(file, lastNumber))
          .log("the oldest audit file is replaced early, because the disk is almost full");
    }
    try {
      for (int number = lastNumber; number > 0; number--) {
        Path newer = rotatedFile(file, number - 1);
        Files.move(newer, rotatedFile(file, number), StandardCopyOption.REPLACE_EXISTING);
      }
    } catch (IOException e) {
      LOGGER.atWarn().setCause(e).log("full audit file cannot be renamed");
    }
  }

  /**
   * Returns the path of a rotated audit file. Number 0 is the current file. Higher numbers are
   * older files.
   */
  static Path rotatedFile(Path file, int number) {
    return number == 0 ? file : file.resolveSibling(file.getFileName() + "." + number);
  }

  @Override
  public synchronized void close() {
    if (output == null) {
      return;
    }
    try {
      output.close();
    } catch (IOException e) {
      LOGGER.atWarn().setCause(e).log("audit file cannot be closed");
    }
    output = null;
  }
}
