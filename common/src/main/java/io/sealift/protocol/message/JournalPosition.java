package io.sealift.protocol.message;

import java.util.Optional;

/**
 * Identifies a point in the journal's history. Sites and coordinators remember the newest position
 * that they have seen, to detect when the journal has lost records.
 *
 * @param journal when the journal was created, restored or rebuilt, in milliseconds since 1970.
 *     This is its <em>epoch</em>, which grows with each restore
 * @param term drawn at random each time that a coordinator takes over the engine. A head office
 *     that starts from older files reuses revision numbers, but in another term
 * @param revision grows with each change that may concern a view
 */
public record JournalPosition(long journal, String term, long revision) {
  /**
   * The initial position, before any decision. It is part of every journal's history, so it never
   * indicates lost decisions.
   */
  public static final JournalPosition START = new JournalPosition(-1, "", 0);

  public JournalPosition {
    if (!term.matches("[a-z0-9]{0,20}")) {
      throw new IllegalArgumentException("a term has at most 20 lower-case letters and digits");
    }
  }

  public String text() {
    return journal + ":" + term + ":" + revision;
  }

  /** Reads what {@link #text} writes. Empty for any other text. */
  public static Optional<JournalPosition> parse(String text) {
    if (!text.matches("-?\\d{1,18}:[a-z0-9]{0,20}:\\d{1,18}")) {
      return Optional.empty();
    }
    String[] parts = text.split(":", -1);
    return Optional.of(
        new JournalPosition(Long.parseLong(parts[0]), parts[1], Long.parseLong(parts[2])));
  }
}
