package io.sealift.operations.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.operations.audit.ReverseAuditFileReader.Line;
import io.sealift.protocol.audit.AuditSearch.Found;
import io.sealift.protocol.audit.AuditSearch.Question;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Searches all files of an audit log, newest record first. Safe for use by many threads, also while
 * records are written. If the log is rotated during a search, the result can miss records, but
 * contains none twice.
 *
 * @param maxRotatedFiles how many rotated files to search for each kind of audit file
 * @param maxScanned the most records that one search reads
 */
public record AuditReader(Path file, int maxRotatedFiles, int maxScanned) {
  /** The most records that one search reads. A record has about 450 bytes. */
  private static final int MAX_SCANNED = 200_000;

  /** Returns a reader, or empty if the settings name no audit file. */
  public static Optional<AuditReader> of(AuditSettings settings) {
    return settings
        .file()
        .map(file -> new AuditReader(file, settings.maxRotatedFiles(), MAX_SCANNED));
  }

  /**
   * Searches the log from its newest record. If the result is full, or the search takes too long,
   * the result says where to continue.
   *
   * @throws IOException if a file cannot be read
   */
  public Found find(Question query) throws IOException {
    Search search = new Search(query);
    List<Path> files = AuditSettings.files(file);
    try (ReverseAuditFileReader accepted =
            new ReverseAuditFileReader(files.get(0), maxRotatedFiles);
        ReverseAuditFileReader refused = new ReverseAuditFileReader(files.get(1), maxRotatedFiles);
        ReverseAuditFileReader surplus =
            new ReverseAuditFileReader(files.get(2), maxRotatedFiles)) {
      List<ReverseAuditFileReader> readers = List.of(accepted, refused, surplus);
      for (Optional<ReverseAuditFileReader> reader = newest(readers);
          reader.isPresent();
          reader = newest(readers)) {
        if (search.isFull()) {
          return new Found(search.matches, Optional.ofNullable(search.lastScannedId));
        }
        search.scan(reader.get().peek().orElseThrow());
        reader.get().advance();
      }
    }
    return new Found(search.matches, Optional.empty());
  }

  /** Returns the reader that is positioned at the most recent record. */
  private static Optional<ReverseAuditFileReader> newest(List<ReverseAuditFileReader> readers) {
    return readers.stream()
        .filter(reader -> reader.peek().isPresent())
        .max(Comparator.comparing(reader -> reader.peek().orElseThrow().time()));
  }

  private final class Search {
    private final Question query;
    private final Optional<String> text;
    private final List<JsonNode> matches = new ArrayList<>();
    private final Set<String> seenIds = new HashSet<>();
    private boolean isPastCursor;
    private int scannedCount;
    private @Nullable String lastScannedId;

    Search(Question query) {
      this.query = query;
      this.text = query.search().map(term -> term.toLowerCase(Locale.ROOT));
      this.isPastCursor = query.before().isEmpty();
    }

    boolean isFull() {
      return matches.size() == query.limit().orElse(Question.MAX_LIMIT)
          || scannedCount == maxScanned;
    }

    void scan(Line line) {
      if (!isPastCursor) {
        isPastCursor = query.before().equals(Optional.of(line.id()));
        return;
      }
      scannedCount++;
      lastScannedId = line.id();
      if (text.isPresent() && !line.text().toLowerCase(Locale.ROOT).contains(text.get())) {
        return;
      }
      Optional<JsonNode> node = parse(line.text());
      if (node.isPresent()
          && hasOutcome(node.get())
          && !isUnwantedStep(node.get())
          && seenIds.add(line.id())) {
        matches.add(node.get());
      }
    }

    private boolean isUnwantedStep(JsonNode node) {
      return !query.steps().orElse(true) && node.path("what").path("step").asBoolean();
    }

    private boolean hasOutcome(JsonNode node) {
      return query
          .outcome()
          .map(outcome -> outcome.name().equals(node.path("outcome").asText()))
          .orElse(true);
    }
  }

  /**
   * Parses a record. Empty for an incomplete line, which a full disk or a killed process leaves.
   */
  private static Optional<JsonNode> parse(String line) {
    try {
      JsonNode node = StrictJson.mapper().readTree(line);
      return node.isObject() ? Optional.of(node) : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
