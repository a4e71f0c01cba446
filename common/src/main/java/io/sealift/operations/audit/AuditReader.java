package io.sealift.operations.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.operations.audit.ReverseAuditFileReader.Line;
import io.sealift.protocol.message.StrictJson;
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
 * @param kept how many rotated files to search for each kind of audit file
 * @param mostLookedAt the most records that one search reads
 */
public record AuditReader(Path file, int kept, int mostLookedAt) {
  /** The most records that one search reads. A record has about 450 bytes. */
  private static final int MOST_LOOKED_AT = 200_000;

  /** Returns a reader, or empty if the settings name no audit file. */
  public static Optional<AuditReader> of(AuditSettings settings) {
    return settings.file().map(file -> new AuditReader(file, settings.kept(), MOST_LOOKED_AT));
  }

  /**
   * A query for audit records.
   *
   * @param search any part of the record's line, for example an account or an id, in upper or lower
   *     case
   * @param before a record id; only older records are selected
   * @param limit 1 to 1000 records, by default 1000
   */
  public record Question(
      Optional<AuditEntry.Outcome> outcome,
      Optional<String> search,
      Optional<String> before,
      Optional<Integer> limit) {
    private static final int MOST = 1_000;

    public Question {
      if (limit.isPresent() && (limit.get() < 1 || limit.get() > MOST)) {
        throw new IllegalArgumentException("limit: must be 1 to 1000, not " + limit.get());
      }
    }
  }

  /**
   * The selected records, newest first.
   *
   * @param next the id to pass as {@code before} in the next {@link Question}, to get older
   *     records; absent at the end of the log
   */
  public record Found(List<JsonNode> records, Optional<String> next) {
    public Found {
      records = List.copyOf(records);
    }
  }

  /**
   * Searches the log from its newest record. If the result is full, or the search takes too long,
   * the result says where to continue.
   *
   * @throws IOException if a file cannot be read
   */
  public Found find(Question question) throws IOException {
    Search search = new Search(question);
    List<Path> files = AuditSettings.files(file);
    try (ReverseAuditFileReader accepted = new ReverseAuditFileReader(files.get(0), kept);
        ReverseAuditFileReader refused = new ReverseAuditFileReader(files.get(1), kept);
        ReverseAuditFileReader surplus = new ReverseAuditFileReader(files.get(2), kept)) {
      List<ReverseAuditFileReader> all = List.of(accepted, refused, surplus);
      for (Optional<ReverseAuditFileReader> at = newest(all); at.isPresent(); at = newest(all)) {
        if (search.isFull()) {
          return new Found(search.found, Optional.ofNullable(search.last));
        }
        search.look(at.get().next().orElseThrow());
        at.get().advance();
      }
    }
    return new Found(search.found, Optional.empty());
  }

  /** Returns the reader that is positioned at the most recent record. */
  private static Optional<ReverseAuditFileReader> newest(List<ReverseAuditFileReader> files) {
    return files.stream()
        .filter(file -> file.next().isPresent())
        .max(Comparator.comparing(file -> file.next().orElseThrow().time()));
  }

  private final class Search {
    private final Question question;
    private final Optional<String> text;
    private final List<JsonNode> found = new ArrayList<>();
    private final Set<String> ids = new HashSet<>();
    private boolean isReached;
    private int lookedAt;
    private @Nullable String last;

    Search(Question question) {
      this.question = question;
      this.text = question.search().map(part -> part.toLowerCase(Locale.ROOT));
      this.isReached = question.before().isEmpty();
    }

    boolean isFull() {
      return found.size() == question.limit().orElse(Question.MOST) || lookedAt == mostLookedAt;
    }

    void look(Line line) {
      if (!isReached) {
        isReached = question.before().equals(Optional.of(line.id()));
        return;
      }
      lookedAt++;
      last = line.id();
      if (text.isPresent() && !line.text().toLowerCase(Locale.ROOT).contains(text.get())) {
        return;
      }
      Optional<JsonNode> read = parsed(line.text());
      if (read.isPresent() && hasOutcome(read.get()) && ids.add(line.id())) {
        found.add(read.get());
      }
    }

    private boolean hasOutcome(JsonNode read) {
      return question
          .outcome()
          .map(outcome -> outcome.name().equals(read.path("outcome").asText()))
          .orElse(true);
    }
  }

  /**
   * Parses a record. Empty for an incomplete line, which a full disk or a killed process leaves.
   */
  private static Optional<JsonNode> parsed(String line) {
    try {
      JsonNode node = StrictJson.mapper().readTree(line);
      return node.isObject() ? Optional.of(node) : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
