package io.sealift.coordinator.engine;

import io.sealift.coordinator.state.EngineClaim;
import io.sealift.coordinator.state.Entity;
import io.sealift.model.EngineGeneration;
import java.util.Optional;

/**
 * Accepts only records that the owner of the engine wrote during its own generation. An old owner
 * may still append records after a newer one has claimed the engine. All readers ignore these
 * records by the same rule. Not thread-safe.
 */
public final class GenerationFence {
  private EngineGeneration current = EngineGeneration.NONE;

  /** Whether a record is valid. A valid {@link EngineClaim} starts a new generation. */
  public boolean accepts(EngineGeneration writer, Optional<Entity> entity) {
    if (writer.compareTo(current) < 0) {
      return false;
    }
    if (entity.isPresent() && entity.get() instanceof EngineClaim) {
      current = writer;
    }
    return true;
  }

  public EngineGeneration current() {
    return current;
  }
}
