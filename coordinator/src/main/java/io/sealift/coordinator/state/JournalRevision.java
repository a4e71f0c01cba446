package io.sealift.coordinator.state;

import io.sealift.protocol.message.JournalHistory;
import io.sealift.protocol.message.JournalPosition;
import java.time.Instant;
import java.util.List;

/**
 * A counter of the journal's changes, with the id of the term (one coordinator's ownership of the
 * engine) in which it last advanced. Both go into a {@link JournalPosition}, which is used to
 * detect lost journal records.
 */
public record JournalRevision(String term, long revision) implements Entity {
  public static final String KEY = "engine/revision";

  /**
   * The key prefixes of the records that do not advance the revision, because they change with each
   * step of a copy and are in no site's view.
   */
  private static final List<String> UNCOUNTED_KEY_PREFIXES =
      List.of(SealedSegment.KIND, AgentTask.KIND, TargetCopy.KIND, CopyJob.KIND);

  @Override
  public String key() {
    return KEY;
  }

  /** Whether a change of this record may concern a site's view. */
  public static boolean affectsViews(String key) {
    return UNCOUNTED_KEY_PREFIXES.stream().noneMatch(key::startsWith);
  }

  public static JournalRevision of(EntityLookup state) {
    return state.find(JournalRevision.class, KEY).orElse(new JournalRevision("", 0));
  }

  public JournalRevision next() {
    return new JournalRevision(term, revision + 1);
  }

  public static JournalHistory history(EntityLookup state) {
    JournalRevision last = of(state);
    return new JournalHistory(
        new JournalPosition(journalEpoch(state), last.term, last.revision),
        state
            .find(PastEngineTerms.class, PastEngineTerms.KEY)
            .map(PastEngineTerms::terms)
            .orElse(List.of()));
  }

  /** Returns when the journal was created, restored or rebuilt, in milliseconds since 1970. */
  public static long journalEpoch(EntityLookup state) {
    return Restore.of(state)
        .map(Restore::at)
        .or(() -> state.find(FinishedRestore.class, FinishedRestore.KEY).map(FinishedRestore::at))
        .or(() -> state.account(Account.FIRST_ADMINISTRATOR).map(Account::createdAt))
        .map(Instant::toEpochMilli)
        .orElse(0L);
  }
}
