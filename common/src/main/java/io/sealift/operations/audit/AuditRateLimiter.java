package io.sealift.operations.audit;

import io.sealift.protocol.audit.AuditEntry;
import io.sealift.protocol.audit.AuditEntry.Outcome;
import io.sealift.protocol.audit.AuditEntry.What;
import io.sealift.protocol.audit.AuditEntry.Who;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Limits the audit records per account and minute, so that an account cannot flood the log to erase
 * its earlier actions. Actions above the limit are only counted, with one summary record for each
 * kind of action. Not thread-safe: the caller must hold a lock.
 */
final class AuditRateLimiter {
  /** How many accepted actions of one account go into the main audit file per minute. */
  static final int MAX_ACCEPTED = 1_000;

  /** How many refused actions of one account get an audit record per minute. */
  static final int MAX_REFUSED = 100;

  /**
   * The maximum number of audit records per minute for refused requests that lack a valid
   * signature. All client addresses share this limit.
   */
  static final int MAX_UNSIGNED = 1_000;

  /**
   * The value of {@code action} in an audit record that only counts the refused requests above the
   * rate limit.
   */
  static final String REFUSED_REQUESTS = "requests refused";

  /**
   * The error codes of rate-limited requests. Such requests get no individual audit record, and are
   * only counted in a summary.
   */
  private static final Set<String> THROTTLING_CODES = Set.of("TOO_MANY_REQUESTS", "Throttling");

  /**
   * The number of audit records per minute that is guaranteed to each access key, even if another
   * key has used up the account's limit.
   */
  static final int RESERVED_FOR_KEY = 10;

  private static final int MAX_SUMMARIES = 1_000;
  private static final long MINUTE_SECONDS = 60;

  private record Spender(Optional<String> account, boolean isAccepted) {
    int limit() {
      if (isAccepted) {
        return MAX_ACCEPTED;
      }
      return account.isPresent() ? MAX_REFUSED : MAX_UNSIGNED;
    }
  }

  private record Summary(Who who, String action, Outcome outcome) {
    private static final Who OTHERS =
        new Who(Optional.empty(), Optional.empty(), Optional.empty(), Optional.of("others"));

    /**
     * Returns the key under which an entry above the rate limit is counted: its client, action and
     * outcome. All refused actions share one name, because a client could otherwise create any
     * number of keys by inventing action names.
     */
    static Summary of(AuditEntry entry) {
      Who who = entry.who();
      Optional<String> address = who.account().isPresent() ? Optional.empty() : who.address();
      return new Summary(
          new Who(
              who.account(),
              Optional.empty(),
              who.account().isPresent() ? who.accessKeyId() : Optional.empty(),
              address),
          entry.outcome() == Outcome.ACCEPTED ? entry.what().action() : REFUSED_REQUESTS,
          entry.outcome());
    }

    Summary ofOthers() {
      return new Summary(
          OTHERS, outcome == Outcome.ACCEPTED ? "requests accepted" : REFUSED_REQUESTS, outcome);
    }

    AuditEntry entry(long count) {
      return new AuditEntry(
          who, What.of(action), List.of(), outcome, Optional.empty(), Optional.of(count));
    }
  }

  private final Map<Spender, Integer> recordCounts = new HashMap<>();
  private final Map<Summary, Long> suppressedCounts = new LinkedHashMap<>();
  private final Map<String, Integer> recordCountsByKey = new HashMap<>();
  private long windowMinute;

  /**
   * Returns whether the entry is within this minute's limit of audit records. If it is not, counts
   * it for a later summary record.
   */
  boolean tryAcquire(AuditEntry entry, Instant now) {
    long currentMinute = Math.floorDiv(now.getEpochSecond(), MINUTE_SECONDS);
    if (currentMinute != windowMinute) {
      windowMinute = currentMinute;
      recordCounts.clear();
      recordCountsByKey.clear();
    }
    Spender spender = new Spender(entry.who().account(), entry.outcome() == Outcome.ACCEPTED);
    if (!THROTTLING_CODES.contains(entry.code().orElse("")) && countRecord(spender, entry.who())) {
      return true;
    }
    Summary summary = Summary.of(entry);
    boolean hasRoom =
        suppressedCounts.size() < MAX_SUMMARIES || suppressedCounts.containsKey(summary);
    suppressedCounts.merge(hasRoom ? summary : summary.ofOthers(), 1L, Long::sum);
    return false;
  }

  private boolean countRecord(Spender spender, Who who) {
    boolean isReserved =
        who.account().isPresent()
            && who.accessKeyId().isPresent()
            && recordCountsByKey.merge(who.accessKeyId().get(), 1, Integer::sum)
                <= RESERVED_FOR_KEY;
    return recordCounts.merge(spender, 1, Integer::sum) <= spender.limit() || isReserved;
  }

  /**
   * Returns summary entries for the actions that exceeded the rate limit, and resets their counts.
   * Actions are grouped by client (account or address), action name and outcome.
   */
  List<AuditEntry> drainSummaries() {
    List<AuditEntry> summaries = new ArrayList<>();
    suppressedCounts.forEach((summary, count) -> summaries.add(summary.entry(count)));
    suppressedCounts.clear();
    return summaries;
  }
}
