package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.sealift.protocol.message.JournalHistory;
import java.util.List;

/**
 * The completed terms of the {@link JournalHistory}. As in Raft, a term is a period in which one
 * coordinator owns the engine. This record changes only when a coordinator takes over the engine.
 */
@JsonTypeName("ended-terms")
public record PastEngineTerms(List<JournalHistory.Term> terms) implements Entity {
  public static final String KEY = "engine/terms";

  public PastEngineTerms {
    terms = List.copyOf(terms);
  }

  @Override
  public String key() {
    return KEY;
  }
}
