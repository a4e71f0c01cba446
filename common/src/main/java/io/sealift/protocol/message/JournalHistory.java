package io.sealift.protocol.message;

import java.util.List;
import java.util.stream.Stream;

/**
 * The journal's current state and the terms that led to it, like Kafka's list of leader epochs. A
 * term is a period in which one coordinator owned the engine. Sites and the head office use {@link
 * #lacks} to detect that the journal has lost decisions which they have already seen.
 *
 * @param earlier the ended terms, the oldest first
 */
public record JournalHistory(JournalPosition end, List<Term> earlier) {
  /**
   * The maximum number of terms (periods in which one coordinator owned the engine) that a history
   * keeps. Older ones are dropped, because each view carries the whole list.
   */
  public static final int MAX_TERMS = 100;

  /**
   * A period in which one coordinator owned the engine, with the last journal revision of that
   * period.
   */
  public record Term(String id, long revision) {}

  public JournalHistory {
    earlier = List.copyOf(earlier.subList(Math.max(0, earlier.size() - MAX_TERMS), earlier.size()));
  }

  /**
   * Whether this journal has lost decisions: true if {@code observed}, a state of the journal that
   * a site or coordinator has observed, is not part of this history. States from before the last
   * restore give false, because the restore has already handled that loss.
   */
  public boolean lacks(JournalPosition observed) {
    if (observed.journal() != end.journal()) {
      return observed.journal() > end.journal();
    }
    // A site that was offline for long may have seen a position from before the oldest retained
    // term. That does not indicate lost records.
    boolean mayBeDropped =
        earlier.size() == MAX_TERMS && observed.revision() < earlier.get(0).revision();
    return !mayBeDropped
        && terms()
            .noneMatch(term ->
                term.id().equals(observed.term()) && observed.revision() <= term.revision());
  }

  /**
   * Returns this history with the current term ended, and a new term {@code id} begun at the next
   * revision. Called when a coordinator takes over the engine.
   */
  public JournalHistory inNewTerm(String id) {
    return new JournalHistory(
        new JournalPosition(end.journal(), id, end.revision() + 1), terms().toList());
  }

  private Stream<Term> terms() {
    return Stream.concat(earlier.stream(), Stream.of(new Term(end.term(), end.revision())));
  }
}
