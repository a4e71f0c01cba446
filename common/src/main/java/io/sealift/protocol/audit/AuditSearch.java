package io.sealift.protocol.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.soabase.recordbuilder.core.RecordBuilder;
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
   * @param before the {@code next} of the previous result; only older records are selected. A
   *     record's id continues only in the log of the coordinator that has written it
   * @param limit 1 to 1000 records, by default 1000
   * @param steps false leaves out the technical steps of an activity, such as each upload of an
   *     import
   */
  @RecordBuilder
  public record Question(
      Optional<AuditEntry.Outcome> outcome,
      Optional<String> search,
      Optional<String> before,
      Optional<Integer> limit,
      Optional<Boolean> steps)
      implements AuditSearchQuestionBuilder.With {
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
   * @param next the value to pass as {@code before} in the next {@link Question}, to get older
   *     records; absent at the end of the log
   * @param missingCoordinators the coordinators whose records are missing, because they do not
   *     answer or have no audit file; absent if the result is complete
   */
  public record Found(
      List<JsonNode> records, Optional<String> next, Optional<List<String>> missingCoordinators) {
    public Found(List<JsonNode> records, Optional<String> next) {
      this(records, next, Optional.empty());
    }

    public Found {
      records = List.copyOf(records);
    }
  }
}
