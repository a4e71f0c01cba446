package io.sealift.protocol.audit;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/** The request and the result of a search in the audit log. */
public final class AuditSearch {
  private AuditSearch() {}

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
    /** The most records in one result. */
    public static final int MAX_LIMIT = 1_000;

    public Question {
      if (limit.isPresent() && (limit.get() < 1 || limit.get() > MAX_LIMIT)) {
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
}
