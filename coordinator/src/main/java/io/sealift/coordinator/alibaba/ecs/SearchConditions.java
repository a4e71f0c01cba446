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
    boolean passes(ClusterState state, T item, V wanted);
  }

  private final List<BiPredicate<ClusterState, T>> tests = new ArrayList<>();

  /** Adds a condition if its parameter is given. */
  <V> void add(Optional<V> given, ItemPredicate<T, V> test) {
    given.ifPresent(wanted -> tests.add((state, item) -> test.passes(state, item, wanted)));
  }

  /**
   * Makes the search match nothing if {@code isAsked}. Used for filters on ECS features that
   * Sealift lacks.
   */
  void noneIf(boolean isAsked) {
    if (isAsked) {
      tests.add((state, item) -> false);
    }
  }

  /**
   * Adds a condition for a {@code Filter.N} parameter with the key {@code CreationStartTime} or
   * {@code CreationEndTime}. Returns false for any other key.
   */
  boolean addTime(RpcParameters filter, Function<T, Instant> createdAt) {
    String key = filter.text("Key").orElse("");
    String value = filter.text("Value").orElse("");
    if (key.equals("CreationStartTime")) {
      add(Optional.of(time(value)), (state, item, from) -> !createdAt.apply(item).isBefore(from));
    } else if (key.equals("CreationEndTime")) {
      add(Optional.of(time(value)), (state, item, to) -> !createdAt.apply(item).isAfter(to));
    } else {
      return false;
    }
    return true;
  }

  /**
   * Requires items to have all tags in the request's {@code Tag.N} parameters. An empty value
   * matches every value.
   */
  void addTags(RpcParameters given, BiFunction<ClusterState, T, Map<String, String>> tagsOf) {
    Map<String, String> tags = EcsActionContext.wantedTags(given);
    if (!tags.isEmpty()) {
      tests.add((state, item) -> EcsActionContext.hasTags(tagsOf.apply(state, item), tags));
    }
  }

  /**
   * Returns the items that meet all conditions. Without conditions, returns the list itself and
   * reads none of its items.
   */
  List<T> select(ClusterState state, List<T> all) {
    return tests.isEmpty()
        ? all
        : all.stream()
            .filter(item -> tests.stream().allMatch(test -> test.test(state, item)))
            .toList();
  }

  private static Instant time(String text) {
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
