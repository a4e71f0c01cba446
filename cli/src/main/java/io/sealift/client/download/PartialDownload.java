package io.sealift.client.download;

import io.sealift.client.ClientStateFileCodec;
import io.sealift.runtime.file.DiskReserve;
import io.sealift.runtime.file.StateFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A partially downloaded file and its state file. The state records only bytes that were synced to
 * disk, so resuming is safe after a power failure. Not thread-safe.
 *
 * <p>Writes throw {@link UncheckedIOException}, so that they are not retried as network failures.
 */
final class PartialDownload implements AutoCloseable {
  private static final long SAVE_EVERY_BYTES = 128 << 20;

  /**
   * The downloaded file. A {@code FileChannel} is avoided, because a thread interrupt would close
   * it.
   */
  private final RandomAccessFile content;

  private final Path file;
  private final StateFile<State> stateFile;
  private final String checksum;
  private String validator = "";
  private long total = -1;
  private long size;
  private long savedBytes;

  /**
   * Opens the partial file of an earlier run, or creates it. The caller must hold the download's
   * lock from {@link DownloadDirectory#lock}.
   *
   * @param checksum the expected checksum, or an empty string; bytes downloaded earlier for a
   *     different checksum are discarded
   */
  PartialDownload(Path file, String checksum) throws IOException {
    this.stateFile = ClientStateFileCodec.file(file.resolveSibling(".state.json"), State.class);
    this.file = file;
    this.checksum = checksum;
    Optional<State> savedState =
        stateFile
            .readOrEmpty()
            .filter(state ->
                state.checksum().equals(checksum)
                    && state.bytes() > 0
                    && state.bytes() <= file.toFile().length());
    if (savedState.isPresent()) {
      validator = savedState.get().validator();
      total = savedState.get().total();
      size = savedState.get().bytes();
      savedBytes = size;
    } else {
      Files.deleteIfExists(stateFile.path());
    }
    content = new RandomAccessFile(file.toFile(), "rw");
    // Truncate only if needed: truncating updates the modification time, so the file would appear
    // to have changed.
    if (content.length() > size) {
      content.setLength(size);
    }
    content.seek(size);
  }

  private record State(String checksum, String validator, long total, long bytes) {}

  long size() {
    return size;
  }

  /** The size of the whole file, or -1 if the server has not told it. */
  long total() {
    return total;
  }

  /**
   * Returns the download's HTTP validator: a strong ETag or {@code Last-Modified} value, or an
   * empty string.
   */
  String validator() {
    return validator;
  }

  /**
   * Truncates the file to restart the download, and records the new HTTP validator (ETag or
   * Last-Modified) and total size.
   */
  void restart(String newValidator, long newTotal) {
    validator = newValidator;
    total = newTotal;
    size = 0;
    try {
      save();
      content.setLength(0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void append(ByteBuffer bytes) {
    try {
      DiskReserve.requireForCommands(file);
      content.write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
      size += bytes.remaining();
      if (size - savedBytes >= SAVE_EVERY_BYTES) {
        save();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void complete() {
    total = size;
  }

  private void save() throws IOException {
    content.getFD().sync();
    stateFile.write(new State(checksum, validator, total, size));
    savedBytes = size;
  }

  @Override
  public void close() throws IOException {
    try (content) {
      save();
    }
  }
}
