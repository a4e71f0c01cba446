package io.sealift.protocol.message;

import java.util.List;
import java.util.stream.Stream;

/**
 * The terms that have led to the journal's present position, like Kafka's list of leader epochs.
 * Sites, the engine and coordinators all detect lost decisions with {@link #lacks}, so a site
 * refuses a view exactly when it can prove a loss.
 *
 * @param earlier the ended terms, the oldest first
 */
public record JournalHistory(JournalPosition end, List<Term> earlier) {
  /**
   * The most terms that a history keeps. Older ones are dropped, because each view carries the
   * whole list.
   */
  public static final int MOST_TERMS = 100;

  /** The time in which one coordinator owned the engine, and its last revision. */
  public record Term(String id, long revision) {}

  public JournalHistory {
    earlier =
        List.copyOf(earlier.subList(Math.max(0, earlier.size() - MOST_TERMS), earlier.size()));
  }

  /**
   * Whether the position has decisions that this history does not have. Positions from before a
   * restore never count, because the restore has already dealt with their loss.
   */
  public boolean lacks(JournalPosition seen) {
    if (seen.journal() != end.journal()) {
      return seen.journal() > end.journal();
    }
    // A site that was away for long may name a dropped term, which must raise no false alarm.
    boolean mayBeDropped =
        earlier.size() == MOST_TERMS && seen.revision() < earlier.get(0).revision();
    return !mayBeDropped
        && terms()
            .noneMatch(term -> term.id().equals(seen.term()) && seen.revision() <= term.revision());
  }

  /** Returns the history after a coordinator has taken over the engine. */
  public JournalHistory inNewTerm(String id) {
    return new JournalHistory(
        new JournalPosition(end.journal(), id, end.revision() + 1), terms().toList());
  }

  private Stream<Term> terms() {
    return Stream.concat(earlier.stream(), Stream.of(new Term(end.term(), end.revision())));
  }
}
