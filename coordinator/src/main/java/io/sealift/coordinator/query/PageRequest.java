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
  static final int MOST = 1_000;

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

  /**
   * Returns this page of a list that may be very long. Releases the state's lock after about 1,000
   * objects, because answers to all other requests wait for that lock.
   *
   * @param convert returns empty for an item that was deleted or hidden since {@code select}
   * @param objects counts the objects in a converted item
   */
  <S, T> Slice<T> read(
      StateReader reader,
      Function<ClusterState, List<S>> select,
      BiFunction<ClusterState, S, Optional<T>> convert,
      ToIntFunction<T> objects) {
    Queue<S> left = new ArrayDeque<>();
    List<T> shown = new ArrayList<>();
    Function<ClusterState, Integer> convertSome =
        state -> {
          int gone = 0;
          int done = 0;
          while (done < MOST && !left.isEmpty()) {
            Optional<T> item = convert.apply(state, left.remove());
            item.ifPresent(shown::add);
            gone += item.isEmpty() ? 1 : 0;
            done += item.map(objects::applyAsInt).orElse(1);
          }
          return gone;
        };
    int total =
        reader.read(
            state -> {
              Slice<S> page = of(select.apply(state), item -> item);
              left.addAll(page.shown());
              return page.total() - convertSome.apply(state);
            });
    while (!left.isEmpty()) {
      total -= reader.read(convertSome);
    }
    return new Slice<>(shown, total);
  }
}
