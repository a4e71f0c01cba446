package io.sealift.operations.audit;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.io.input.ReversedLinesFileReader;
import org.jspecify.annotations.Nullable;

/**
 * Reads an audit file and its rotated predecessors, newest record first. Confined to one thread.
 */
final class ReverseAuditFileReader implements Closeable {
  private static final int BLOCK_BYTES = 64 << 10;
  // Reads time and id without parsing the whole record, because a search may skip millions of
  // records.
  private static final Pattern RECORD_PREFIX =
      Pattern.compile("\\{\"time\":\"([^\"Z]{1,40})Z\",\"id\":\"([^\"]{1,200})\"");

  /**
   * A line of the audit file that begins with a record's time and id.
   *
   * @param time the timestamp without its trailing Z, so that timestamps sort correctly as strings
   */
  record Line(String time, String id, String text) {}

  private final Path file;
  private final int maxRotatedFiles;
  private int fileNumber;
  private @Nullable ReversedLinesFileReader reader;
  private Optional<Line> current = Optional.empty();

  ReverseAuditFileReader(Path file, int maxRotatedFiles) throws IOException {
    this.file = file;
    this.maxRotatedFiles = maxRotatedFiles;
    advance();
  }

  /**
   * Returns the current line without consuming it, or empty if no lines are left. {@link #advance}
   * moves to the next older line.
   */
  Optional<Line> peek() {
    return current;
  }

  void advance() throws IOException {
    do {
      current = fileNumber <= maxRotatedFiles ? read() : Optional.empty();
    } while (current.isEmpty() && fileNumber <= maxRotatedFiles);
  }

  /**
   * Reads one line backward. Returns empty if the line is not an audit record, or if the file is
   * exhausted; the next call then reads the next older file.
   */
  private Optional<Line> read() throws IOException {
    ReversedLinesFileReader lines = reader == null ? open() : reader;
    reader = lines;
    @Nullable String text = lines == null ? null : lines.readLine();
    if (text == null) {
      close();
      fileNumber++;
      return Optional.empty();
    }
    Matcher matcher = RECORD_PREFIX.matcher(text);
    return matcher.lookingAt()
        ? Optional.of(new Line(matcher.group(1), matcher.group(2), text))
        : Optional.empty();
  }

  private @Nullable ReversedLinesFileReader open() throws IOException {
    Path rotatedFile = AuditFile.rotatedFile(file, fileNumber);
    if (!Files.exists(rotatedFile)) {
      return null;
    }
    try {
      return ReversedLinesFileReader.builder()
          .setPath(rotatedFile)
          .setBufferSize(BLOCK_BYTES)
          .setCharset(US_ASCII)
          .get();
    } catch (NoSuchFileException e) {
      // The file was rotated after the existence check above.
      return null;
    }
  }

  @Override
  public void close() throws IOException {
    if (reader != null) {
      reader.close();
      reader = null;
    }
  }
}
