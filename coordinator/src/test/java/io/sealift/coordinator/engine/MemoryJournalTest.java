package io.sealift.coordinator.engine;

import io.sealift.coordinator.engine.Journal.ClaimResult;
import io.sealift.coordinator.state.Entity;
import io.sealift.model.EngineGeneration;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** The simulation's journal keeps the promises of the real one. */
class MemoryJournalTest extends JobJournalContract {
  private final MemoryJournal journal = new MemoryJournal(batch -> {});

  @Override
  protected Journal open() {
    return new Owner();
  }

  private final class Owner implements Journal {
    private EngineGeneration generation = EngineGeneration.NONE;

    @Override
    public ClaimResult claim(String coordinatorId) {
      ClaimResult claimed =
          journal.claim(
              coordinatorId, Instant.EPOCH, journal.follow(MemoryJournal.Reading.COMPACTED_BYTES));
      generation = claimed.generation();
      return claimed;
    }

    @Override
    public void append(Map<String, Optional<Entity>> records, Outbox outbox)
        throws JournalAccessLostException {
      if (journal.isFenced(generation)) {
        throw new JournalAccessLostException("cannot append", new IOException("deposed"));
      }
      journal.land(generation, records);
    }

    @Override
    public void close() {}
  }
}
