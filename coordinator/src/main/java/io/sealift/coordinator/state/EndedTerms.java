package io.sealift.coordinator.state;

import io.sealift.protocol.message.JournalHistory;
import java.util.List;

/** The earlier terms of the {@link JournalHistory}. They change only at a takeover. */
public record EndedTerms(List<JournalHistory.Term> terms) implements Entity {
  public static final String KEY = "engine/terms";

  public EndedTerms {
    terms = List.copyOf(terms);
  }

  @Override
  public String key() {
    return KEY;
  }
}
