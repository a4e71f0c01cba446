package io.sealift.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/**
 * Names the data key of a snapshot, because two attempts to prepare the same snapshot create
 * different keys. The id is part of the authenticated data of every block. Form: {@code c-} and up
 * to 32 lower-case letters or digits.
 */
public record SealId(@JsonValue String value) implements ComparableId<SealId> {
  public static final String PREFIX = "c-";

  @JsonCreator
  public SealId {
    IdFormat.requirePrefixed("seal id", PREFIX, value);
  }

  @Override
  public String toString() {
    return value;
  }
}
