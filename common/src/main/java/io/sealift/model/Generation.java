package io.sealift.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/**
 * Counts the changes of the engine's owner, from 1 upwards. Late records of an older generation are
 * ignored.
 */
public record Generation(@JsonValue long number) implements Comparable<Generation> {
  /** The generation of a new cluster, before any coordinator has owned the engine. */
  public static final Generation NONE = new Generation(0);

  @JsonCreator
  public Generation {
    if (number < 0) {
      throw new IllegalArgumentException("generation must not be negative: " + number);
    }
  }

  public Generation next() {
    return new Generation(number + 1);
  }

  @Override
  public int compareTo(Generation other) {
    return Long.compare(number, other.number);
  }
}
