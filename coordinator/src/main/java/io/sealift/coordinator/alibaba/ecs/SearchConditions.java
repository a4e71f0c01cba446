package io.sealift.coordinator.alibaba.ecs;

import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.alibaba.rpc.RpcParameters;
import io.sealift.coordinator.state.cluster.ClusterState;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;

/**
 * The filters of an image or snapshot search that have no index, and so are tested on each item. An
 * item must meet all of them.
 */
final class SearchConditions<T> {
  /** Tests whether an image or snapshot matches the value of one search parameter. */
  interface ItemPredicate<T, V> {
    boolean matches(ClusterState state, T item, V value);
  }

  private final List<BiPredicate<ClusterState, T>> conditions = new ArrayList<>();

  /** Adds a condition if its parameter is given. */
  <V> void add(Optional<V> parameter, ItemPredicate<T, V> predicate) {
    parameter.ifPresent(
        value -> conditions.add((state, item) -> predicate.matches(state, item, value)));
  }

  /**
   * Makes the search match nothing if {@code condition}. Used for filters on ECS features that
   * Sealift lacks.
   */
  void matchNothingIf(boolean condition) {
    if (condition) {
      conditions.add((state, item) -> false);
    }
  }

  /**
   * Adds a condition for a {@code Filter.N} parameter with the key {@code CreationStartTime} or
   * {@code CreationEndTime}. Returns false for any other key.
   */
  boolean addTimeFilter(RpcParameters filter, Function<T, Instant> createdAt) {
    String key = filter.text("Key").orElse("");
    String value = filter.text("Value").orElse("");
    if (key.equals("CreationStartTime")) {
      add(
          Optional.of(parseTime(value)),
          (state, item, from) -> !createdAt.apply(item).isBefore(from));
    } else if (key.equals("CreationEndTime")) {
      add(Optional.of(parseTime(value)), (state, item, to) -> !createdAt.apply(item).isAfter(to));
    } else {
      return false;
    }
    return true;
  }

  /**
   * Requires items to have all tags in the request's {@code Tag.N} parameters. An empty value
   * matches every value.
   */
  void addTags(RpcParameters parameters, BiFunction<ClusterState, T, Map<String, String>> tagsOf) {
    Map<String, String> tags = EcsActionContext.requiredTags(parameters);
    if (!tags.isEmpty()) {
      conditions.add((state, item) -> EcsActionContext.hasTags(tagsOf.apply(state, item), tags));
    }
  }

  /**
   * Returns the items that meet all conditions. Without conditions, returns the list itself and
   * reads none of its items.
   */
  List<T> select(ClusterState state, List<T> items) {
    return conditions.isEmpty()
        ? items
        : items.stream()
            .filter(item -> conditions.stream().allMatch(predicate -> predicate.test(state, item)))
            .toList();
  }

  private static Instant parseTime(String text) {
    try {
      return Instant.parse(text.replaceFirst("^(.{16})Z$", "$1:00Z"));
    } catch (DateTimeParseException e) {
      throw notFound("InvalidFilterValue");
    }
  }

  static RpcException notFound(String code) {
    return new RpcException(404, code, "The specified value is not valid.");
  }
}
