package io.sealift.client.download;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.file.AtomicFile;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The bytes of a download so far, and a state file beside them. The state counts only bytes that
 * are on the disk for sure, so a power failure leaves no wrong ones. Confined to one thread.
 *
 * <p>Writes throw {@link UncheckedIOException}, so that no retry takes them for a failure of the
 * network.
 */
final class PartialFile implements AutoCloseable {
  private static final long SAVE_EVERY_BYTES = 128 << 20;

  /** Unlike a channel, it stays open after an interrupt. */
  private final RandomAccessFile content;

  private final Path stateFile;
  private final String checksum;
  private String validator = "";
  private long total = -1;
  private long size;
  private long saved;

  /**
   * Opens or creates the file. The caller has its lock.
   *
   * @param checksum the expected one, or an empty text; bytes for another checksum are dropped
   */
  PartialFile(Path file, String checksum) throws IOException {
    this.stateFile = file.resolveSibling(".state.json");
    this.checksum = checksum;
    JsonNode state = readState();
    long bytes = state.path("bytes").asLong();
    if (state.path("checksum").asText().equals(checksum)
        && bytes > 0
        && bytes <= file.toFile().length()) {
      validator = state.path("validator").asText();
      total = state.path("total").asLong(-1);
      size = bytes;
      saved = bytes;
    } else {
      Files.deleteIfExists(stateFile);
    }
    content = new RandomAccessFile(file.toFile(), "rw");
    // A whole file must keep its time, or the import takes it for another file.
    if (content.length() > size) {
      content.setLength(size);
    }
    content.seek(size);
  }

  private JsonNode readState() {
    try {
      return StrictJson.mapper().readTree(Files.readAllBytes(stateFile));
    } catch (IOException e) {
      return StrictJson.mapper().createObjectNode();
    }
  }

  /** The bytes that have arrived. */
  long size() {
    return size;
  }

  /** The size of the whole file, or -1 if the server has not told it. */
  long total() {
    return total;
  }

  /** The server's strong ETag or time of the last change for these bytes, or an empty text. */
  String validator() {
    return validator;
  }

  /** Drops all bytes, for the server's file with this validator and size. */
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
      content.write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
      size += bytes.remaining();
      if (size - saved >= SAVE_EVERY_BYTES) {
        save();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Notes that the file is whole. */
  void complete() {
    total = size;
  }

  private void save() throws IOException {
    content.getFD().sync();
    JsonNode state =
        StrictJson.mapper()
            .createObjectNode()
            .put("checksum", checksum)
            .put("validator", validator)
            .put("total", total)
            .put("bytes", size);
    AtomicFile.writePrivate(stateFile, StrictJson.mapper().writeValueAsBytes(state));
    saved = size;
  }

  @Override
  public void close() throws IOException {
    try (content) {
      save();
    }
  }
}
