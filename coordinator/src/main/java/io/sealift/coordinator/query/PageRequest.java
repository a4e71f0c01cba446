package io.sealift.coordinator.query;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Selects a part of a list.
 *
 * @param offset how many items to skip; by default, none
 * @param limit 1 to 1000 items; by default, all
 */
public record PageRequest(Optional<Integer> offset, Optional<Integer> limit) {
  private static final int MOST = 1_000;

  public PageRequest {
    if (offset.orElse(0) < 0) {
      throw new IllegalArgumentException("offset: must be a number from 0");
    }
    if (limit.isPresent() && (limit.get() < 1 || limit.get() > MOST)) {
      throw new IllegalArgumentException("limit: must be 1 to 1000, not " + limit.get());
    }
  }

  /** A part of a list, and the length of the complete list. */
  public record Slice<T>(List<T> shown, int total) {}

  /** Returns this page of a list. Converts only the items on the page. */
  <S, T> Slice<T> of(List<S> all, Function<S, T> made) {
    int from = Math.min(offset.orElse(0), all.size());
    int length = Math.min(limit.orElse(Integer.MAX_VALUE), all.size() - from);
    return new Slice<>(all.subList(from, from + length).stream().map(made).toList(), all.size());
  }
}
