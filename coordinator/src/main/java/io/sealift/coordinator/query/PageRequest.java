package io.sealift.coordinator.query;

import io.sealift.coordinator.state.cluster.ClusterState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * Selects a part of a list.
 *
 * @param offset how many items to skip; by default, none
 * @param limit 1 to 1000 items; by default, all
 */
public record PageRequest(Optional<Integer> offset, Optional<Integer> limit) {
  static final int MAX_ITEMS = 1_000;

  public PageRequest {
    if (offset.orElse(0) < 0) {
      throw new IllegalArgumentException("offset: must be a number from 0");
    }
    if (limit.isPresent() && (limit.get() < 1 || limit.get() > MAX_ITEMS)) {
      throw new IllegalArgumentException("limit: must be 1 to 1000, not " + limit.get());
    }
  }

  /** A part of a list, and the length of the complete list. */
  public record Slice<T>(List<T> items, int total) {}

  /** Returns this page of a list. Converts only the items on the page. */
  <S, T> Slice<T> of(List<S> allItems, Function<S, T> convert) {
    int from = Math.min(offset.orElse(0), allItems.size());
    int length = Math.min(limit.orElse(Integer.MAX_VALUE), allItems.size() - from);
    return new Slice<>(
        allItems.subList(from, from + length).stream().map(convert).toList(), allItems.size());
  }

  /**
   * Returns this page of a list that may be very long. Releases the state's lock after about 1,000
   * objects, because answers to all other requests wait for that lock.
   *
   * @param convert returns empty for an item that was deleted or hidden since {@code select}
   * @param countObjects counts the objects in a converted item
   */
  <S, T> Slice<T> read(
      StateReader reader,
      Function<ClusterState, List<S>> select,
      BiFunction<ClusterState, S, Optional<T>> convert,
      ToIntFunction<T> countObjects) {
    Queue<S> remaining = new ArrayDeque<>();
    List<T> items = new ArrayList<>();
    Function<ClusterState, Integer> convertBatch =
        state -> {
          int missingItems = 0;
          int convertedObjects = 0;
          while (convertedObjects < MAX_ITEMS && !remaining.isEmpty()) {
            Optional<T> item = convert.apply(state, remaining.remove());
            item.ifPresent(items::add);
            missingItems += item.isEmpty() ? 1 : 0;
            convertedObjects += item.map(countObjects::applyAsInt).orElse(1);
          }
          return missingItems;
        };
    int total =
        reader.read(state -> {
          Slice<S> page = of(select.apply(state), item -> item);
          remaining.addAll(page.items());
          return page.total() - convertBatch.apply(state);
        });
    while (!remaining.isEmpty()) {
      total -= reader.read(convertBatch);
    }
    return new Slice<>(items, total);
  }
}
