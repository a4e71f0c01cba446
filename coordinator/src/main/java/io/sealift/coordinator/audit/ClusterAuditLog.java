package io.sealift.coordinator.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.coordinator.progress.CoordinatorRoster;
import io.sealift.operations.audit.AuditReader;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.audit.AuditSearch.Found;
import io.sealift.protocol.audit.AuditSearch.Question;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Searches the audit logs of all coordinators as one log, newest record first. Each coordinator
 * writes only its own file, so a result names the coordinators that could not be asked.
 * Thread-safe.
 *
 * <p>With several coordinators, a result's {@code next} holds a position in each log that has more
 * records, as {@code COORDINATOR=RECORD,...}. So any coordinator can continue the search.
 *
 * @param ownLog empty if this coordinator has no audit file
 */
public record ClusterAuditLog(
    Optional<AuditReader> ownLog, CoordinatorRoster roster, AuditLogSource otherLogs) {

  /** The unread part of one coordinator's result, and the id of the last record that was taken. */
  private static final class Cursor {
    final Deque<JsonNode> records;
    final Optional<String> next;
    String position;

    Cursor(Found found, String position) {
      this.records = new ArrayDeque<>(found.records());
      this.next = found.next();
      this.position = position;
    }

    /** Whether the log has older records that are not here, and might be the newest of all. */
    boolean needsRefill() {
      return records.isEmpty() && next.isPresent();
    }

    Instant newestTime() {
      return Instant.parse(records.element().path("time").asText());
    }

    Optional<String> continuation() {
      return records.isEmpty() ? next : Optional.of(position);
    }
  }

  /**
   * Searches this coordinator's log at once, and then waits for the others.
   *
   * @throws IOException if this coordinator's log cannot be read
   */
  public CompletionStage<Found> find(Question question) throws IOException {
    Map<String, String> positions = positionsOf(question);
    Map<String, CompletableFuture<Optional<Found>>> results = new TreeMap<>();
    for (var position : positions.entrySet()) {
      Question own =
          question.withBefore(Optional.of(position.getValue()).filter(id -> !id.isEmpty()));
      results.put(position.getKey(), findIn(position.getKey(), own));
    }
    return CompletableFuture.allOf(results.values().toArray(CompletableFuture[]::new))
        .thenApply(done -> {
          Map<String, Cursor> cursors = new TreeMap<>();
          Set<String> missing = new TreeSet<>(roster.absent());
          results.forEach((id, result) ->
              result
                  .join()
                  .ifPresentOrElse(
                      found -> cursors.put(id, new Cursor(found, positions.getOrDefault(id, ""))),
                      () -> missing.add(id)));
          List<JsonNode> records =
              merge(cursors.values(), question.limit().orElse(Question.MAX_LIMIT));
          return new Found(
              records,
              next(cursors),
              Optional.of(List.copyOf(missing)).filter(ids -> !ids.isEmpty()));
        });
  }

  private CompletableFuture<Optional<Found>> findIn(String coordinatorId, Question question)
      throws IOException {
    if (roster.others().contains(coordinatorId)) {
      return otherLogs
          .find(coordinatorId, question)
          .handle((found, failure) -> Optional.ofNullable(found));
    }
    return CompletableFuture.completedFuture(
        coordinatorId.equals(roster.ownId()) && ownLog.isPresent()
            ? Optional.of(ownLog.get().find(question))
            : Optional.empty());
  }

  /** Returns the record after which each log is searched; an empty id stands for its newest end. */
  private Map<String, String> positionsOf(Question question) {
    String before = question.before().orElse("");
    Map<String, String> positions = new TreeMap<>();
    if (before.contains("=")) {
      for (String position : before.split(",", -1)) {
        int separator = position.lastIndexOf('=');
        if (separator < 0) {
          throw RefusedException.invalid(
              "before", "must be the value of next in the previous result");
        }
        positions.put(position.substring(0, separator), position.substring(separator + 1));
      }
    } else {
      positions.put(roster.ownId(), before);
      roster.others().forEach(id -> positions.put(id, before));
    }
    return positions;
  }

  private static List<JsonNode> merge(Collection<Cursor> cursors, int limit) {
    List<JsonNode> merged = new ArrayList<>();
    while (merged.size() < limit && cursors.stream().noneMatch(Cursor::needsRefill)) {
      Optional<Cursor> newest =
          cursors.stream()
              .filter(cursor -> !cursor.records.isEmpty())
              .max(Comparator.comparing(Cursor::newestTime));
      if (newest.isEmpty()) {
        break;
      }
      JsonNode record = newest.get().records.remove();
      newest.get().position = record.path("id").asText();
      merged.add(record);
    }
    return merged;
  }

  private Optional<String> next(Map<String, Cursor> cursors) {
    if (roster.others().isEmpty() && cursors.size() == 1) {
      return cursors.values().iterator().next().continuation();
    }
    List<String> positions = new ArrayList<>();
    cursors.forEach((id, cursor) ->
        cursor.continuation().ifPresent(record -> positions.add(id + "=" + record)));
    return Optional.of(String.join(",", positions)).filter(text -> !text.isEmpty());
  }
}
