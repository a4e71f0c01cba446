package io.sealift.coordinator.state;

import io.sealift.model.EngineGeneration;
import java.time.Instant;

/**
 * The coordinator that owns the engine, and its generation. The journal holds exactly one such
 * record.
 */
public record EngineClaim(EngineGeneration generation, String coordinatorId, Instant at)
    implements Entity {
  public static final String KEY = "engine/claim";

  @Override
  public String key() {
    return KEY;
  }
}
