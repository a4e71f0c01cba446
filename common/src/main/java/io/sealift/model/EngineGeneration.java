package io.sealift.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/**
 * Counts the changes of the engine's owner, from 1 upwards. Late records of an older generation are
 * ignored.
 */
public record EngineGeneration(@JsonValue long number) implements Comparable<EngineGeneration> {
  /** The generation of a new cluster, before any coordinator has owned the engine. */
  public static final EngineGeneration NONE = new EngineGeneration(0);

  @JsonCreator
  public EngineGeneration {
    if (number < 0) {
      throw new IllegalArgumentException("generation must not be negative: " + number);
    }
  }

  public EngineGeneration next() {
    return new EngineGeneration(number + 1);
  }

  @Override
  public int compareTo(EngineGeneration other) {
    return Long.compare(number, other.number);
  }
}
