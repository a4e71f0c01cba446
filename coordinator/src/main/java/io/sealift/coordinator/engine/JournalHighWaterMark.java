package io.sealift.coordinator.engine;

import io.sealift.model.EngineGeneration;
import io.sealift.protocol.message.JournalHistory;
import io.sealift.protocol.message.JournalPosition;
import io.sealift.runtime.file.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The journal's high-water mark: a file with the newest generation that this coordinator has seen.
 * If the journal ends at an older generation, it has lost records: it was deleted, truncated, or
 * restored from an old backup. A coordinator that continued from there would forget jobs, and would
 * delete the data of images that it does not know.
 *
 * <p>The file's second line holds the newest {@link JournalPosition}, to detect a journal that has
 * lost only its last records. Such a journal is treated like a restored backup. Thread-safe.
 */
public final class JournalHighWaterMark {
  private static final Logger LOGGER = LoggerFactory.getLogger(JournalHighWaterMark.class);
  private final Path file;
  private EngineGeneration newest;
  private JournalPosition position;

  private JournalHighWaterMark(Path file, EngineGeneration newest, JournalPosition position) {
    this.file = file;
    this.newest = newest;
    this.position = position;
  }

  /**
   * Opens the file. If it does not exist, no generation was seen yet.
   *
   * @throws IOException if the file cannot be read, has no valid content, or is of another format
   */
  public static JournalHighWaterMark open(Path file) throws IOException {
    if (!Files.exists(file)) {
      return new JournalHighWaterMark(file, EngineGeneration.NONE, JournalPosition.START);
    }
    String[] lines = Files.readString(file, StandardCharsets.ISO_8859_1).strip().split("\n", 2);
    Optional<EngineGeneration> generation =
        JournalCodec.parse("the cluster in " + file.getParent(), lines[0]);
    Optional<JournalPosition> position =
        lines.length == 1 ? Optional.of(JournalPosition.START) : JournalPosition.parse(lines[1]);
    if (generation.isEmpty() || position.isEmpty()) {
      throw new IOException(
          "cannot use %s: it does not contain a generation of the journal; delete it, and try again"
              .formatted(file));
    }
    return new JournalHighWaterMark(file, generation.get(), position.get());
  }

  public synchronized EngineGeneration newest() {
    return newest;
  }

  public synchronized void recordGeneration(EngineGeneration generation) {
    if (generation.compareTo(newest) <= 0) {
      return;
    }
    newest = generation;
    save();
  }

  /**
   * Saves the journal's current end as the newest position seen. If the journal's history lacks the
   * stored position, that position stays, because it proves that records were lost.
   */
  public synchronized void recordPosition(JournalHistory history) {
    if (!history.lacks(position) && !history.end().equals(position)) {
      position = history.end();
      save();
    }
  }

  public synchronized JournalPosition position() {
    return position;
  }

  private void save() {
    String positionLine = position.equals(JournalPosition.START) ? "" : position.text() + "\n";
    try {
      // The coordinators of the Compose cluster share their directory.
      AtomicFile.writeShared(
          file, (JournalCodec.text(newest) + "\n" + positionLine).getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      // Only warn, because the journal is intact. The only risk is that, after a restart, this
      // coordinator cannot detect lost journal records.
      LOGGER
          .atWarn()
          .addKeyValue("file", file)
          .setCause(e)
          .log("generation of the journal not saved");
    }
  }

  /**
   * Returns an error message with advice if the journal ends at an older generation ({@code
   * journalGeneration}) than this coordinator has seen, and so has lost records.
   */
  public synchronized Optional<String> problem(EngineGeneration journalGeneration) {
    return journalGeneration.compareTo(newest) >= 0
        ? Optional.empty()
        : Optional.of(
            ("the journal has lost records: it ends at generation %d, and %s has seen generation"
                    + " %d. Run sealift restore FILE. Without a backup, delete that file on every"
                    + " coordinator, and run sealift rebuild")
                .formatted(journalGeneration.number(), file, newest.number()));
  }
}
