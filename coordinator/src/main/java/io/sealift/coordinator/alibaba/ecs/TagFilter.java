package io.sealift.coordinator.alibaba.ecs;

import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.alibaba.rpc.RpcParameters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A {@code TagFilter.N} parameter of the ECS action {@code ListTagResources}. It is either a
 * pattern for the tag's key, or an exact key with value patterns, of which one must match.
 *
 * <p>The pattern {@code text*} matches texts that start with {@code text}, and {@code *text*}
 * matches texts that contain it. Any other pattern matches only the same text.
 */
record TagFilter(String key, List<String> values) {
  private static final int MAX_COUNT = 5;
  private static final String WILDCARD = "*";

  static List<TagFilter> of(RpcParameters parameters) {
    List<TagFilter> filters = new ArrayList<>();
    for (RpcParameters filterParameters : parameters.objects("TagFilter")) {
      TagFilter filter =
          new TagFilter(
              filterParameters.text("TagKey").orElse(""), filterParameters.list("TagValues"));
      boolean isPattern = filter.key.endsWith(WILDCARD);
      if (filter.key.isEmpty() || (isPattern && !filter.values.isEmpty())) {
        throw new RpcException(
            400,
            "InvalidTag.Mismatch",
            "The specified TagFilter.n.TagKey and TagFilter.n.TagValues are not match.");
      }
      filters.add(filter);
    }
    if (filters.size() > MAX_COUNT
        || filters.stream().anyMatch(filter -> filter.values.size() > MAX_COUNT)) {
      throw new RpcException(
          400, "InvalidTagCount", "The specified filters of tags or their values are more than 5.");
    }
    return filters;
  }

  boolean matchesAny(Map<String, String> tags) {
    return tags.entrySet().stream().anyMatch(tag -> matches(tag.getKey(), tag.getValue()));
  }

  boolean matches(String tagKey, String tagValue) {
    return matchesPattern(key, tagKey)
        && (values.isEmpty()
            || values.stream().anyMatch(pattern -> matchesPattern(pattern, tagValue)));
  }

  private static boolean matchesPattern(String pattern, String text) {
    if (!pattern.endsWith(WILDCARD)) {
      return text.equals(pattern);
    }
    String stem = pattern.substring(0, pattern.length() - 1);
    return stem.startsWith(WILDCARD) ? text.contains(stem.substring(1)) : text.startsWith(stem);
  }
}
